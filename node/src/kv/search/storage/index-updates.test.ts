import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply, OK } from '../../../../lib/redis/reply.ts';
import { ContentDigest, contentOf } from '../../../storage/snapshot/format/content-digest.ts';
import {
  restored,
  snapshotChunks,
  snapshotOf,
} from '../../../storage/snapshot/format/testing/store-snapshots.ts';
import { TrialLoad } from '../../../storage/snapshot/trial-load.ts';
import { commandByName } from '../../execution/registry.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { Caller } from '../../testing/caller.ts';
import { foundKeys, takeBuildStep, takePurgeStep } from '../../testing/searches.ts';

const CREATE = 'FT.CREATE idx PREFIX 3 b: a: a:1 SCHEMA colour TAG size NUMERIC note TEXT';
const TOO_MANY_WORDS = Array.from({ length: 65_537 }, (_, index) => `w${index}`).join(' ');

function callerAfter(...lines: string[]): Caller {
  const caller = new Caller();
  for (const line of lines) assert(!(caller.call(line) instanceof ErrorReply), line);
  return caller;
}

function fill(caller: Caller, count: number): Caller {
  for (let index = 0; index < count; index += 1)
    caller.call(`HSET ${'abc'[index % 3]}:${index} colour red size ${index} note running,w${index}`);
  return caller;
}

function errorOf(caller: Caller, line: string, ...more: string[]): string {
  const [name = '', ...args] = line.split(' ');
  const reply = caller.words(name, ...args, ...more);
  assert(reply instanceof ErrorReply, line);
  return reply.message;
}

test('every way of changing a key updates the index', () => {
  const caller = callerAfter(CREATE, 'HSET a:1 colour red', 'HSET c:1 colour red');
  const payload = caller.call('DUMP a:1') as string;
  for (const [line, keys] of [
    ['COPY c:1 b:1', ['a:1', 'b:1']],
    ['RENAME a:1 a:2', ['b:1', 'a:2']],
    ['RENAME a:2 c:2', ['b:1']],
    ['HSET b:1 colour blue', []],
    ['RENAME c:2 b:1', ['b:1']],
    ['HSET b:1 size large', []],
    ['HDEL b:1 size', ['b:1']],
    ['SET b:1 red', []],
    ['COPY c:1 b:1 REPLACE', ['b:1']],
    ['MOVE b:1 1', []],
  ] as const) {
    caller.call(line);
    assert.deepEqual(foundKeys(caller, '@colour:{red}'), keys, line);
  }
  caller.words('RESTORE', 'a:3', '0', payload);
  assert.deepEqual(foundKeys(caller, '*'), ['a:3']);
});

test('expired keys and fields are not found, before and after they are deleted', () => {
  const caller = callerAfter(
    CREATE,
    'HSET a:1 colour red',
    'EXPIRE a:1 1',
    'HSET a:2 colour red size 2',
    'HEXPIRE a:2 1 FIELDS 1 colour',
    'HSET a:3 colour red size large',
    'HEXPIRE a:3 1 FIELDS 1 size',
    'HSET a:4 colour red',
    'HEXPIRE a:4 1 FIELDS 1 colour',
  );
  assert.deepEqual(foundKeys(caller, '@colour:{red}'), ['a:1', 'a:2', 'a:4']);
  caller.nowMs += 1_000;
  for (const deleted of [4, 0]) {
    assert.deepEqual(foundKeys(caller, '@colour:{red}'), ['a:3']);
    assert.deepEqual(foundKeys(caller, '-@colour:{red}'), ['a:2']);
    assert.equal(caller.store.expiry.expireDue(caller.nowMs, 100), deleted);
  }
});

test('the entries count in the data size until their documents or their index are gone', () => {
  const caller = callerAfter(CREATE);
  const { quota } = caller.store;
  const emptyBytes = quota.usedBytes;
  fill(caller, 90);
  assert(quota.usedBytes - emptyBytes > fill(new Caller(), 90).store.quota.usedBytes + 60 * 80);
  caller.words('DEL', ...(caller.call('KEYS *') as string[]));
  while (takePurgeStep(caller));
  assert.equal(quota.usedBytes, emptyBytes);
  caller.call('FT.DROPINDEX idx');
  assert.equal(quota.usedBytes, 0);
});

test('an index without keys is swapped, saved and flushed with its database', () => {
  const caller = restored(snapshotOf(callerAfter(CREATE, 'SWAPDB 0 3').store));
  assert.match(errorOf(caller, 'FT.SEARCH idx *'), /no such index/);
  caller.call('SWAPDB 0 3');
  assert.deepEqual(foundKeys(caller, '*'), []);
  caller.call('FLUSHALL');
  assert.match(errorOf(caller, 'FT.SEARCH idx *'), /no such index/);
  assert.equal(caller.store.databases.hasIndexes, false);
});

