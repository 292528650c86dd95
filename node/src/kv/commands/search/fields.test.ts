import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Double, ErrorReply, OK } from '../../../../lib/redis/reply.ts';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { errorText } from '../../testing/aggregations.ts';
import { Caller } from '../../testing/caller.ts';
import { NESTED_POLYGONS, polygonText } from '../../testing/polygons.ts';
import { foundKeys, searchResults } from '../../testing/searches.ts';

/** Stores the documents under the keys a, b and so on. An array is a hash. */
function indexed(schema: string, ...documents: readonly object[]): Caller {
  const caller = new Caller();
  const type = Array.isArray(documents[0]) ? 'HASH' : 'JSON';
  assert.equal(caller.call(`FT.CREATE idx ON ${type} SCHEMA ${schema}`), OK);
  for (const [index, document] of documents.entries()) {
    const key = String.fromCharCode(97 + index);
    const reply = Array.isArray(document)
      ? caller.words('HSET', key, ...document)
      : caller.words('JSON.SET', key, '$', JSON.stringify(document));
    assert(!(reply instanceof ErrorReply));
  }
  return caller;
}

const ranked = (caller: Caller, query: string, ...options: string[]): string =>
  (foundKeys(caller, query, ...options) as string[]).join('');

test('INDEXEMPTY and INDEXMISSING tell an empty string from a missing field', () => {
  const hashes = indexed(
    'g TAG INDEXEMPTY INDEXMISSING t TEXT INDEXMISSING INDEXEMPTY',
    ['g', 'x', 't', 'word'],
    ['g', '', 't', ''],
    ['g', 'x, ,y', 't', 'the'],
    ['other', '1'],
  );
  const queries = ['@g:{""}', '@g:{""|x}', '@t:""', 'ismissing(@g)', '-ismissing(@t)', "@t:w'*'", '%x%'];
  assert.deepEqual(
    queries.map((query) => ranked(hashes, query).split('').toSorted().join('')),
    ['bc', 'abc', 'b', 'd', 'abc', 'a', ''],
  );
  hashes.call('HDEL b g t');
  hashes.call('HSET a t word');
  hashes.call('HPEXPIRE a 1 FIELDS 1 t');
  hashes.nowMs += 1;
  assert.deepEqual([ranked(hashes, '@t:""'), ranked(hashes, 'ismissing(@t)')], ['', 'ad']);
  const json = indexed(
    '$.g AS g TAG INDEXEMPTY INDEXMISSING',
    { g: '' },
    { g: null },
    { g: [] },
    {},
    { g: [''] },
  );
  assert.deepEqual([ranked(json, '@g:{""}'), ranked(json, 'ismissing(@g)')], ['ae', 'd']);
});

test('a field with NOINDEX sorts, but has no entries', () => {
  const caller = indexed(
    'n NUMERIC SORTABLE NOINDEX t TEXT SORTABLE NOINDEX',
    ['n', '10', 't', 'apple'],
    ['n', '9', 't', 'Berry'],
  );
  assert.deepEqual([ranked(caller, '*', 'SORTBY', 'n'), ranked(caller, '*', 'SORTBY', 't')], ['ba', 'ab']);
  assert.equal(ranked(caller, 'apple | @n:[0 99]'), '');
});

test('the word as it was typed ranks above other words with its stem', () => {
  const caller = indexed('t TEXT', ['t', 'early universe'], ['t', 'old town university'], ['t', 'green tea']);
  for (const scorer of ['BM25STD', 'BM25', 'TFIDF']) {
    assert.equal(ranked(caller, 'university', 'SCORER', scorer), 'ba');
    assert.equal(ranked(caller, 'universe', 'SCORER', scorer), 'ab');
  }
});

test('a weight multiplies the score of its part, and nested weights stay finite', () => {
  const caller = indexed('t TEXT u TEXT', ['t', 'milk', 'u', 'tea'], ['t', 'tea', 'u', 'milk']);
  const scoreOf = (query: string): number =>
    (searchResults(caller.words('FT.SEARCH', 'idx', query, 'WITHSCORES', 'DIALECT', '2'))[2] as Double).value;
  assert.equal(ranked(caller, '(@t:tea)=>{$weight: 5} | @u:tea'), 'ba');
  assert.equal(scoreOf('(@t:tea)=>{$weight: 4}'), 4 * scoreOf('@t:tea'));
  assert(Number.isFinite(scoreOf(`${'('.repeat(60)}tea${')=>{$weight: 1e9}'.repeat(60)}`)));
});

