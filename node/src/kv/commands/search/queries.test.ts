import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply, ProtocolReply } from '../../../../lib/redis/reply.ts';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { THOROUGH } from '../../../../lib/testing/thorough.ts';
import { errorText } from '../../testing/aggregations.ts';
import { Caller } from '../../testing/caller.ts';
import { foundKeys } from '../../testing/searches.ts';

const vector = (value: number): string => Buffer.from(Float32Array.of(value).buffer).toString('latin1');
const PARAMETERS = ['PARAMS', '8', 'v', vector(3), 'n', '2', 'p', 'red | blue', 'long', 'x'.repeat(60_000)];

const caller = new Caller();
caller.call(
  'FT.CREATE idx SCHEMA t TEXT u TEXT NOSTEM g TAG n NUMERIC v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2',
);
caller.words(
  'HSET',
  'a',
  't',
  'red fox runs',
  'u',
  'users\\.u1',
  'g',
  'x,Dark Red',
  'n',
  '1',
  'v',
  vector(1),
);
caller.words('HSET', 'b', 't', 'fox in the red ads', 'u', 'users.u1', 'g', 'y,a-b', 'n', '2', 'v', vector(2));
caller.words('HSET', 'c', 't', 'blue ad', 'u', 'fox runs', 'g', 'red | blue', 'n', '3', 'v', vector(3));

/** Each query maps to the keys that it finds. */
function assertFinds(expected: Readonly<Record<string, string>>, options = 'DIALECT 2'): void {
  for (const [query, keys] of Object.entries(expected)) {
    const found = foundKeys(caller, query, ...PARAMETERS, ...options.split(' ')) as string[];
    assert.equal(found.toSorted().join(''), keys, query);
  }
}

function assertFails(query: string, error: RegExp, options = 'DIALECT 2'): void {
  const reply = caller.words('FT.SEARCH', 'idx', query, ...PARAMETERS, ...options.split(' '));
  assert.match(reply instanceof ErrorReply ? reply.message : `${query} has succeeded`, error);
}

test('words match by their stem, by a part, or in a phrase', () => {
  assertFinds({ Running: 'a', runs: 'ac', ad: 'c', ads: 'bc', 'red AND fox': 'ab', the: '', '': '' });
  assertFinds({ 'bl*': 'c', 'b*': '', '*ed': 'ab', '*un*': 'ac', '@u:fox': 'c', '@t|u:fox': 'abc' });
  assertFinds({ '"red fox"': 'a', "'fox in the red'": 'b', '"fox run"': '', 'red ~blue': 'ab' });
});

test('a query for a namespace finds no other namespace', () => {
  assertFinds({ '@u:"users\\.u1"': 'a', '@u:users\\.u1': 'a', '@u:users\\.u*': 'a', '@u:"users.u1"': 'b' });
  assertFinds({ '@u:"the" @g:{x}': '' });
  assertFinds({ '@u:"" @g:{x}': '', '@absent:fox @g:{x}': '' }, 'DIALECT 1');
});

test('from dialect 2 on, a condition that the schema cannot test is an error', () => {
  for (const dialect of ['DIALECT 2', 'DIALECT 3', 'DIALECT 4']) {
    assertFails('-@absent:{x}', /^Unknown field at offset 1 near absent/, dialect);
    assertFails('-@t|absent:fox', /^Unknown field at offset 4 near absent/, dialect);
    assertFails('@absent!=1', /^Unknown field/, dialect);
    assertFails('-@t:{fox}', /^Expected a TAG field at offset 1 near t: its type is TEXT/, dialect);
    assertFails('@g:x', /^Expected a TEXT field/, dialect);
    assertFails('@g:[1 2]', /^Expected a NUMERIC field/, dialect);
    assertFails('@n:[1 2 3 km]', /^Expected a GEO field/, dialect);
    assertFails('-@g:{""}', /^Use `INDEXEMPTY` in field creation .* offset 1 /, dialect);
    assertFails('-@t:""', /^Use `INDEXEMPTY` in field creation .* offset 4 /, dialect);
    assertFails('ismissing(@g)', /'g' to have INDEXMISSING/, dialect);
    assertFails('*', /^Unknown field in FILTER near absent/, `FILTER absent 1 2 ${dialect}`);
  }
});

