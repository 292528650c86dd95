import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { ErrorReply, OK } from '../../../../lib/redis/reply.ts';
import { ReplyStream } from '../../../servers/resp/wire/reply-stream.ts';
import { contentDigestOf } from '../../../storage/snapshot/format/content-digest.ts';
import { SnapshotReader, SnapshotWriter } from '../../../storage/snapshot/format/snapshot.ts';
import { restored, snapshotOf } from '../../../storage/snapshot/format/testing/store-snapshots.ts';
import { TrialLoad } from '../../../storage/snapshot/trial-load.ts';
import { THOROUGH_ONLY } from '../../../../lib/testing/thorough.ts';
import { Recorder } from '../../../watch/testing/recorder.ts';
import { WatchedStore } from '../../../watch/testing/watched-store.ts';
import { PausedRead } from '../../execution/paused-command.ts';
import { commandByName } from '../../execution/registry.ts';
import { setScriptMemory } from '../../state/script-memory.ts';
import { Store } from '../../store.ts';
import { Caller } from '../../testing/caller.ts';

const MIB = 1024 * 1024;
const HEADER = {
  cluster: 'ab'.repeat(16),
  applier: { applied: 5, epoch: { round: 1, replica: 1 }, batchNumber: 1, stampMs: 1 },
  configurations: [],
};

function workOf(caller: Caller, line: string): number {
  const before = caller.store.work.total;
  const reply = caller.call(line);
  assert(!(reply instanceof ErrorReply), line);
  return caller.store.work.total - before;
}

function errorOf(caller: Caller, line: string): string {
  const reply = caller.call(line);
  assert(reply instanceof ErrorReply, line);
  return reply.message;
}

function heapBytes(store: Store): number {
  return store.storage.records.heap.capacityBytes;
}

test('a script sets 700 bits of a Bloom filter for a million items, and a filter for ten million fits', () => {
  const caller = new Caller(new WatchedStore().store);
  caller.call('SETBIT filter 9600000 0');
  const script = "for i = 1, 700 do redis.call('SETBIT', KEYS[1], i * 13000, 1) end return 1";
  assert.equal(caller.words('EVAL', script, '1', 'filter'), 1);
  assert.equal(caller.call('BITCOUNT filter'), 700);
  assert.equal(caller.call('SETBIT large 95000000 1'), 0);
  assert.equal(caller.call('BITPOS large 1'), 95_000_000);
});

test('commands that touch a few bytes of a long string take little work, and leave few copies', () => {
  const { store, hub } = new WatchedStore();
  const caller = new Caller(store);
  caller.words('SET', 'k', 'v'.repeat(6 * MIB));
  const view = store.openView();
  const before = heapBytes(store) + hub.counts.historyBytes;
  const lines = `SETBIT k 9000000 1,GETBIT k 7,SETRANGE k 5000000 abc,GETRANGE k 100 200,APPEND k tail,STRLEN k,
    BITFIELD k INCRBY u8 #70000 1 GET u8 0,BITCOUNT k 10 20,BITPOS k 1 4000000 4000010,EXPIRE k 100,PERSIST k,
    TYPE k,EXISTS k,OBJECT ENCODING k,RENAME k other,RENAME other k`;
  for (const line of lines.split(/,\s*/)) assert(workOf(caller, line) < 6, line);
  assert(heapBytes(store) + hub.counts.historyBytes - before < 100_000);
  view.close();
  assert.equal(workOf(caller, 'COPY k copy') > 1000, true);
  assert(workOf(caller, 'GET k') > 700);
  assert(workOf(caller, 'SET k short') < 6);
  assert(workOf(caller, 'DEL copy') < 6);
});

test('a string of medium length is copied only by the first change of its expiry time or name', () => {
  for (const first of ['EXPIRE k 100', 'RENAME k other']) {
    const caller = new Caller();
    caller.words('SET', 'k', 'v'.repeat(200_000));
    assert(workOf(caller, first) > 24);
    const key = caller.call('RANDOMKEY') as string;
    for (const line of [`EXPIRE ${key} 200`, `RENAME ${key} last`]) assert(workOf(caller, line) < 6, line);
    assert.deepEqual([caller.call('TTL last'), caller.call('GET last')], [200, 'v'.repeat(200_000)]);
  }
});

