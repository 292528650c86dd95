import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { RUNS } from '../../json/testing/documents.arbitrary.ts';
import { Caller } from '../../testing/caller.ts';
import { foundKeys, takeBuildStep, takePurgeStep } from '../../testing/searches.ts';
import { INDEXED_BYTES_MAX } from './extraction.ts';
import { SearchIndex } from './search-index.ts';

const VECTOR = 'VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2';
const HASH_SCHEMA = `SCHEMA t TEXT s TEXT g TAG n NUMERIC v ${VECTOR} t AS again TAG`;
const JSON_SCHEMA = `ON JSON SCHEMA $.t TEXT $.s TEXT $.g TAG $.n NUMERIC $.v ${VECTOR} $..deep TAG $.o[?(@.n>1)].t TEXT`;

type Words = readonly string[];

const numbered = (count: number): string[] => Array.from({ length: count }, (_, index) => `w${index}`);

function indexed(schema: string, ...commands: Words[]): Caller {
  const caller = new Caller();
  caller.call(`FT.CREATE idx ${schema}`);
  for (const command of commands) workOf(caller, command);
  return caller;
}

/** Runs a command that must succeed, and returns the work that it is charged. */
function workOf(caller: Caller, [name = '', ...args]: Words): number {
  caller.store.work.restartCount();
  const reply = caller.words(name, ...args);
  assert(!(reply instanceof ErrorReply), `${name} fails: ${JSON.stringify(reply)}`);
  return caller.store.work.counted;
}

function entriesOf({ store: { keyspace } }: Caller, name: string): unknown {
  const stored = keyspace.indexes.all.find((each) => each.name === name);
  assert(stored !== undefined);
  const { rows, postings, terms, vectors, statistics } = new SearchIndex(keyspace.indexes, stored);
  const entries = [rows, postings, terms, vectors].map((part) => [
    ...part.within({ from: 0, to: part.length }),
  ]);
  return { entries, words: statistics.words, failedRows: statistics.failedRows };
}

function assertEqualsNewIndex(caller: Caller, schema: string): void {
  caller.call(`FT.CREATE fresh ${schema}`);
  while (takeBuildStep(caller) || takePurgeStep(caller));
  assert.deepEqual(entriesOf(caller, 'idx'), entriesOf(caller, 'fresh'));
  caller.call('FT.DROPINDEX fresh');
}

/** `first` creates the key `k`. The command `wait` lets a second pass, and `expire` deletes what has expired. */
async function assertIndexFollows(
  schema: string,
  first: fc.Arbitrary<Words>,
  change: fc.Arbitrary<Words>,
): Promise<void> {
  const commands = fc.array(change, { minLength: 6, maxLength: 12 });
  await fc.assert(
    fc.property(first, commands, (creation, changes) => {
      const caller = indexed(schema, creation);
      for (const [name = '', ...args] of changes) {
        if (name === 'wait') caller.nowMs += 1_000;
        else if (name === 'expire') caller.store.expiry.expireDue(caller.nowMs, 100);
        else caller.words(name, ...args);
        assertEqualsNewIndex(caller, schema);
      }
    }),
    RUNS,
  );
}

/** Texts that keep a hash packed or make it large, and that repeat a word more often than a row records. */
const text = fc.constantFrom(
  '',
  'red',
  'red,fox runs',
  'fox '.repeat(20),
  'dog '.repeat(300),
  `${'ox '.repeat(256)}a red`,
);
const words = (...parts: (string | fc.Arbitrary<string | Words>)[]): fc.Arbitrary<Words> =>
  fc
    .tuple(...parts.map((part) => (typeof part === 'string' ? fc.constant(part.split(' ')) : part)))
    .map((values) => values.flat());

