/** Random schemas, writes and searches. They avoid the differences that `docs/reference/search.md` lists. */
import * as fc from '../../node/lib/testing/fast-check.ts';

type Words = readonly string[];

export interface SearchCase {
  readonly definition: Words;
  readonly rounds: readonly { readonly writes: readonly Words[]; readonly searches: readonly Words[] }[];
}

const one = fc.constantFrom<string[]>;
const oneOf = (list: string): fc.Arbitrary<string> => one(...list.split(' '));

function joined(...parts: readonly (string | fc.Arbitrary<string>)[]): fc.Arbitrary<string> {
  return fc
    .tuple(...parts.map((part) => (typeof part === 'string' ? fc.constant(part) : part)))
    .map((texts) => texts.join(''));
}

function several(
  item: fc.Arbitrary<string>,
  separator: fc.Arbitrary<string>,
  maxLength: number,
): fc.Arbitrary<string> {
  return fc
    .array(fc.tuple(separator, item), { minLength: 1, maxLength })
    .map((pairs) => pairs.flat().slice(1).join(''));
}

function vectorBytes(components: readonly number[]): string {
  return Buffer.from(Float32Array.from(components).buffer).toString('latin1');
}

const KEY = oneOf('d:1 d:2 d:3 d:4 d:5 d:6 e:1 e:2 other');
const WORD = oneOf('red Red green blue 42 x\\-y');
/** Their stems occur only in the field `t`, which never has `NOSTEM`. */
const INFLECTED = oneOf('run runs Running use used tie ties');
const SEPARATOR = one(' ', ' ', ', ', '.', '-', '/', '\t');
const TAG = one('red', 'Red', 'green', 'dark red', ' red ', 'a-b', 'the', '1.5', '');
const NUMBER = fc.constantFrom(-2, 0, 1, 1.5, 2, 1000);
const VECTOR = fc.array(
  fc.noBias(fc.integer({ min: -99_999, max: 99_999 })).map((each) => each / 100_000),
  { minLength: 3, maxLength: 3 },
);

const FIELDS = fc.record(
  {
    t: several(fc.oneof(WORD, WORD, INFLECTED, oneOf('the and ad ad')), SEPARATOR, 8),
    // The first word keeps Redis from finding a phrase across two fields.
    u: joined('first ', several(fc.oneof(WORD, WORD, one('u_1')), SEPARATOR, 4)),
    g: several(TAG, oneOf(', ;'), 3),
    s: oneOf('apple Banana cherry Date'),
    n: fc.oneof({ arbitrary: NUMBER, weight: 20 }, fc.constant('wrong')),
    v: fc.noShrink(VECTOR),
    m: fc.oneof(fc.array(TAG, { maxLength: 3 }), fc.boolean(), fc.constant(null)),
  },
  { requiredKeys: ['t'] },
);

function definitionOf(isJson: boolean): fc.Arbitrary<Words> {
  const field = (name: string): string => (isJson ? ` $.${name} AS ${name} ` : ` ${name} `);
  return joined(
    isJson ? 'ON JSON' : one('ON HASH', 'SCORE 0.5'),
    one('', ' PREFIX 1 d:', ' PREFIX 2 d: e:'),
    one('', ' STOPWORDS 0', ' STOPWORDS 1 THE'),
    ' SCHEMA',
    // If only some text fields have `WITHSUFFIXTRIE`, Redis misses suffixes in the others.
    joined(field('t'), 'TEXT', one('', ' WEIGHT 2.5')),
    joined(field('u'), 'TEXT', one('', ' NOSTEM')),
    joined(field('g'), 'TAG', one('', ' SEPARATOR ;'), one('', ' CASESENSITIVE', ' WITHSUFFIXTRIE')),
    joined(field('s'), oneOf('TAG TEXT'), one('', ' SORTABLE', ' SORTABLE UNF')),
    joined(field('n'), 'NUMERIC', one('', ' SORTABLE')),
    joined(field('v'), 'VECTOR FLAT 6 TYPE FLOAT32 DIM 3 DISTANCE_METRIC ', oneOf('L2 IP COSINE')),
    isJson ? one(' $.m AS m TAG', ' $.m[*] AS m TAG') : ' m TAG',
  ).map((line) => line.split(' '));
}

function writeOf(isJson: boolean): fc.Arbitrary<Words> {
  const whole = fc.tuple(KEY, FIELDS).map(([key, fields]) => {
    if (isJson) return ['JSON.SET', key, '$', JSON.stringify(fields)];
    const encoded = { ...fields, ...(fields.v && { v: vectorBytes(fields.v) }) };
    return ['HSET', key, ...Object.entries(encoded).flat().map(String)];
  });
  const changes = isJson
    ? [joined('JSON.DEL ', KEY, ' $.', oneOf('u g n v')), joined('JSON.MERGE ', KEY, ' $ {"t":"blue","n":2}')]
    : [joined('HDEL ', KEY, ' ', oneOf('u g n v')), joined('HINCRBY ', KEY, ' n 1')];
  const other = fc.oneof(
    ...changes,
    joined('DEL ', KEY),
    // Redis keeps the old entries of a key that `RENAME` replaces.
    joined('RENAMENX ', KEY, ' ', oneOf('d:7 outside')),
  );
  return fc.oneof(
    whole,
    whole,
    other.map((line) => line.split(' ')),
  );
}