test('PFADD changes a dense HyperLogLog in place, to the same bytes as in version 3', () => {
  const [older, newer] = [new Caller(), new Caller()];
  older.store.state.agreedVersion = 3;
  for (const caller of [older, newer]) {
    caller.call('PFADD h first');
    caller.call('PFDEBUG TODENSE h');
    for (let index = 0; index < 300; index += 1) caller.call(`PFADD h a${index} b${index}`);
  }
  assert.equal(newer.call('GET h'), older.call('GET h'));
  assert(Math.abs(Number(newer.call('PFCOUNT h')) - 601) < 15);
  assert(workOf(newer, 'PFADD h first') < 3);
});

test('BITOP reads each source that exists once, and has no limit on their total size', () => {
  const caller = new Caller();
  const days = Array.from({ length: 365 }, (_, day) => `day${day}`).join(' ');
  caller.call(`SETBIT day0 ${64 * MIB - 1} 1`);
  assert(workOf(caller, `BITOP OR year ${days} day0 day0 day0 day0`) < 5000);
  assert.equal(caller.call('BITCOUNT year'), 1);
  assert.equal(caller.call('BITOP NOT year year'), 8 * MIB);
  assert.equal(caller.call('BITCOUNT year'), 64 * MIB - 1);
});

test('a short command is refused if its result exceeds the length limit, the memory budget or the quota', () => {
  const caller = new Caller();
  const { state } = caller.store;
  setScriptMemory(state, 32 * MIB);
  assert.match(errorOf(caller, 'SETBIT k 4294967296 1'), /bit offset is not an integer or out of range/);
  assert.match(errorOf(caller, 'SETRANGE k 536870912 x'), /exceeds maximum allowed size/);
  for (const line of ['SETBIT k 2000000000 1', 'SETRANGE k 250000000 x', 'BITFIELD k SET u8 2000000000 1'])
    assert.match(errorOf(caller, line), /a string of 250000001 bytes exceeds the memory budget of 33554432/);
  state.growth = { quotaBytes: 16 * MIB, diskFull: false };
  assert.match(errorOf(caller, 'SETRANGE k 17000000 x'), /^OOM /);
  assert.equal(caller.call('DBSIZE'), 0);
  assert.equal(caller.call('SETRANGE k 10000000 x'), 10_000_001);
  for (const line of ['COPY k copy', 'BITOP NOT copy k', 'SETRANGE k 17000000 x'])
    assert.match(errorOf(caller, line), /^OOM /);
  assert.equal(caller.call('STRLEN k'), 10_000_001);
});

test(
  'a string of 100 MiB passes through a snapshot in small chunks, with the same content digest',
  THOROUGH_ONLY,
  () => {
    const caller = new Caller();
    const value = Buffer.alloc(100 * MIB, 'seventeen letters').latin1Slice();
    assert.equal(caller.words('SET', 'archive', value), OK);
    const view = caller.store.openView();
    const writer = new SnapshotWriter({ ...HEADER, store: view.header }, view);
    const copy = new Caller();
    const reader = new SnapshotReader(copy.store);
    const trial = new TrialLoad();
    const digest = contentDigestOf({
      next() {
        const chunk = writer.next();
        if (chunk === undefined) return undefined;
        assert(chunk.length < 200_000);
        reader.push(chunk);
        while (reader.step());
        trial.add(chunk);
        return chunk;
      },
    });
    view.close();
    reader.finish();
    assert.equal(trial.finish().contentDigest, digest);
    assert.equal(copy.store.quota.usedBytes, caller.store.quota.usedBytes);
    assert.match(errorOf(copy, 'GETDEL archive'), /exceeds the memory budget/);
    setScriptMemory(copy.store.state, 128 * MIB);
    assert(copy.call('GETEX archive') === value);
    assert(heapBytes(copy.store) < 105 * MIB);
  },
);

