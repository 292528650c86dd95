/**
 * The content digest, as a replica computes it from its store and as a trial load computes it from a
 * snapshot.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Corruption } from '../../../lib/errors.ts';
import { commandByName } from '../../kv/execution/registry.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { StoreRestorer } from '../../kv/store-restorer.ts';
import { Store } from '../../kv/store.ts';
import type { ViewContent } from '../../kv/database/store-view.ts';
import { Caller } from '../../kv/testing/caller.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { contentDigestOf } from './format/content-digest.ts';
import { SnapshotWriter } from './format/snapshot.ts';
import { restored, snapshotOf } from './format/testing/store-snapshots.ts';
import { TrialLoad } from './trial-load.ts';

const PLACE = {
  cluster: 'ab'.repeat(16),
  applier: { applied: 5, epoch: { round: 1, replica: 1 }, batchNumber: 1, stampMs: 1 },
  configurations: [],
};
const LARGE = ['RPUSH L e#', 'SADD S m#', 'ZADD Z # m#', 'HSET H f# v#', 'XADD X #-1 f v#', 'SET key:# v#'];

function writerOf(view: ViewContent): SnapshotWriter {
  return new SnapshotWriter({ ...PLACE, store: view.header }, view);
}

function digestOf(store: Store, between: () => void = () => undefined): string {
  const view = store.openView();
  const writer = writerOf(view);
  const digest = contentDigestOf({
    next: () => {
      between();
      return writer.next();
    },
  });
  view.close();
  return digest;
}

/** A store with every kind of state. `edit` may change a command. */
function filled(
  elements: number,
  hashSeed = 0,
  edit = (line: string): string => line,
  version?: number,
): Caller {
  const caller = new Caller(new Store(undefined, hashSeed));
  if (version !== undefined) caller.store.state.agreedVersion = version;
  const lines = [
    'SET colour blue PXAT 1900000000000',
    'RPUSH jobs a b',
    'SADD online ada',
    'ZADD scores 1.5 ada',
    'HSET cart apples 3',
    'HPEXPIREAT cart 1900000000001 FIELDS 1 apples',
    'SET gone 1',
    'DEL gone',
    ...LARGE.flatMap((line) =>
      Array.from({ length: elements }, (_, index) => line.replaceAll('#', String(index + 1))),
    ),
    'XGROUP CREATE X mailers 0',
    'XREADGROUP GROUP mailers first COUNT 200 STREAMS X >',
  ];
  for (const line of lines) assert.ok(!(caller.call(edit(line)) instanceof ErrorReply), line);
  const { store } = caller;
  store.state.definitions.set('script', 'name', edit('return 1'));
  store.state.sessions.open(edit('00000000000000aa'));
  new StoreRestorer(store).restoreWaits([
    ['1', '1', '1', String(commandByName('BLPOP')?.code), '', edit('queue'), '0'],
  ]);
  return caller;
}

function load(bytes: Buffer, partBytes?: number): string {
  const trial = new TrialLoad(partBytes);
  for (let at = 0; at < bytes.length; at += 10_000) trial.add(bytes.subarray(at, at + 10_000));
  return trial.finish().contentDigest;
}

test('the content digest does not depend on the hash seed, on a restore or on writes during the computation', () => {
  const original = filled(3_000);
  const digest = digestOf(original.store);
  assert.equal(digestOf(filled(3_000, 77).store), digest);
  const copy = restored(snapshotOf(original.store));
  assert.equal(digestOf(copy.store), digest);
  const changes = ['LSET L 2000 x', 'SET key:999 x', 'DEL H', 'ZREM Z m2999', 'SADD S new'];
  const pending = [...changes];
  assert.equal(
    digestOf(original.store, () => original.call(pending.shift() ?? 'EXISTS L')),
    digest,
  );
  // The pages of the copy were filled by the restore, those of the original by commands.
  for (const line of changes) copy.call(line);
  assert.equal(digestOf(copy.store), digestOf(original.store));
});