test('in dialect 1, the negation of a condition that the schema cannot test is an error', () => {
  const negations = [
    '-@absent:{x}',
    '-@absent:[1 2]',
    'fox -(red | @absent:x)',
    '@absent:(-fox)',
    '-(-@absent:x)',
  ];
  for (const query of negations) assertFails(query, /^Unknown field at offset \d+ near absent/, 'DIALECT 1');
  assertFails('-@t:{fox}', /^Expected a TAG field/, 'DIALECT 1');
  assertFinds({ '(-@g:{x}) | @absent:fox': 'bc', '@t:(-blue)': 'ab' }, 'DIALECT 1');
});

test('the negation of a condition on a field with NOINDEX is an error', () => {
  const own = new Caller();
  own.call('FT.CREATE idx SCHEMA n NUMERIC SORTABLE NOINDEX');
  own.call('HSET a n 1');
  for (const dialect of ['1', '2'])
    assert.match(
      errorText(own.words('FT.SEARCH', 'idx', '-@n:[1 1]', 'DIALECT', dialect)),
      /near n has NOINDEX/,
    );
  assert.match(errorText(own.words('FT.SEARCH', 'idx', '@n!=1', 'DIALECT', '2')), /near n has NOINDEX/);
});

test('words and tags match with typing errors or wildcards', () => {
  assertFinds({ '%fix%': 'abc', '@t:%rex%': 'ab', '%bleu%': '', '%%bleu%%': 'c', '@u:%%%running%%%': '' });
  assertFinds({ "w'r?d'": 'ab', "@t:w'*u*'": 'ac', "w'?'": '', "@g:{w'd*r?d'}": 'a', "@g:{w'a\\*'}": '' });
  assertFails('%%%%fox%%%%', /at most 3 pairs/);
});

test('tags and numbers match exactly, and a parameter is never parsed as a query', () => {
  assertFinds({ '@g:{dark red}': 'a', '@g:{red}': '', '@g:{a\\-b|da*}': 'ab', '@g:{"a-b"}': 'b' });
  assertFinds({
    '@n:[(1 +inf]': 'bc',
    '@n:[-inf ($n]': 'a',
    '@n:[.5,1e0]': 'a',
    '@n:[3 1]': '',
    '@n:[2]': 'b',
  });
  assertFinds({ '@n>2': 'c', '@n<=$n': 'ab', '@n!=2': 'ac', '@n==2': 'b', '@g:{$p}': 'c', $p: '' });
});

test('the operators bind as their dialect says', () => {
  for (const [query, inFirst, inSecond] of [
    ['red runs | blue', 'ac', 'ac'],
    ['@g:{x} @n:[1 1] | @g:{y}', 'a', 'ab'],
    ['-red runs', 'bc', 'c'],
    ['-blue "red fox"', 'a', 'a'],
    ['-blue -runs', 'b', 'b'],
    ['@t:blue fox', '', 'c'],
    ['@t:blue ad the fox', 'c', 'c'],
    ['blue | fox runs the red', 'a', 'ac'],
    ['blue | red 42', 'c', 'c'],
    ['blue | red fox 42', '', 'c'],
    ["'red fox'", 'ab', 'a'],
  ] as const) {
    assertFinds({ [query]: inFirst }, 'DIALECT 1');
    assertFinds({ [query]: inSecond });
  }
});

test('vectors are searched among the documents that match the filter', () => {
  assertFinds({
    '*=>[KNN $n @v $v]': 'bc',
    '(red)=>[KNN 1 @v $v EF_RUNTIME 10 AS d]': 'b',
    '*=>[KNN 0 @v $v]': '',
  });
  assertFinds({ '@v:[VECTOR_RANGE 1 $v]=>{$YIELD_DISTANCE_AS: d; $EPSILON: 0.1} red': 'b' }, 'SORTBY d');
});

test('options narrow a query', () => {
  assertFinds({ running: '', runs: 'ac' }, 'VERBATIM TIMEOUT 1 LANGUAGE english');
  assertFinds({ fox: 'c', '@t:fox': '' }, 'INFIELDS 1 u');
  assertFinds({ fox: 'b' }, 'FILTER n (1 +inf FILTER n 0 2');
});