test('a long read sees a string as it was at its start, although it is changed and deleted meanwhile', () => {
  const caller = new Caller();
  const value = Buffer.alloc(3 * MIB, 'seventeen letters').latin1Slice();
  caller.words('MSET', 'k', value, 'short', 'v');
  caller.call('RPUSH list element');
  const reads = ['GET k', 'GETRANGE k 5 -2', 'MGET short k list none k'].map((line) => {
    const [name = '', ...args] = line.split(' ');
    return caller.store.executor.beginRead(commandByName(name)?.code ?? 0, args, { nowMs: 1, random: 0 });
  });
  for (const line of ['SETRANGE k 2000000 changed', 'DEL k short', 'SETRANGE other 4000000 x'])
    caller.call(line);
  while (caller.store.reclaimer.reclaim());
  const replies = reads.map((read) => (read instanceof PausedRead ? read.atOnce() : 'not paused'));
  assert(isDeepStrictEqual(replies, [value, value.slice(5, -1), ['v', value, null, null, value]]));
});

test('DUMP and RESTORE carry a string of over 8 MiB', () => {
  const caller = new Caller();
  caller.call('SETRANGE k 10000000 last');
  assert.equal(caller.words('RESTORE', 'copy', '0', caller.call('DUMP k') as string), OK);
  assert.equal(caller.call('GETRANGE copy 9999999 -1'), '\0last');
  caller.call('SETRANGE k 30000000 last');
  assert.equal((caller.call('DUMP k') as string).slice(-14, -10), 'last');
  caller.store.state.definitions.set('setting', 'dump-format', 'paxoskv');
  assert.match(errorOf(caller, 'DUMP k'), /memory budget/);
});

test('a long string of version 3 stays whole until its first change in version 4, also after a snapshot', () => {
  const caller = new Caller();
  caller.store.state.agreedVersion = 3;
  caller.call('SETRANGE k 1000000 x');
  assert.match(errorOf(caller, 'SETRANGE k 8388608 x'), /exceeds maximum allowed size/);
  const { usedBytes } = caller.store.quota;
  caller.store.state.agreedVersion = 4;
  const replicas = [caller, restored(snapshotOf(caller.store))];
  for (const replica of replicas) {
    assert(workOf(replica, 'SETBIT k 0 1') > 100);
    assert(workOf(replica, 'SETBIT k 1 1') < 6);
    assert.equal(replica.store.quota.usedBytes, usedBytes);
  }
  const [one, other] = replicas.map(({ store }) => snapshotOf(store));
  assert(one?.equals(other as Buffer));
});

test('overwriting a long string frees its pieces, even while a view is open and nothing reclaims memory', () => {
  const { store } = new WatchedStore({ historyBytesMax: 4 * MIB });
  const caller = new Caller(store);
  const value = 'v'.repeat(MIB);
  caller.words('SET', 'k', value);
  const view = store.openView();
  for (let round = 0; round < 60; round += 1) caller.words('SET', 'k', value);
  assert(heapBytes(store) < 10 * MIB);
  view.close();
});

test('a watcher gets only the length of a string above 8 MiB', () => {
  const watched = new WatchedStore();
  const recorder = new Recorder();
  watched.watch(recorder, { previous: true });
  watched.run('SET', 'k', 'short');
  watched.run('SETRANGE', 'k', String(8 * MIB), 'x');
  watched.run('DEL', 'k');
  watched.settle();
  assert.deepEqual(recorder.story(), ['1:k=short', '2:k=(short)', '3:delete k']);
  assert.deepEqual(
    recorder.changes.map(({ events }) => [events[0]?.omittedValueBytes, events[0]?.omittedPreviousBytes]),
    [
      [0, 0],
      [8 * MIB + 1, 0],
      [0, 8 * MIB + 1],
    ],
  );
});

