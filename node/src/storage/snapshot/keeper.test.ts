/** A leader whose data is cold, with peers that request pieces at a fixed pace and discard them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { SnapshotMessage } from '../../codec/snapshot-message.ts';
import { tinyTier } from '../../kv/heap/cold/testing/memory-runs.ts';
import { Store } from '../../kv/store.ts';
import { Caller } from '../../kv/testing/caller.ts';
import type { Done } from '../files/files.ts';
import { MemoryFiles } from '../files/memory-files.ts';
import { toPromise } from '../to-promise.ts';
import { SnapshotKeeper, type SnapshotKeeperOptions } from './keeper.ts';
import { Snapshots } from './snapshots.ts';

const DATA_BYTES = 1_000_000;
const PIECE_BYTES = 5_000;
const TICK_MS = 100;
/** With this much log in each tick, several local snapshots follow each other during one transfer. */
const WRITTEN_BYTES = 5_000;

interface Peer {
  transfer?: { readonly slot: number; readonly bytes: number; offset: number } | undefined;
  isDone?: boolean;
}

const ignore = (): undefined => undefined;

async function startLeader() {
  const files = new MemoryFiles();
  const snapshots = await toPromise<Snapshots>((done) => Snapshots.open(files, done));
  const caller = new Caller(new Store(undefined, 0, tinyTier()));
  const { store } = caller;
  for (let bytes = 0; bytes < DATA_BYTES; bytes += 2_000) caller.words('LPUSH', 'jobs', 'j'.repeat(2_000));
  const peers = new Map<number, Peer>([2, 3].map((id) => [id, {}]));
  const counts = { nowMs: 0, portable: 0, heldBackBytes: 0 };
  const state = { applied: 1, epoch: { round: 1, replica: 1 }, batchNumber: 1, stampMs: 1 };
  const applier = { store, applied: 1, isWithinSlot: false, state };
  const core = {
    leader: 1,
    chosen: 1,
    pausableMs: 0,
    configurations: { version: 8, latest: { members: [{ id: 1 }] }, through: () => [] },
  };
  const keeper = new SnapshotKeeper({
    self: 1,
    log: {
      bytes: 0,
      spareBytes: 0,
      holdBack: (bytes: number) => (counts.heldBackBytes = bytes),
      repairWith: ignore,
      removable: () => [],
      dropThrough: ignore,
    },
    files,
    snapshots,
    applier,
    core,
    after: ignore,
    connected: new Set(peers.keys()),
    sizes: { everyBytes: 50_000, logRetainedBytes: 0, pieceBytes: PIECE_BYTES },
    replayed: { bytes: 0, work: 0 },
    outbox: {
      send: (id: number, message: SnapshotMessage) => {
        const peer = peers.get(id) as Peer;
        peer.transfer = message.kind === 'snapshotOffer' ? { ...message, offset: 0 } : undefined;
      },
      sendPiece: (id: number, _frame: Uint8Array, _slot: number, offset: number, sent: () => void) => {
        const peer = peers.get(id) as Peer;
        if (peer.transfer?.offset === offset) peer.transfer.offset += PIECE_BYTES;
        peer.isDone ||= offset + PIECE_BYTES >= (peer.transfer?.bytes ?? Infinity);
        queueMicrotask(sent);
        return true;
      },
    },
    clock: { nowMs: () => counts.nowMs },
    observe: ({ bytes = 0 }) => (counts.portable += Number(bytes > DATA_BYTES)),
    throttle: (resume: () => void) => resume(),
    cluster: () => '00112233445566778899aabbccddeeff',
    memory: { dataBytes: 2 ** 30, copiesBytes: 2 ** 28 },
    memoryPressure: { isHigh: false },
    fatal: assert.fail,
  } as unknown as SnapshotKeeperOptions);

  /** In each tick, the log grows by `bytes`, and each of the peers `ids` asks for what it needs next. */
  async function run(ticks: number, bytes: number, ids: readonly number[] = []): Promise<void> {
    for (let tick = 0; tick < ticks; tick += 1) {
      for (const id of ids) {
        const { transfer, isDone = false } = peers.get(id) as Peer;
        if (transfer === undefined) keeper.offer(id, 1);
        else if (!isDone) keeper.receive(id, { ...transfer, kind: 'snapshotFetch', length: PIECE_BYTES });
      }
      core.pausableMs = counts.nowMs += TICK_MS;
      if (bytes > 0) core.chosen = state.applied = applier.applied += 1;
      keeper.noteApplied(bytes, 0);
      while (store.reclaimer.reclaim());
      keeper.endTurn(counts.nowMs);
      for (let turn = 0; turn < 4; turn += 1) await nextTurn();
    }
  }
  await run(50, WRITTEN_BYTES);
  return { caller, files, snapshots, peers, counts, run };
}

test('two peers that fall behind at different times share one portable snapshot, which then goes', async () => {
  const { snapshots, peers, counts, run } = await startLeader();
  assert.equal(snapshots.portableBytes, 0);
  await run(100, WRITTEN_BYTES, [2]);
  await run(300, WRITTEN_BYTES, [2, 3]);
  assert.deepEqual([peers.get(2)?.isDone, peers.get(3)?.isDone, counts.portable], [true, true, 1]);
  await run(200, 0);
  assert.equal(snapshots.portableBytes, 0);
});

test('the space of a portable snapshot is reserved again only when its file is gone', async (t) => {
  const { files, counts, run } = await startLeader();
  const reservedBytes = counts.heldBackBytes;
  await run(120, WRITTEN_BYTES, [2]);
  assert(counts.heldBackBytes < reservedBytes - DATA_BYTES / 2, 'the snapshot has taken its reserve');
  const delayed: [name: string, done: Done][] = [];
  const unlink = t.mock.method(files, 'unlink', (name: string, done: Done) => delayed.push([name, done]));
  await run(400, WRITTEN_BYTES, [2]);
  assert(counts.heldBackBytes < reservedBytes - DATA_BYTES / 2, 'its space is not counted twice');
  unlink.mock.restore();
  for (const [name, done] of delayed) files.unlink(name, done);
  await run(10, 0);
  assert.equal(counts.heldBackBytes, reservedBytes);
});

for (const bytes of [0, WRITTEN_BYTES / 10, WRITTEN_BYTES])
  test(`a portable snapshot goes within a minute after a flush during its transfer, beside ${bytes} bytes a tick`, async () => {
    const { caller, snapshots, peers, run } = await startLeader();
    await run(120, bytes, [2]);
    caller.call('FLUSHALL');
    await run(1, 1, [2]);
    await run(150, bytes, [2]);
    assert.equal(peers.get(2)?.isDone, true);
    await run(60_000 / TICK_MS, 0);
    assert(snapshots.portableBytes < 1_000, `${snapshots.portableBytes} bytes remain`);
  });