test('a write that is too large for an index changes nothing, also in a script', () => {
  const caller = callerAfter(CREATE, 'HSET a:1 colour red note old');
  caller.words('HSET', 'c:1', 'note', TOO_MANY_WORDS);
  const { usedBytes } = caller.store.databases;
  const rule = /a:1 is too large for the index idx: it has more than 65536/;
  assert.match(errorOf(caller, 'HSET a:1 colour blue note', TOO_MANY_WORDS), rule);
  const script = "redis.call('HSET','a:2','colour','red');redis.pcall('RENAME','c:1','a:1')";
  assert.match(errorOf(caller, `EVAL ${script} 0`), rule);
  assert.deepEqual(caller.call('HMGET a:1 colour note'), ['red', 'old']);
  assert.deepEqual(foundKeys(caller, '@colour:{red}'), ['a:1']);
  assert.equal(caller.call('EXISTS c:1'), 1);
  assert.equal(caller.store.databases.usedBytes, usedBytes);
});

test('a write that indexing refuses is rolled back within PXKV.ONCE behind a gateway', () => {
  const caller = callerAfter(CREATE, 'HSET a:1 colour red');
  caller.words('HSET', 'a:1', 'note', TOO_MANY_WORDS.slice(0, 4_000));
  const { executor } = caller.setWorkBudget(1_000_000).store;
  executor.execute(INTERNAL.openConnection, ['gateway', '1', '1', 'default', '1', '1'], caller);
  executor.execute(INTERNAL.openSession, ['session'], caller);
  const args = `session 1 fingerprint ${commandByName('HGETDEL')?.code} a:1 FIELDS 1 note`.split(' ');
  const tag = { handle: 1, position: 1, previous: 0, confirmed: 0 };
  const reply = executor.beginInSession(tag, INTERNAL.once, args, caller);
  assert(reply instanceof ErrorReply);
  assert.match(reply.message, /indexing exceeds the work budget/);
  assert.equal(caller.call('HEXISTS a:1 note'), 1);
  assert.deepEqual(foundKeys(caller, 'w7'), ['a:1']);
});

test('a build continues from a snapshot, and includes the writes between its steps', () => {
  let caller = fill(new Caller(), 300);
  assert.equal(caller.call(CREATE), OK);
  assert.match(errorOf(caller, 'FT.SEARCH idx *'), /still being built/);
  for (const key of ['a:0', 'b:97', 'a:', 'b:new']) caller.call(`HSET ${key} colour blue`);
  caller.call('DEL a:102 b:94');
  do caller = restored(snapshotOf(caller.store));
  while (takeBuildStep(caller));
  assert.deepEqual(foundKeys(caller, '@colour:{blue}'), ['a:0', 'b:97', 'a:', 'b:new']);
  assert.equal(foundKeys(caller, 'runs').length, 198);
});

test('a build pauses while the quota is full, and a search says so', () => {
  const caller = fill(new Caller(), 300);
  caller.call(CREATE);
  caller.store.state.growth = { quotaBytes: 1_000, diskFull: false };
  assert.equal(takeBuildStep(caller), false);
  assert.match(errorOf(caller, 'FT.SEARCH idx *'), /paused for lack of space/);
});

test('DD deletes the documents that an unfinished index would have held', () => {
  const caller = fill(callerAfter('SET a:string 1', 'HSET b:wrong size large'), 450);
  caller.call(CREATE);
  assert.equal(caller.call('FT.DROPINDEX idx DD'), OK);
  assert.deepEqual(caller.call('KEYS [ab]*'), ['a:string', 'b:wrong']);
  assert.equal(caller.call('DBSIZE'), 152);
});

test('DD deletes a hash that searches find because its wrongly typed field has expired', () => {
  const caller = callerAfter(CREATE, 'HSET a:1 colour red size large', 'HPEXPIRE a:1 5 FIELDS 1 size');
  caller.nowMs += 5;
  assert.deepEqual(foundKeys(caller, '*'), ['a:1']);
  assert.equal(caller.call('FT.DROPINDEX idx DD'), OK);
  assert.equal(caller.call('EXISTS a:1'), 0);
});

test('a snapshot holds the index of its moment, and loads to the same content and size', () => {
  const caller = fill(callerAfter(CREATE, `HSET a:long colour ${'x'.repeat(70_000)}`), 300);
  const { store } = caller;
  const bytes = snapshotOf(store);
  const digest = new ContentDigest();
  for (const chunk of snapshotChunks(store)) digest.add(contentOf(chunk));
  const trial = new TrialLoad(1);
  trial.add(bytes);
  assert.equal(trial.finish().contentDigest, digest.finish());
  const loaded = restored(bytes).store;
  assert.equal(loaded.quota.usedBytes, store.quota.usedBytes);
  assert(snapshotOf(loaded).equals(bytes));
  const changes = ['HSET a:3 colour blue', 'DEL a:long b:1', 'FT.DROPINDEX idx'];
  const duringChanges = snapshotOf(store, () => {
    caller.call(changes.shift() ?? 'DBSIZE');
    store.reclaimer.reclaim();
  });
  assert(duringChanges.equals(bytes));
});