test('after any changes of a hash, its index equals one that is built from scratch', async () => {
  const field = fc.constantFrom('t', 's', 'g', 'n', 'v', 'other');
  const pair = fc.oneof(
    words(fc.constantFrom('t', 's', 'g', 'other'), text),
    words(fc.constantFrom('t', 's'), text),
    words('n', fc.constantFrom('1', '2', 'wrong')),
    words('v', fc.constantFrom('abcdefgh', 'hgfedcba', 'wrong')),
  );
  const change = fc.oneof(
    { weight: 4, arbitrary: words('HSET k', pair, pair) },
    words('HSETNX k', pair),
    words('HSETEX k', fc.constantFrom(['EX', '1'], ['KEEPTTL']), 'FIELDS 1', pair),
    words(fc.constantFrom('HINCRBY', 'HINCRBYFLOAT'), 'k', field, '1'),
    words('HDEL k', field),
    words(fc.constantFrom('HGETDEL', 'HPERSIST'), 'k FIELDS 1', field),
    words('HEXPIRE k', fc.constantFrom('0', '1', '2'), 'FIELDS 1', field),
    words('HGETEX k EX 1 FIELDS 1', field),
    words('EVAL', fc.constant("redis.call('HSET','k',unpack(ARGV)) string.rep('x',2^31)"), '0', pair),
    fc.constantFrom(['wait'], ['wait'], ['expire'], ['EXPIRE', 'k', '5']),
  );
  await assertIndexFollows(HASH_SCHEMA, words('HSET k', pair, pair, pair, pair), change);
});

test('after any changes of a JSON document, its index equals one that is built from scratch', async () => {
  const members = {
    t: fc.oneof(text, fc.array(text, { maxLength: 2 })),
    s: text,
    g: fc.constantFrom('a', true, ['a', 'b'], null),
    n: fc.constantFrom(1, 2, [1, 2], 3, 4, 'wrong'),
    v: fc.constantFrom('[1,2]', '[3,4]', '[[1,2],[5,6]]', '[]').map((json): unknown => JSON.parse(json)),
    o: fc.array(fc.record({ n: fc.constantFrom(1, 2), t: text, deep: text }), { maxLength: 2 }),
    other: fc.constantFrom(1, 'x'.repeat(5_000)),
  };
  const whole = fc.record(members, { requiredKeys: ['t', 's'] }).map((value) => JSON.stringify(value));
  const member = fc.oneof(
    ...Object.entries<fc.Arbitrary<unknown>>(members).map(([name, value]) =>
      value.map((each) => [`$.${name}`, JSON.stringify(each)]),
    ),
  );
  const path = fc.constantFrom(
    ...Object.keys(members).map((name) => `$.${name}`),
    '$.o[*].n',
    '$..t',
    '$.v[0]',
  );
  const change = fc.oneof(
    { weight: 4, arbitrary: words('JSON.SET k', member) },
    words(fc.constantFrom('JSON.SET', 'JSON.MERGE'), 'k $', whole),
    words('JSON.MSET k', member, 'k', member),
    words(fc.constantFrom('JSON.DEL', 'JSON.CLEAR', 'JSON.TOGGLE', 'JSON.ARRPOP'), 'k', path),
    words(fc.constantFrom('JSON.NUMINCRBY', 'JSON.NUMMULTBY'), 'k', path, '2'),
    words(fc.constantFrom('JSON.STRAPPEND', 'JSON.ARRAPPEND'), 'k', path, '"es"'),
    words('JSON.ARRINSERT k', path, '0 "new"'),
    words('JSON.ARRTRIM k', path, '1 1'),
  );
  await assertIndexFollows(JSON_SCHEMA, words('JSON.SET k $', whole), change);
});

test('a write during a build completes the document within which the build has paused', () => {
  for (const field of ['n', 'other'])
    for (let steps = 0; steps < 4; steps += 1) {
      const caller = new Caller();
      caller.words('HSET', 'k', 't', numbered(600).join(' '), 'n', '1');
      caller.call(`FT.CREATE idx ${HASH_SCHEMA}`);
      for (let step = 0; step < steps; step += 1) takeBuildStep(caller);
      caller.call(`HINCRBY k ${field} 1`);
      assertEqualsNewIndex(caller, HASH_SCHEMA);
    }
});

