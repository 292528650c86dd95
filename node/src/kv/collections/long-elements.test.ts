/** Elements that are longer than a page, a chunk of a snapshot and a slab. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply, OK } from '../../../lib/redis/reply.ts';
import { ChunkReader } from '../../storage/snapshot/format/chunk.ts';
import { contentDigestOf } from '../../storage/snapshot/format/content-digest.ts';
import {
  restored,
  snapshotChunks,
  snapshotOf,
} from '../../storage/snapshot/format/testing/store-snapshots.ts';
import { TrialLoad } from '../../storage/snapshot/trial-load.ts';
import * as fc from '../../../lib/testing/fast-check.ts';
import { THOROUGH_ONLY } from '../../../lib/testing/thorough.ts';
import { PausedRead } from '../execution/paused-command.ts';
import { Caller } from '../testing/caller.ts';
import { queued } from '../testing/commands.arbitrary.ts';
import { lengthAt, lengthBytes, lengthText } from '../pages/entry-text.ts';
import { Store } from '../store.ts';
import { setScriptMemory } from '../state/script-memory.ts';
import { SnapshotReader } from '../../storage/snapshot/format/snapshot.ts';

const KIB = 1024;
const MIB = 1024 * KIB;

/** The period of the text is a prime, so that a piece at a wrong offset is noticed. */
function text(bytes: number, seed = 0): string {
  const period = Buffer.from(Array.from({ length: 251 }, (_, index) => index + seed));
  return Buffer.alloc(bytes, period).toString('latin1');
}

function chunksOf(snapshot: Buffer): Buffer[] {
  const reader = new ChunkReader();
  reader.push(snapshot);
  const chunks: Buffer[] = [];
  for (let chunk = reader.next(); chunk !== undefined; chunk = reader.next())
    chunks.push(snapshot.subarray(chunk.offset, reader.offset));
  return chunks;
}

function heapBytes({ store }: Caller): number {
  return store.storage.records.heap.capacityBytes;
}

test('a length prefix holds the length of a field and a value of 256 MiB each', () => {
  for (const length of [127, 128, 2 ** 14, 2 ** 21 - 1, 2 ** 21, 2 ** 28 - 1, 2 ** 28, 2 ** 29 + 9]) {
    const prefix = Buffer.from(lengthText(length), 'latin1');
    assert.equal(lengthAt(prefix, 0), length);
    assert.equal(lengthBytes(length), prefix.length);
  }
});

test('long elements are stored in small chunks at version 4, and whole before it', () => {
  const caller = new Caller();
  const long = text(MIB);
  caller.words('HSET', 'hash', 'short', 'v', 'field', long, long, 'v');
  caller.words('RPUSH', 'list', 'first', long, long, 'last');
  caller.words('ZADD', 'zset', '1', long);
  caller.words('XADD', 'stream', '1-1', 'a', long, long, 'b');
  for (const [version, isWhole] of [
    [3, true],
    [4, false],
  ] as const) {
    const snapshot = snapshotOf(caller.store, undefined, version);
    const chunks = chunksOf(snapshot);
    assert.equal(
      chunks.some(({ length }) => length > 256 * KIB),
      isWhole,
    );
    const copy = restored(snapshot);
    assert.ok(snapshotOf(copy.store, undefined, version).equals(snapshot));
    assert.deepEqual(copy.call('LRANGE list 0 -1'), ['first', long, long, 'last']);
    assert.deepEqual(copy.words('HMGET', 'hash', 'field', long), [long, 'v']);
    assert.deepEqual(copy.call('XRANGE stream - +'), [['1-1', ['a', long, long, 'b']]]);
    assert.equal(copy.words('ZRANK', 'zset', long), 0);
    const trial = new TrialLoad(100 * KIB);
    trial.add(snapshot);
    assert.equal(trial.finish().contentDigest, contentDigestOf({ next: () => chunks.shift() }));
  }
});

