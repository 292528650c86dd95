import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { encodeReply } from '../../../servers/resp/wire/encoder.ts';
import { ReplyStream } from '../../../servers/resp/wire/reply-stream.ts';
import { restored, snapshotOf } from '../../../storage/snapshot/format/testing/store-snapshots.ts';
import { PausedRead } from '../../execution/paused-command.ts';
import { commandByName } from '../../execution/registry.ts';
import { Caller } from '../../testing/caller.ts';
import { foundKeys, searchResults } from '../../testing/searches.ts';

const DOCUMENTS = 400;
const NOTE = `quick fox ${'.'.repeat(700)}`;

function filled(): Caller {
  const caller = new Caller();
  caller.call('FT.CREATE idx SCHEMA size NUMERIC note TEXT');
  for (let index = 0; index < DOCUMENTS; index += 1)
    caller.words('HSET', `k${index}`, 'size', `${index}`, 'note', NOTE);
  return caller;
}

function vector(...components: number[]): string {
  return Buffer.from(Float32Array.from(components).buffer).latin1Slice();
}

for (const protocol of [2, 3] as const) {
  test(`a search in steps returns the documents of its start in RESP${protocol}`, () => {
    const caller = filled().setWorkBudget(100_000_000);
    const { store, nowMs } = caller;
    const args = ['idx', '"quick fox"', 'SORTBY', 'size', 'LIMIT', '0', '1000'];
    const whole = caller.words('FT.SEARCH', ...args);
    const documents = Array.from({ length: DOCUMENTS }, (_, index) => [
      `k${index}`,
      ['size', `${index}`, 'note', NOTE],
    ]);
    assert.deepEqual(searchResults(whole), [DOCUMENTS, ...documents.flat()]);
    const read = store.executor.beginRead(commandByName('FT.SEARCH')?.code ?? 0, args, { nowMs, random: 0 });
    assert(read instanceof PausedRead);
    const stream = new ReplyStream(read, protocol);
    const changes = [
      'HSET k399 note fox,quick size -1',
      'DEL k398 k397',
      'HSET k398 note quick,fox size -2',
      "EVAL redis.call('DEL','k396','k395');string.rep('x',2^31) 0",
      'HSET k396 size 5',
      'RENAME k394 k393',
      'SET k392 string',
      'PEXPIRE k391 1',
      'FT.DROPINDEX idx',
      'HSET k390 note changed',
      'FLUSHALL',
    ];
    let text = '';
    while (!stream.isDone) {
      caller.call(changes.shift() ?? 'DBSIZE');
      caller.nowMs += 1;
      while (store.reclaimer.reclaim());
      text += stream.take(8_192);
    }
    assert.deepEqual(changes, []);
    assert.equal(text, encodeReply(whole, protocol));
  });
}

test('a search beyond the work budget fails instead of returning a part', () => {
  const reply = filled().setWorkBudget(1_000_000).words('FT.SEARCH', 'idx', '"quick fox"');
  assert(reply instanceof ErrorReply);
  assert.match(reply.message, /exceeds the budget/);
});

test('the work of searches and writes does not depend on the layout of the pages', () => {
  const caller = filled();
  const [first, second] = [caller, restored(snapshotOf(caller.store))].map((each) => {
    each.store.work.restartCount();
    each.words('HSET', 'k7', 'note', 'lazy dogs');
    foundKeys(each, '(*ick | dog) @size:[5 300]');
    return each.store.work.counted;
  });
  assert.equal(first, second);
});

test('neighbours are chosen among live matches, nearest first, and a zero vector comes last', () => {
  const caller = new Caller();
  caller.call('FT.CREATE idx SCHEMA user TAG v VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC COSINE');
  const vectors = {
    zero: [0, 0],
    opposite: [-1, 0],
    across: [0, 3],
    same: [2, 0],
    expired: [1, 0],
    foreign: [1, 0],
  };
  for (const [key, components] of Object.entries(vectors))
    caller.words('HSET', key, 'user', key === 'foreign' ? 'bob' : 'ann', 'v', vector(...components));
  caller.call('HSET without user ann');
  caller.call('PEXPIRE expired 1');
  caller.nowMs += 1;
  const found = (query: string) => foundKeys(caller, query, 'PARAMS', '2', 'q', vector(1, 0));
  assert.deepEqual(found('@user:{ann}=>[KNN 9 @v $q]'), ['same', 'across', 'opposite', 'zero']);
  assert.deepEqual(found('@user:{ann}=>[KNN 2 @v $q]'), ['same', 'across']);
  assert.deepEqual(new Set(found('@v:[VECTOR_RANGE 1 $q]')), new Set(['across', 'same', 'foreign']));
});