test('a malformed query gets an error with the position and the rule', () => {
  assertFails('(red', /^Syntax error at offset 4: expected '\)', but the query ends/);
  assertFails('@g:{a-b}', /offset 5: .*needs a backslash/);
  assertFails('@n:[1 x]', /offset 6: expected a number, but found 'x'/);
  assertFails('x "y', /offset 2: .*never closed/);
  assertFails('$absent', /offset 0: PARAMS has no parameter 'absent'/);
  assertFails('*=>[KNN 1 @v $v]', /KNN needs the option DIALECT 2/, 'DIALECT 1');
  assertFails('*=>[KNN 1 @v $p]', /offset 13: the vector has 10 bytes, but the field 'v' needs 4/);
  assertFails('*=>[KNN 1 @v $v AS n]', /'n' is in use/);
  assertFails('*', /`x` not loaded nor in schema/, 'SORTBY x');
});

test('the size of a query is bounded', () => {
  for (const operator of ['(', '-', '~', '@t:'])
    assertFails(operator.repeat(20_000), /nesting at offset \d+ .* limit is 128/, 'DIALECT 1');
  assertFails('x'.repeat(524_289), /bytes in the query: the limit is 524288/);
  assertFails('x '.repeat(8193), /conditions at offset 16384/);
  assertFails('$long '.repeat(9), /substituting the parameter at offset 48/);
});

test('what is left out is refused by name', () => {
  assertFails('red=>{$slop: 1}', /not support the attribute \$slop/);
  assertFails('*', /not support SLOP/, 'SLOP 1');
});

test('cluster version 6 keeps its queries', (context) => {
  const { state } = caller.store;
  const { agreedVersion } = state;
  context.after(() => (state.agreedVersion = agreedVersion));
  state.agreedVersion = 6;
  state.definitions.set('setting', 'json-and-search', 'yes');
  assertFails('-@absent:{x}', /^Unknown field/);
  assertFinds({ '@absent:{x}': '', '@t:{fox}': '', '@g:{""}': '', '@t:""': '' });
  assertFails('*', /not support DISMAX as SCORER/, 'SCORER DISMAX');
  assertFails('%red%', /not support fuzzy words/);
  assertFails("w'r?d'", /not support wildcard patterns/);
  assertFails('red=>{$weight: 1}', /not support the attribute \$weight/);
  assertFails('ismissing(@g)', /not support ismissing/);
  assertFails('@p:[1 2 3 km]', /not support GEO/);
  assertFails('*', /not support 3 as DIALECT/, 'DIALECT 3');
});

test('any damaged query gets a result, or an error on one line with a position inside the query', async () => {
  const valid = fc.constantFrom(
    '',
    '(@t|u:("red fox" | -bl*) ~*ox @g:{x | a\\-b} @n:[(1 +inf])',
    '(@n>=$n $p)=>[KNN 2 @v $v AS d]=>{$EF_RUNTIME: 1}',
    "-@v:[VECTOR_RANGE 1 $v]=>{$YIELD_DISTANCE_AS: d} | 'red'",
    "(%%fix%% | @t:w'r?d*')=>{$weight: 2.5} -ismissing(@g) @g:{w'*'}",
  );
  const piece = fc.oneof(
    fc.constantFrom(...'( ) [ ] { } | - ~ % * " \' \\ : @t: @g:{ @n @v $v => 1e999 -0 the '.split(' ')),
    fc.nat(255).map((byte) => String.fromCharCode(byte)),
  );
  const edits = fc.array(fc.tuple(fc.nat(60), fc.nat(3), piece), { maxLength: 5 });
  await fc.assert(
    fc.property(valid, edits, fc.constantFrom('1', '2'), (original, changes, dialect) => {
      let query: string = original;
      for (const [at, removed, added] of changes)
        query = query.slice(0, at) + added + query.slice(at + removed);
      const reply = caller.words('FT.SEARCH', 'idx', query, ...PARAMETERS, 'DIALECT', dialect);
      if (reply instanceof ProtocolReply) return;
      assert(reply instanceof ErrorReply);
      assert(Number(/^.*? at offset (\d+).*$/.exec(reply.message)?.[1]) <= query.length, reply.message);
    }),
    { numRuns: Number(process.env['PAXOSKV_TEST_RUNS'] ?? (THOROUGH ? 100_000 : 1000)) },
  );
});