const change = fc.record({
  kind: fc.constantFrom('LINSERT', 'LSET', 'LPOP', 'LTRIM', 'RPUSH', 'HSET', 'HDEL', 'ZADD', 'ZREM', 'COPY'),
  at: fc.nat(5),
  bytes: fc.constantFrom(1, 4080, 4097, 65_537, 200_000),
  isRolledBack: fc.boolean(),
});
type Change = typeof change extends fc.Arbitrary<infer T> ? T : never;

function wordsOf({ kind, at, bytes }: Change): string[] {
  const element = text(bytes, at);
  const args = {
    LINSERT: ['list', 'BEFORE', text(1, at), element],
    LSET: ['list', String(at), element],
    LPOP: ['list'],
    LTRIM: ['list', '0', String(at + 1)],
    RPUSH: ['list', element, text(1, at)],
    HSET: ['hash', String(at), element],
    HDEL: ['hash', String(at)],
    ZADD: ['zset', String(at % 2), element],
    ZREM: ['zset', element],
    COPY: ['list', 'copy', 'REPLACE'],
  };
  return [kind, ...args[kind]];
}

function apply(caller: Caller, each: Change): void {
  const { store } = caller;
  const { code, args } = queued(wordsOf(each));
  store.state.beginChange();
  store.units.runScript(() => {
    for (let time = 0; time < 2; time += 1) store.executor.executeWithin(code, args, { nowMs: 1, random: 0 });
    return each.isRolledBack ? undefined : true;
  });
  store.reclaimer.reclaim();
}

test('snapshots and rollbacks keep the long elements that are replaced meanwhile', async () => {
  await fc.assert(
    fc.property(fc.array(change, { minLength: 8 }), fc.array(change, { minLength: 8 }), (before, during) => {
      const [original, twin] = [new Caller(), new Caller()];
      const applyKept = (changes: readonly Change[]): void => {
        for (const each of changes) if (!each.isRolledBack) apply(twin, each);
      };
      for (const each of before) apply(original, each);
      applyKept(before);
      const changes = during.values();
      const snapshot = snapshotOf(original.store, () => {
        for (const each of changes.take(2)) apply(original, each);
      });
      assert.ok(snapshot.equals(snapshotOf(twin.store)));
      for (const each of changes) apply(original, each);
      applyKept(during);
      assert.ok(snapshotOf(original.store).equals(snapshotOf(twin.store)));
      original.call('DEL list hash zset copy');
      while (original.store.reclaimer.reclaim());
      assert.ok(heapBytes(original) < 64 * KIB, 'no long element is left in the heap');
    }),
    { numRuns: 40 },
  );
});

test('a paused read returns the long elements that are deleted meanwhile, without a copy of them', () => {
  const caller = new Caller();
  const elements = [0, 1, 2].map((seed) => text(2 * MIB, seed));
  caller.words('RPUSH', 'list', ...elements);
  const { code, args } = queued(['LRANGE', 'list', '0', '-1']);
  const read = caller.store.executor.beginRead(code, args, { nowMs: caller.nowMs, random: 0 });
  assert.ok(read instanceof PausedRead);
  caller.call('LSET list 1 short');
  caller.call('DEL list');
  while (caller.store.reclaimer.reclaim());
  assert.ok(heapBytes(caller) < 7 * MIB);
  assert.deepEqual(read.atOnce(), elements);
  while (caller.store.reclaimer.reclaim());
  assert.ok(heapBytes(caller) < MIB);
});

test('a long value that is replaced again and again during a snapshot is kept only twice', () => {
  const caller = new Caller();
  caller.words('HSET', 'hash', 'field', text(MIB));
  const view = caller.store.openView();
  for (let seed = 1; seed < 20; seed += 1) caller.words('HSET', 'hash', 'field', text(MIB, seed));
  assert.ok(heapBytes(caller) < 3 * MIB);
  view.close();
});