test('texts with a long common beginning are sorted by all their bytes, and missing ones come last', () => {
  const caller = new Caller();
  caller.call('FT.CREATE idx SCHEMA id TAG');
  caller.call('HSET none other 1');
  for (const key of ['b', 'c', 'a']) caller.call(`HSET ${key} id ${'x'.repeat(100)}${key}`);
  assert.deepEqual(foundKeys(caller, '*', 'SORTBY', 'id'), ['a', 'b', 'c', 'none']);
  assert.deepEqual(foundKeys(caller, '*', 'SORTBY', 'id', 'DESC'), ['c', 'b', 'a', 'none']);
});

test('the filter of a search for neighbours does not match other words of the same stem', () => {
  const caller = new Caller();
  caller.call('FT.CREATE idx SCHEMA user TEXT v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2');
  for (const user of ['william', 'williams']) caller.words('HSET', user, 'user', user, 'v', vector(1));
  assert.deepEqual(foundKeys(caller, '@user:william=>[KNN 9 @v $q]', 'PARAMS', '2', 'q', vector(1)), [
    'william',
  ]);
});

test('an empty first value sorts first', () => {
  const caller = new Caller();
  caller.call('FT.CREATE idx ON JSON SCHEMA $.t AS t TAG');
  caller.call('JSON.MSET second $ {"t":"b"} first $ {"t":["","z"]}');
  assert.deepEqual(foundKeys(caller, '*', 'SORTBY', 't'), ['first', 'second']);
});

test('the work for many words is not multiplied by the length of a document', () => {
  const caller = new Caller();
  const words = Array.from({ length: 1_000 }, (_, index) => `word${index}`);
  caller.call('FT.CREATE idx SCHEMA note TEXT');
  caller.words('HSET', 'all', 'note', words.join(' '));
  caller.words('HSET', 'most', 'note', words.toSpliced(400, 1).join(' '));
  assert.deepEqual(foundKeys(caller.setWorkBudget(5_000_000), words.slice(0, 500).join(' ')), ['all']);
});

test('a search pauses within a large document', () => {
  const caller = new Caller();
  const { store, nowMs } = caller;
  const words = Array.from({ length: 1_000 }, (_, index) => `w${index}`);
  const note = `${`${words.join(' ')} `.repeat(120)}last words`;
  caller.call('FT.CREATE idx ON JSON SCHEMA $.note AS note TEXT $.words AS tags TAG');
  caller.words('JSON.SET', 'long', '$', JSON.stringify({ note, words }));
  const prefixes = words.slice(700).map((word) => `${word}*`);
  const absent = prefixes.map((prefix) => `x${prefix}`);
  for (const query of ['"last words"', prefixes.join(' '), `@tags:{${absent.join('|')}|w9*}`]) {
    const args = ['idx', query, 'NOCONTENT'];
    const read = store.executor.beginRead(commandByName('FT.SEARCH')?.code ?? 0, args, { nowMs, random: 0 });
    assert(read instanceof PausedRead);
    const stream = new ReplyStream(read, 2);
    let text = '';
    while (!stream.isDone) {
      store.work.restartCount();
      text += stream.take(8_192);
      // Only the copy of the text is a longer step.
      assert(store.work.counted < 1_000 || query.startsWith('"'), `${store.work.counted} units in one step`);
      assert(store.work.counted < 3_000, `${store.work.counted} units in one step`);
    }
    assert.equal(text, '*2\r\n:1\r\n$4\r\nlong\r\n');
  }
});