test('a watch ends as compacted if the long values that it needs are too large together, or were flushed', () => {
  const watched = new WatchedStore({ revisionBytesMax: MIB });
  const [onKey, onOther, late] = [new Recorder(), new Recorder(), new Recorder()];
  watched.run('SETRANGE', 'k', '500000', 'x');
  watched.watch(onKey, { key: 'k' });
  watched.watch(onOther, { key: 'other' });
  watched.transaction(...['1', '2', '3'].map((bit) => ['SETBIT', 'k', bit, '1']), ['SET', 'other', 'v']);
  watched.run('FLUSHALL');
  watched.watch(late, { key: 'k', from: 1 });
  watched.settle();
  assert.deepEqual(onOther.story(), ['2:other=v', '3:clear']);
  for (const [{ changes, ends }, resumeFrom] of [
    [onKey, 3],
    [late, 2],
  ] as const) {
    assert.deepEqual(changes, []);
    assert.deepEqual([ends[0]?.end.code, ends[0]?.end.resumeFrom], ['compacted', resumeFrom]);
  }
});

test('neither the history of watches nor a long read keeps the data of a released store in memory', async () => {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  const watched = new WatchedStore();
  const { store } = watched;
  watched.run('SETRANGE', 'k', String(2 * MIB), 'x');
  store.reclaimer.reclaim(MIB);
  const read = () =>
    store.executor.beginRead(commandByName('GET')?.code ?? 0, ['k'], { nowMs: 1, random: 0 });
  const reply = new ReplyStream(read(), 2);
  const heap = new WeakRef(store.storage.records.heap);
  store.release();
  // A weak reference keeps its target until the current task has finished.
  await setImmediate();
  collectGarbage();
  assert.equal(heap.deref(), undefined);
  assert.match(reply.take(100), /^-ERR too much data has changed/);
  assert.equal(watched.hub.revision, 1);
});

test('a string that is written whole can be read, changed and saved, however its pieces fill their nodes', () => {
  const caller = new Caller();
  for (const length of [65, 128, 129, 256, 257].flatMap((pieces) => [4094 * pieces, 4094 * pieces - 4093])) {
    const value = randomBytes(length).latin1Slice();
    const tail = randomBytes(10_000).latin1Slice();
    assert.equal(caller.words('SET', 'k', value), OK);
    assert.equal(caller.words('GETRANGE', 'k', '-5000', '-1'), value.slice(-5000));
    caller.words('APPEND', 'k', tail);
    caller.words('SETRANGE', 'k', '4000', tail);
    const expected = value.slice(0, 4000) + tail + value.slice(14_000) + tail;
    assert.ok(caller.words('GET', 'k') === expected, `${length} bytes`);
    const copy = restored(snapshotOf(caller.store));
    assert.ok(copy.words('GET', 'k') === expected, `${length} bytes in a snapshot`);
  }
});

test('a bitmap holds 2^32 bits, and is read only in parts', THOROUGH_ONLY, () => {
  const caller = new Caller();
  setScriptMemory(caller.store.state, 1024 * MIB);
  assert.equal(caller.call('SETBIT k 4294967295 1'), 0);
  assert.deepEqual(caller.call('BITFIELD k SET u8 2147483656 255'), [0]);
  const reads = [
    'STRLEN k',
    'GETBIT k 4294967295',
    'BITCOUNT k',
    'BITPOS k 1',
    'BITPOS k 1 -1',
    'GETRANGE k -1 -1',
  ];
  assert.deepEqual(
    reads.map((line) => caller.call(line)),
    [512 * MIB, 1, 9, 2 ** 31 + 8, 2 ** 32 - 1, '\u0001'],
  );
  assert.match(errorOf(caller, 'APPEND k x'), /exceeds maximum allowed size/);
  caller.call('RPUSH list k');
  const wholeReads = `GET k, MGET k, GETDEL k, GETEX k, GETSET k v, SET k v GET, INCRBYFLOAT k 1, LCS k k, DUMP k,
    PFCOUNT k, PFADD k a, SORT list BY nosort GET *`;
  for (const line of wholeReads.split(/,\s+/))
    assert.match(errorOf(caller, line), /^(?:ERR|WRONGTYPE) /, line);
  assert.equal(caller.call('STRLEN k'), 512 * MIB);
});