test('a script that polls a long field is charged as little as for a short one, and a read for the bytes', () => {
  const caller = new Caller();
  caller.words('HSET', 'hash', 'long', text(8 * MIB), 'tiny', 'v');
  const charged = (line: string): number =>
    caller.store.work.countSeparately(() => {
      assert.ok(!(caller.call(line) instanceof ErrorReply));
      return caller.store.work.counted;
    });
  assert.equal(charged('HEXISTS hash long'), charged('HEXISTS hash tiny'));
  assert.ok(charged('HGET hash long') > 1000);
  caller.store.state.agreedVersion = 3;
  assert.equal(charged('HGET hash long'), 1);
});

/** Streams a snapshot of the store into a new one, without holding all of it. */
function transferred({ store }: Caller): Caller {
  const copy = new Store();
  const reader = new SnapshotReader(copy);
  for (const chunk of snapshotChunks(store)) {
    assert.ok(chunk.length < 256 * KIB);
    reader.push(chunk);
    while (reader.step());
  }
  reader.finish();
  return new Caller(copy);
}

test('an element of 100 MiB survives a snapshot, DUMP and RESTORE, and is stored once', THOROUGH_ONLY, () => {
  const long = text(100 * MIB);
  for (const [write, read, copies] of [
    [['HSET', 'k', 'field', long], 'HGET k field', 1],
    [['RPUSH', 'k', long], 'LINDEX k 0', 1],
    [['SADD', 'k', long], 'SRANDMEMBER k', 1],
    [['ZADD', 'k', '1', long], 'ZRANDMEMBER k', 2],
    [['XADD', 'k', '1-1', 'field', long], 'XRANGE k - +', 1],
  ] as const) {
    const caller = new Caller();
    setScriptMemory(caller.store.state, 512 * MIB);
    const [name, ...args] = write;
    assert.ok(!(caller.words(name, ...args) instanceof ErrorReply), name);
    assert.ok(heapBytes(caller) < copies * 101 * MIB, name);
    const copy = transferred(caller);
    if (name === 'HSET') {
      const payload = copy.call('DUMP k') as string;
      assert.equal(copy.words('RESTORE', 'k', '0', payload, 'REPLACE'), OK);
    }
    assert.ok([copy.call(read)].flat(3).includes(long), name);
  }
});

test('an element has at most 256 MiB, and 8 MiB before version 4', () => {
  const caller = new Caller();
  for (const [version, bytesMax] of [
    [3, 8 * MIB],
    [4, 256 * MIB],
  ] as const) {
    caller.store.state.agreedVersion = version;
    const long = 'x'.repeat(bytesMax + 1);
    for (const [name, ...args] of [
      ['HSET', 'f'],
      ['HSETNX', 'f'],
      ['RPUSH'],
      ['SADD'],
      ['ZADD', '1'],
    ] as const)
      assert.match((caller.words(name, 'k', ...args, long) as ErrorReply).message, /maximum allowed size/);
  }
  assert.equal(caller.call('EXISTS k'), 0);
});

test('a script can store an element of more than 8 MiB from version 4 on', () => {
  const caller = new Caller();
  setScriptMemory(caller.store.state, 512 * MIB);
  const words = ["return redis.call('RPUSH', KEYS[1], ARGV[1])", '1', 'list', text(20 * MIB)];
  assert.equal(caller.words('EVAL', ...words), 1);
  caller.store.state.agreedVersion = 3;
  assert.ok(caller.words('EVAL', ...words) instanceof ErrorReply);
});

test('the longest arguments are refused where a longer string would have to be built from them', () => {
  const caller = new Caller();
  const longest = 'ß'.repeat(256 * MIB);
  for (const [name, ...args] of [
    ['SET', 'k', 'v'],
    ['ZRANGE', 'k', '0', '1'],
    ['XTRIM', 'k', 'MAXLEN', '1'],
  ] as const)
    assert.ok(caller.words(name, ...args, longest) instanceof ErrorReply, name);
  caller.words('RPUSH', 'list', text(KIB));
  assert.deepEqual(caller.words('SORT', 'list', 'ALPHA', 'GET', `*${longest.slice(1)}`), [null]);
});