function queriesOf(dialect: number): Record<'whole' | 'filter', fc.Arbitrary<string>> {
  const parameter = (name: string): fc.Arbitrary<string>[] => (dialect === 2 ? [one(name)] : []);
  const affix = oneOf('re* gr* r* *ed *ue *ee* RUN*');
  // The second word occurs in only one field, because Redis can take a phrase from the wrong field.
  const phrase = joined('"', oneOf('red green'), ' ', oneOf('ad u_1'), '"');
  const word = oneOf('red Red green blue ad u_1 x\\-y');
  // In dialect 2, Redis extends a preceding operator to these.
  const special = fc.oneof(affix, one('42'), ...parameter('$word'));
  const term = fc.oneof(
    word,
    INFLECTED,
    one('(the red)', '(blue the)'),
    phrase,
    dialect === 1 ? special : joined('(', special, ')'),
  );
  const tag = fc.oneof(
    one('red', 'Red', 'dark red', 'dark\\ red', 'a\\-b', 'the', '1\\.5', 'true'),
    affix,
    ...parameter('$word'),
  );
  const bound = joined(
    one('', '('),
    fc.oneof(NUMBER.map(String), oneOf('-inf +inf'), ...parameter('$number')),
  );
  const combined = (operand: fc.Arbitrary<string>): fc.Arbitrary<string> =>
    several(operand, one(' ', ' | '), 3);
  const run = joined(word, ' ', several(fc.oneof(word, oneOf('the 42')), one(' '), 3));
  // Redis does not stem a negated word, and can lose matches of `-@t:word`, also with `INFIELDS`.
  const negation = joined(
    '-',
    fc.oneof(word, phrase, one('(red | blue)', '(gr*)', '@g:{red|green}', '@n:[0 (2]')),
  );
  const clause = fc.oneof(
    joined('(', run, ' | ', run, ')'),
    dialect === 1 ? joined('(@t:', run, ')') : joined('@n', oneOf('< <= == >= >'), NUMBER.map(String)),
    term,
    joined(oneOf('@t: @u: @t|u:'), fc.oneof(term, joined('(', combined(term), ')'))),
    // In dialect 1, Redis loses the matches of `y` in `@g:{x} | y`.
    joined(oneOf('(@g:{ (@m:{'), several(tag, one('|'), 3), '})'),
    joined('@n:[', bound, ' ', bound, ']'),
  );
  const nested = combined(fc.oneof(clause, clause, joined('(', combined(clause), ')')));
  const whole = fc.oneof(
    one('*'),
    // Redis can lose matches of a negation in a union that is itself in an intersection.
    joined(
      fc.oneof(one(''), joined('(', nested, one(') ', ') | '))),
      negation,
      one('', ' blue', ' "red ad"', ' @g:{red}'),
    ),
    clause,
    nested,
    nested,
    joined('(', clause, ') ~', clause),
  );
  // In the filter of `KNN`, Redis can lose matches of an intersection of unions.
  return { whole, filter: fc.oneof(one('*', 'red @n:[0 2]'), clause, negation) };
}

function searchOf(dialect: number): fc.Arbitrary<Words> {
  const { whole, filter } = queriesOf(dialect);
  const plain = fc.tuple(
    whole,
    one('', '', ' SORTBY n', ' SORTBY n DESC', ' SORTBY s ASC', ' SORTBY s DESC', ' SORTBY u'),
  );
  const byVector = fc.tuple(
    fc.oneof(
      joined('(', filter, ')=>[KNN ', oneOf('1 3 $number'), ' @v $vector AS d]'),
      joined(
        '@v:[VECTOR_RANGE ',
        oneOf('0.5 $number'),
        ' $vector]=>{$YIELD_DISTANCE_AS: d}',
        one('', ' red'),
      ),
    ),
    one('', ' SORTBY d', ' SORTBY d DESC'),
  );
  const options = joined(
    one('', '', ' NOCONTENT', ' RETURN 0', ' RETURN 8 n s d m g AS tags $.u'),
    one('', '', ' VERBATIM', ' INFIELDS 1 t'),
  );
  return fc
    .tuple(dialect === 1 ? plain : fc.oneof(plain, plain, byVector), options, fc.noShrink(VECTOR))
    .filter(([[query], others]) => !(others.includes('INFIELDS') && query.includes('-')))
    .map(([[query, order], others, vector]) => [
      query,
      ...`DIALECT ${dialect} LIMIT 0 20${order}${others}`.split(' '),
      ...(dialect === 1 ? [] : [...'PARAMS 6 word Red number 2 vector'.split(' '), vectorBytes(vector)]),
    ]);
}

export function searchCases(isJson: boolean, dialect: number): fc.Arbitrary<SearchCase> {
  const round = fc.record({
    writes: fc.array(writeOf(isJson), { maxLength: 20, size: 'max' }),
    searches: fc.array(searchOf(dialect), { maxLength: 20, size: 'max' }),
  });
  return fc.record({
    definition: definitionOf(isJson),
    rounds: fc.array(round, { minLength: 1, maxLength: 3 }),
  });
}