test('DISMAX takes the best alternative, DOCSCORE ignores the query, and TFIDF.DOCNORM divides by the length', () => {
  const caller = indexed('t TEXT WEIGHT 2', ['t', 'tea tea tea milk']);
  const scores = ['DISMAX', 'DOCSCORE', 'TFIDF.DOCNORM'].map(
    (scorer) =>
      (searchResults(caller.call(`FT.SEARCH idx tea|milk WITHSCORES SCORER ${scorer}`))[2] as Double).value,
  );
  assert.deepEqual(scores, [6, 1, 2]);
});

test('the filter of KNN stems only the words that add to the score', () => {
  const caller = indexed('t TEXT v VECTOR FLAT 6 TYPE INT8 DIM 1 DISTANCE_METRIC L2', [
    't',
    'lungs',
    'v',
    'x',
  ]);
  const nearest = (filter: string): unknown[] =>
    searchResults(caller.call(`FT.SEARCH idx (${filter})=>[KNN,1,@v,$q] WITHSCORES PARAMS 2 q x DIALECT 2`));
  assert.deepEqual(nearest('lung'), [0]);
  assert((nearest('~lung')[2] as Double).value > 0);
});

test('vectors of 8 and 16 bits have the same distances in hashes and in JSON', () => {
  for (const [type, stored, query, numbers, distance] of [
    ['FLOAT16', '003c00c1', '00000000', [1.0001, -2.5], '7.25'],
    ['BFLOAT16', '803f20c0', '00000000', [1.001, -2.499], '7.25'],
    ['INT8', '01fd', '00ff', [1, -3], '5'],
    ['UINT8', '01fd', '00ff', [1, 253], '5'],
  ] as const) {
    const field = `VECTOR FLAT 6 TYPE ${type} DIM 2 DISTANCE_METRIC L2`;
    const [bytes = '', target = ''] = [stored, query].map((hex) =>
      Buffer.from(hex, 'hex').toString('latin1'),
    );
    for (const caller of [
      indexed(`v ${field}`, ['v', bytes], ['v', `${bytes}x`]),
      indexed(`$.v AS v ${field}`, { v: numbers }, { v: type.includes('INT') ? [0.5, 256] : ['a', 1] }),
    ]) {
      const options = ['PARAMS', '2', 'q', target, 'RETURN', '1', 'd', 'DIALECT', '2'];
      const reply = caller.words('FT.SEARCH', 'idx', '*=>[KNN 9 @v $q AS d]', ...options);
      assert.deepEqual(searchResults(reply), [1, 'a', ['d', distance]], type);
    }
  }
});

test('from dialect 3 on, a JSON path returns all its matches', () => {
  const caller = indexed('$.g[*] AS g TAG', { g: ['x', 'y'] });
  const fieldsOf = (options: string): unknown => searchResults(caller.call(`FT.SEARCH idx * ${options}`))[2];
  assert.deepEqual(fieldsOf('RETURN 2 g $.none DIALECT 2'), ['g', 'x']);
  assert.deepEqual(fieldsOf('RETURN 2 g $.none DIALECT 3'), ['g', '["x","y"]']);
  assert.deepEqual(fieldsOf('DIALECT 3'), ['$', '[{"g":["x","y"]}]']);
});

test('a GEO field takes positions with the longitude first, and a document may have several', () => {
  const caller = indexed(
    '$.at AS at GEO',
    { at: '13.40,52.52' },
    { at: ['2.35 48.86', '13.06, 52.40'] },
    { at: '13.40,91' },
    { at: 13 },
  );
  assert.deepEqual(
    ['*', '@at:[13 52.4 10 km]', '@at:[13 52.4 20 MI]', '-@at:[2.35 48.86 5 m]'].map((query) =>
      ranked(caller, query),
    ),
    ['ab', 'b', 'ab', 'a'],
  );
  assert.equal(ranked(caller, '*', ...'GEOFILTER at 2.35 48.86 100 ft'.split(' ')), 'b');
  for (const [query, error] of [
    ['@at:[1 95 1 km]', /position 1,95 at offset 0 .* latitude from -90 to 90/],
    ['@at:[1 2 0 km]', /radius .* greater than 0/],
    ['@at:[1 2 3 miles]', /must be m, km, mi or ft, but is 'miles'/],
  ] as const)
    assert.match((caller.words('FT.SEARCH', 'idx', query) as ErrorReply).message, error);
});

