import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  Double,
  ErrorReply,
  type MapReply,
  mapOf,
  OK,
  type ProtocolReply,
  type Reply,
  SetReply,
} from '../../../../lib/redis/reply.ts';
import { Caller } from '../../testing/caller.ts';
import { searchResults, takeBuildStep } from '../../testing/searches.ts';

function after(...lines: string[]): Caller {
  const caller = new Caller();
  for (const line of lines) assert(!(caller.call(line) instanceof ErrorReply), line);
  return caller;
}

function infoOf(caller: Caller, protocol: 2 | 3 = 2): Map<Reply, Reply> {
  return new Map(((caller.call('FT.INFO idx') as ProtocolReply).in(protocol) as MapReply).entries);
}

test('existing and missing indexes get the errors that programs match', () => {
  const caller = after('FT.CREATE idx SCHEMA t TEXT');
  assert.deepEqual(caller.call('FT.CREATE idx SCHEMA t TEXT'), new ErrorReply('Index already exists'));
  assert.deepEqual(caller.call('FT.INFO x'), new ErrorReply('Unknown index name'));
  assert.deepEqual(caller.call('FT.DROPINDEX x'), new ErrorReply('Unknown Index name'));
  assert.deepEqual(caller.call('FT.SEARCH x *'), new ErrorReply('x: no such index'));
});

test('FT.DROPINDEX deletes the documents only with DD', () => {
  const caller = after(
    'FT.CREATE x SCHEMA t TAG',
    'FT.CREATE y PREFIX 1 a SCHEMA t TAG',
    'HSET a t 1',
    'HSET b t 1',
  );
  assert(caller.call('FT.DROPINDEX x D') instanceof ErrorReply);
  assert.equal(caller.call("FT.DROPINDEX x ''"), OK);
  assert.deepEqual(caller.call('FT._LIST'), new SetReply(['y']));
  assert.equal(caller.call('FT.DROPINDEX y dd'), OK);
  assert.deepEqual(caller.call('KEYS *'), ['b']);
});

test('a database has at most 1,000 indexes', () => {
  const caller = after(...Array.from({ length: 1000 }, (_, index) => `FT.CREATE ${index} SCHEMA t TAG`));
  assert.match((caller.call('FT.CREATE x SCHEMA t TAG') as ErrorReply).message, /indexes .* limit is 1000/);
});

test('FT.INFO reports the fields in both protocols, and the documents that could not be indexed', () => {
  const caller = after('FT.CREATE idx SCHEMA n AS m NUMERIC SORTABLE', 'HSET a n 1', 'HSET b n x');
  const info = infoOf(caller);
  assert.deepEqual(info.get('attributes'), ['identifier n attribute m type NUMERIC SORTABLE UNF'.split(' ')]);
  assert.deepEqual(infoOf(caller, 3).get('attributes'), [
    mapOf({ identifier: 'n', attribute: 'm', type: 'NUMERIC', flags: ['SORTABLE', 'UNF'] }),
  ]);
  assert.deepEqual([info.get('num_docs'), info.get('hash_indexing_failures')], [1, 1]);
  assert.equal(new Map((info.get('Index Errors') as MapReply).entries).get('last indexing error key'), 'b');
});

test('FT.INFO reports WITHSUFFIXTRIE, and no averages for an empty index', () => {
  const info = infoOf(after('FT.CREATE idx SCHEMA g TAG WITHSUFFIXTRIE'));
  assert.deepEqual(info.get('attributes'), [
    'identifier g attribute g type TAG SEPARATOR , WITHSUFFIXTRIE'.split(' '),
  ]);
  assert.deepEqual(info.get('records_per_doc_avg'), new Double(Number.NaN));
});