test('unchanged fields still count towards the limit on the bytes of a document', () => {
  const [long, fitting] = [' '.repeat(INDEXED_BYTES_MAX - 10), '"0123456789"'];
  const hash = indexed('SCHEMA t TEXT s TAG', ['HSET', 'k', 't', long], ['HSET', 'k', 's', '0123456789']);
  assert.match(JSON.stringify(hash.call('HSET k s 0123456789x')), /more than 8388608 bytes/);
  const json = indexed(
    'ON JSON SCHEMA $.t TEXT $.s TAG',
    ['JSON.SET', 'k', '$', `{"t":"${long}"}`],
    ['JSON.SET', 'k', '$.s', fitting],
  );
  assert.match(JSON.stringify(json.call('JSON.STRAPPEND k $.s "x"')), /more than 8388608 bytes/);
});

test('unchanged fields still count towards the limit on entries, and a document can return below it', () => {
  const caller = new Caller();
  caller.words('HSET', 'k', 'g', numbered(65_535).join(), 't', 'one two');
  caller.call('FT.CREATE idx SCHEMA g TAG t TEXT');
  while (takeBuildStep(caller));
  assert(workOf(caller, ['HINCRBY', 'k', 'other', '1']) < 10);
  assert.deepEqual(foundKeys(caller, 'one'), []);
  workOf(caller, ['HSET', 'k', 't', 'one']);
  assert.deepEqual(foundKeys(caller, 'one'), ['k']);
  assert.match(JSON.stringify(caller.words('HSET', 'k', 't', 'one two')), /more than 65536 distinct/);
});

/** A text or tag field of 200 KB, and a vector with 8,192 components. */
const LONG_TEXT = `${numbered(100).join()},`.repeat(500);
const LONG_VECTOR = 'VECTOR FLAT 6 TYPE FLOAT32 DIM 8192 DISTANCE_METRIC L2';

test('the work of changing a hash does not depend on its other fields', () => {
  const schema = `SCHEMA t TEXT g TAG v ${LONG_VECTOR} n NUMERIC s TEXT wrong NUMERIC`;
  const changes = [
    'HINCRBY k other 1',
    'HINCRBY k n 1',
    'HINCRBYFLOAT k n 0.5',
    'HSETNX k s first',
    'HSET k s second n 7',
    'HEXPIRE k 9 FIELDS 1 t',
    'HPERSIST k FIELDS 1 t',
    'HSETEX k EX 9 FIELDS 1 s third',
    'HGETDEL k FIELDS 1 s',
    'HDEL k n',
    'HSET k wrong text',
    'HINCRBY k n 1',
    'HINCRBY k other 1',
  ];
  const short = indexed(schema, ['HSET', 'k', 't', 'word '.repeat(20)]);
  const long = indexed(schema, ['HSET', 'k', 't', LONG_TEXT, 'g', LONG_TEXT, 'v', 'abcd'.repeat(8192)]);
  for (const line of changes) {
    const addedWork = workOf(long, line.split(' ')) - workOf(short, line.split(' '));
    // A wrong type takes the document out of the index, which removes all its postings.
    assert(addedWork < 3 || line.includes('wrong'), `${line} takes ${addedWork} more units`);
  }
});

test('a change of a JSON document takes little more work with an index than without', () => {
  const schema = `ON JSON SCHEMA $.t TEXT $.g TAG $.v ${LONG_VECTOR} $.n NUMERIC $.s TAG`;
  const document = {
    t: LONG_TEXT,
    g: LONG_TEXT.slice(0, 9_000).split(','),
    v: Array(8192).fill(0.123_456),
    n: 0,
    s: ['a'],
    other: 0,
  };
  const creation = ['JSON.SET', 'k', '$', JSON.stringify(document)];
  const [plain, withIndex] = [indexed('SCHEMA unused TAG'), indexed(schema)];
  const wholeWork = workOf(withIndex, creation) - workOf(plain, creation);
  const changes = [
    'JSON.NUMINCRBY k $.other 1',
    'JSON.NUMINCRBY k $.n 1',
    'JSON.ARRAPPEND k $.s "b"',
    'JSON.MERGE k $ {"n":5}',
    'JSON.MSET k $.n 6 k $.other 7',
    'JSON.DEL k $.s',
  ];
  for (const command of [...changes.map((line) => line.split(' ')), creation]) {
    const addedWork = workOf(withIndex, command) - workOf(plain, command);
    assert(addedWork < wholeWork / 6, `${command[0]} takes ${addedWork} more units, of ${wholeWork}`);
  }
});