const degrees = (max: number): fc.Arbitrary<number> =>
  fc.oneof(
    fc.constantFrom(max, -max, 0),
    fc.integer({ min: -1e6, max: 1e6 }).map((n) => (n * max) / 1e6),
  );

test('a circle finds exactly the positions in it, also across the date line and near the poles', async () => {
  const offset = fc.integer({ min: -300, max: 300 }).map((hundredths) => hundredths / 100);
  const offsets = fc.array(fc.tuple(offset, offset), { minLength: 20, maxLength: 20 });
  const radian = Math.PI / 180;
  await fc.assert(
    fc.property(degrees(180), degrees(90), fc.nat(70), offsets, (longitude, latitude, scale, list) => {
      const meters = 10 ** (1 + scale / 11);
      const spread = Math.min(60, meters / 100_000);
      const places = list.map(([east, north]) => [
        ((longitude + east * spread + 540) % 360) - 180,
        Math.max(-85.05, Math.min(85.05, latitude + north * spread)),
      ]);
      const caller = indexed('p GEO', ...places.map((place) => ['p', place.join(',')]));
      const found = ranked(caller, `@p:[${longitude} ${latitude} ${meters} m]`);
      for (const [index, [east = 0, north = 0]] of places.entries()) {
        const haversine =
          Math.sin(((north - latitude) * radian) / 2) ** 2 +
          Math.cos(north * radian) *
            Math.cos(latitude * radian) *
            Math.sin(((east - longitude) * radian) / 2) ** 2;
        const distance = 2 * 6_372_797.56 * Math.asin(Math.sqrt(Math.min(1, haversine)));
        // A geohash moves a position by less than a meter.
        if (Math.abs(distance - meters) > 1)
          assert.equal(found.includes(String.fromCharCode(97 + index)), distance < meters);
      }
    }),
    { numRuns: 300 },
  );
});

test('a GEOSHAPE field finds shapes by their relation to the shape of the query', () => {
  const caller = indexed(
    's GEOSHAPE FLAT',
    ['s', 'POLYGON ((1 1, 1 3, 3 3, 3 1, 1 1))'],
    ['s', 'POLYGON ((2 2.5, 2 3.5, 3.5 3.5, 3.5 2.5, 2 2.5))'],
    ['s', 'point(2 2)'],
    ['s', 'POINT (50 50)'],
    ['s', 'LINESTRING (1 1, 2 2)'],
    ['other', '1'],
  );
  const related = (relation: string, shape: string): string =>
    ranked(caller, `@s:[${relation} $s]`, 'PARAMS', '2', 's', shape);
  const square = 'POLYGON ((1 1, 1 3, 3 3, 3 1, 1 1))';
  assert.deepEqual(
    ['WITHIN', 'CONTAINS', 'INTERSECTS', 'DISJOINT'].map((relation) => related(relation, square)),
    ['ac', 'a', 'abc', 'd'],
  );
  assert.equal(related('CONTAINS', 'POINT (2.5 2.75)'), 'ab');
  assert.equal(ranked(caller, '*'), 'abcdf');
  assert.throws(() => related('WITHIN', 'POLYGON ((1 1, 2))'), /offset 11: .*the vertex '2' must have two/);
});

test('a search compares two spirals of 6,000 vertices without visiting all pairs of edges', () => {
  const [inner = '', outer = ''] = (NESTED_POLYGONS['square spirals']?.(6000) ?? []).map((rings) =>
    polygonText(rings, false),
  );
  const caller = indexed('s GEOSHAPE FLAT', ['s', inner]);
  const before = caller.store.work.total;
  assert.equal(ranked(caller, '@s:[WITHIN $s]', 'PARAMS', '2', 's', outer), 'a');
  // One pass over all pairs of edges would take 1,125,000 units.
  assert.ok(caller.store.work.total - before < 100_000);
});

test('a shape with too many vertices is refused before it is parsed', () => {
  const caller = indexed('s GEOSHAPE FLAT', ['s', 'POINT (1 1)']);
  const store = (shape: string) => caller.words('HSET', 'b', 's', shape);
  assert.equal(store(`POLYGON ((${'0 0,'.repeat(131_069)}0 1,1 1,0 0))`), 1);
  for (const shape of [`POLYGON ((${'0 0,'.repeat(131_070)}0 1,1 1,0 0))`, `POLYGON (${')'.repeat(300_000)}`])
    assert.match(
      errorText(store(shape)),
      /too large for the index idx: a shape has more than 131072 vertices/,
    );
});