test('one character in any part of the state changes the content digest', () => {
  const edits = [
    ['colour blue', 'colour blud'],
    ['colour', 'colous'],
    ['1900000000000', '1900000000002'],
    ['1900000000001', '1900000000002'],
    ['jobs a b', 'jobs a c'],
    ['online ada', 'online adb'],
    ['1.5', '1.6'],
    ['apples 3', 'apples 4'],
    ['gone', 'gond'],
    ['L e555', 'L f555'],
    ['S m555', 'S n555'],
    ['Z 555', 'Z 556'],
    ['f555 v', 'f555 w'],
    ['555-1 f', '555-1 g'],
    ['first', 'firsu'],
    ['return 1', 'return 2'],
    ['00aa', '00ab'],
    ['queue', 'queuf'],
  ] as const;
  const unchanged = digestOf(filled(600).store);
  for (const [from, to] of edits)
    assert.notEqual(digestOf(filled(600, 0, (line) => line.replace(from, to)).store), unchanged, from);
});

test('the content digest of version 4 stays the same, because replicas of different releases compare it', () => {
  assert.equal(digestOf(filled(8_000, 0, undefined, 4).store), '4a1668f6bb4ada81aab575030dec1615');
});

test('the command that names the slot of a check does not change the contents', () => {
  const { store } = filled(1);
  const before = digestOf(store);
  store.executor.execute(INTERNAL.check, [], { nowMs: store.state.timeMs, random: 0 });
  assert.equal(digestOf(store), before);
});

test('a trial load finds the digest of the store, even if collections span several parts', () => {
  for (const { store } of [new Caller(), filled(20_000)]) {
    for (const partBytes of [1, 200_000, undefined])
      assert.equal(load(snapshotOf(store), partBytes), digestOf(store));
  }
});

function bytesWith(changes: Partial<ViewContent>): Buffer {
  const view = filled(600).store.openView();
  const { header, deletions, sessions, waits, definitions, uploads, gateways, recentDeletions, deliveries } =
    view;
  const parts = {
    header,
    deletions,
    sessions,
    waits,
    definitions,
    uploads,
    gateways,
    recentDeletions,
    deliveries,
  };
  const writer = writerOf({
    ...parts,
    otherDatabases: [],
    next: () => view.next(),
    searchIndexes: [],
    entriesOf: (root) => view.entriesOf(root),
    ...changes,
  });
  const chunks: Buffer[] = [];
  for (let chunk = writer.next(); chunk !== undefined; chunk = writer.next()) chunks.push(Buffer.from(chunk));
  return Buffer.concat(chunks);
}

test('a trial load refuses a snapshot that has correct checksums but cannot be restored', () => {
  const unknownCommand = bytesWith({ waits: [['1', '1', '1', '999', '', 'queue', '0']] });
  assert.throws(() => load(unknownCommand), Corruption);
  assert.throws(() => load(bytesWith({ *entriesOf() {} })), /do not match the lengths of its collections/);
  assert.throws(() => load(bytesWith({}).subarray(0, -1)), /is truncated/);
});

test('a long kept reply is part of the contents, of a restore and of a trial load', () => {
  const digests = ['a', 'b'].map((last) => {
    const store = new Store();
    const text = `$700001:${'j'.repeat(700_000)}${last}`;
    store.executor.execute(INTERNAL.openConnection, ['gateway', '1', '1', 'u', '1', '1'], {
      nowMs: 0,
      random: 0,
    });
    store.state.gateways.keep(store.state.gateways.byHandle(1) ?? assert.fail(), 9, text);
    assert.equal(restored(snapshotOf(store)).store.state.gateways.byHandle(1)?.oldest?.text, text);
    assert.equal(load(snapshotOf(store), 1), digestOf(store));
    return digestOf(store);
  });
  assert.notEqual(digests[0], digests[1]);
});