test('a distance beyond the range of the components is returned as infinite', () => {
  for (const [type, origin, distance] of [
    ['FLOAT32', '\0'.repeat(4), 'inf'],
    ['FLOAT64', '\0'.repeat(8), '1e+40'],
  ] as const) {
    const caller = after(
      `FT.CREATE idx ON JSON SCHEMA $ AS v VECTOR FLAT 6 TYPE ${type} DIM 1 DISTANCE_METRIC L2`,
      'JSON.SET a $ [1e20]',
    );
    const options = [...'RETURN 1 d DIALECT 2 PARAMS 2 v'.split(' '), origin];
    const reply = caller.words('FT.SEARCH', 'idx', '*=>[KNN 1 @v $v AS d]', ...options);
    assert.deepEqual(searchResults(reply), [1, 'a', ['d', distance]]);
  }
});

test('FT.INFO has its fields at the positions where node-redis 4 reads them', () => {
  const reply = [...infoOf(after('FT.CREATE idx STOPWORDS 0 SCHEMA t TEXT'))].flat();
  assert.deepEqual(
    [8, 40, 44, 46, 48].map((position) => reply[position]),
    ['num_docs', 'indexing', 'gc_stats', 'cursor_stats', 'stopwords_list'],
  );
});

test('FT.INFO reports the progress of a build', () => {
  const caller = after(
    ...Array.from({ length: 1000 }, (_, index) => `HSET ${index} n 1`),
    'FT.CREATE idx SCHEMA n NUMERIC',
  );
  const info = infoOf(caller);
  assert.equal(info.get('indexing'), 1);
  assert.deepEqual(info.get('percent_indexed'), new Double((info.get('num_docs') as number) / 1000));
  while (takeBuildStep(caller));
  assert.deepEqual(
    [infoOf(caller).get('indexing'), infoOf(caller).get('percent_indexed')],
    [0, new Double(1)],
  );
});

test('vectors sort by their bytes, and __key returns the key', () => {
  const caller = after(
    'FT.CREATE idx SCHEMA v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2',
    'HSET a x 1',
    'HSET b v baaa',
    'HSET c v aaab',
  );
  const found = searchResults(caller.call('FT.SEARCH idx * SORTBY v RETURN 1 __key'));
  assert.deepEqual(found, [3, 'c', ['__key', 'c'], 'b', ['__key', 'b'], 'a', ['__key', 'a']]);
});

test('RETURN takes names and paths, omits absent fields, and keeps all digits', () => {
  const caller = after(
    'FT.CREATE idx ON JSON SCHEMA $.n AS n NUMERIC',
    'JSON.SET a $ {"n":9007199254740993,"f":1.0,"z":null,"b":true,"s":"x\\ny","o":[1.0]}',
  );
  assert.deepEqual(
    searchResults(caller.call('FT.SEARCH idx * SORTBY n RETURN 9 n $.f $.z $.b $.no $.s AS s $.o')),
    [1, 'a', ['n', '9007199254740993', '$.f', '1', '$.z', null, '$.b', '1', 's', 'x\ny', '$.o', '[1.0]']],
  );
});

test('LIMIT selects a page of the sorted results, in which absent values come last', () => {
  const caller = after('FT.CREATE idx SCHEMA g TAG', 'HSET a x 1', 'HSET b g p', 'HSET c g q');
  assert.deepEqual(searchResults(caller.call('FT.SEARCH idx * SORTBY g DESC LIMIT 1 5 RETURN 0')), [
    3,
    'b',
    'a',
  ]);
  assert.deepEqual(searchResults(caller.call('FT.SEARCH idx * LIMIT 0 0')), [3]);
});

test('scores follow the documented formulas', () => {
  const caller = after('FT.CREATE idx SCORE 0.5 SCHEMA t TEXT WEIGHT 2', 'HSET a t x,y,y', 'HSET b t z');
  for (const [scorer, expected] of Object.entries({
    BM25STD: (Math.LN2 * 4.4) / (2 + 1.2 * (0.25 + 0.75 * 1.5)),
    BM25: (Math.log2(3) * 2) / (2 + 1.2 * (0.5 + 0.5 * 1.5)),
    TFIDF: (Math.log2(3) * 2) / 4,
  })) {
    const score = searchResults(caller.call(`FT.SEARCH idx x WITHSCORES SCORER ${scorer}`))[2] as Double;
    assert(Math.abs(score.value - expected / 2) < 1e-12, `${scorer} gives ${score.value}`);
  }
});
