/**
 * Snapshot transfer between replicas, with in-memory files, real frames, and links that lose and reorder
 * them.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeMessage } from '../../codec/message.ts';
import type { PeerMessage } from '../../codec/peer-message.ts';
import * as fc from '../../../lib/testing/fast-check.ts';
import { SnapshotWriter } from './format/snapshot.ts';
import { isSnapshotMessage, type SnapshotMessage } from '../../codec/snapshot-message.ts';
import { commandByName } from '../../kv/execution/registry.ts';
import { Store } from '../../kv/store.ts';
import type { ReplicaEvent } from '../../events/replica-events.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import { Paxos } from '../../paxos/paxos.ts';
import { configuration } from '../../paxos/testing/members.ts';
import { TIMING } from '../../paxos/timing.ts';
import { toPromise } from '../to-promise.ts';
import type { File } from '../files/files.ts';
import { MemoryFiles } from '../files/memory-files.ts';
import type { SnapshotPart } from './snapshot-part.ts';
import { Snapshots } from './snapshots.ts';
import { Applier } from '../../replica/apply/applier.ts';
import {
  SNAPSHOT_AVOID_MS,
  SNAPSHOT_GIVE_UP_MS,
  SNAPSHOT_PIECES_IN_FLIGHT_MAX,
  SNAPSHOT_REPEAT_MS,
  SNAPSHOT_SPACE_RETRY_MS,
} from './limits.ts';
import { Outbox } from '../../replica/peers/outbox.ts';
import { SnapshotFetcher } from './fetcher.ts';
import type { SnapshotParts } from './parts.ts';
import { SnapshotServer } from './server.ts';

const CLUSTER = '00112233445566778899aabbccddeeff';
const LAGGARD: ReplicaId = 9;
const PIECE_BYTES = 300;

/** Lets pending I/O callbacks run. They are microtasks. */
async function settle(): Promise<void> {
  for (let turn = 0; turn < 20; turn += 1) await new Promise(setImmediate);
}

interface Frame {
  readonly from: ReplicaId;
  readonly to: ReplicaId;
  readonly message: PeerMessage;
  /** Signals that the frame's bytes may be reused. */
  readonly sent: (() => void) | undefined;
}

class World {
  readonly files = new MemoryFiles();
  readonly frames: Frame[] = [];
  readonly events: ReplicaEvent[] = [];
  readonly installed: { readonly slot: number; readonly digest: string }[] = [];
  readonly servers = new Map<ReplicaId, SnapshotServer>();
  /** The peers that the laggard may ask for entries, and those that it has asked. */
  readonly connected = new Set<ReplicaId>();
  readonly asked: ReplicaId[] = [];
  readonly core = new Paxos(
    { self: LAGGARD, timing: TIMING, lease: false, random: () => 0.5 },
    { promised: { round: 1, replica: 1 }, chosen: 0, entries: [], configurations: [] },
  );
  /** While this is false, only the consensus connections are up. */
  isBulkUp = true;
  readonly memory = { dataBytes: 2 ** 30, copiesBytes: 100 };
  /** The slot of the newest snapshot on disk at each time at which the laggard has freed its data. */
  readonly released: (number | undefined)[] = [];
  fetcher: SnapshotFetcher | undefined;
  snapshots: Snapshots | undefined;
  nowMs = 0;
  failed = (what: string, error: Error): void => assert.fail(`${what}: ${error.message}`);

  async partsOf(self: ReplicaId, files: MemoryFiles): Promise<SnapshotParts> {
    const snapshots = await toPromise<Snapshots>((done) => Snapshots.open(files, done));
    const carry = (to: ReplicaId, frame: Uint8Array, sent?: () => void): boolean => {
      this.frames.push({ from: self, to, message: decodeMessage(frame), sent });
      return true;
    };
    const send = (to: ReplicaId, ...parts: readonly Uint8Array[]): boolean => carry(to, Buffer.concat(parts));
    const sendBulk: typeof carry = (...frame) => this.isBulkUp && carry(...frame);
    const observe = (event: ReplicaEvent): void => {
      this.events.push(event);
    };
    return {
      self,
      log: { full: false, spareBytes: 0, holdBack: () => undefined },
      snapshots,
      applier: new Applier(self, () => undefined),
      core: this.core,
      outbox: new Outbox({ send, sendBulk }, observe),
      clock: { nowMs: () => this.nowMs },
      observe,
      throttle: (resume) => resume(),
      defer: setImmediate,
      memory: this.memory,
      memoryPressure: { isHigh: false },
      cluster: () => CLUSTER,
      failed: (what, error) => this.failed(what, error),
    };
  }

  async addServer(self: ReplicaId, slot: number, files = new MemoryFiles()): Promise<SnapshotParts> {
    const parts = await this.partsOf(self, files);
    await write(parts.snapshots, slot);
    this.servers.set(self, new SnapshotServer(parts, PIECE_BYTES));
    return parts;
  }

  /** Starts the lagging replica's process on its existing files. */
  async startFetcher(ownData?: Store): Promise<SnapshotFetcher> {
    const parts = await this.partsOf(LAGGARD, this.files);
    const state = { applied: 1, epoch: { round: 1, replica: 1 }, batchNumber: 1, stampMs: 1 };
    if (ownData !== undefined) (parts.applier as Applier).takeOver(state, ownData);
    this.snapshots = parts.snapshots;
    const fetcher = new SnapshotFetcher(
      parts,
      PIECE_BYTES,
      {
        accept: () => undefined,
        release: () => void this.released.push(parts.snapshots.newest?.slot),
        install: ({ applier }, store) =>
          void this.installed.push({ slot: applier.applied, digest: store.state.digest.text }),
      },
      this.connected,
    );
    this.fetcher = fetcher;
    return fetcher;
  }

  deliver(frame: Frame): void {
    const { from, to, message } = frame;
    if (message.kind === 'fetch') {
      this.asked.push(to);
      return void this.servers.get(to)?.offer(from, message.from);
    }
    assert.ok(isSnapshotMessage(message));
    // The receiver gets its own copy of the bytes, as it would over a link.
    const own =
      message.kind === 'snapshotChunk' ? { ...message, bytes: Uint8Array.from(message.bytes) } : message;
    frame.sent?.();
    if (to === LAGGARD) this.#toLaggard(from, own);
    else if (own.kind === 'snapshotFetch') this.servers.get(to)?.serve(from, own);
  }

  #toLaggard(from: ReplicaId, message: SnapshotMessage): void {
    if (message.kind === 'snapshotOffer') this.fetcher?.receiveOffer(from, message);
    else if (message.kind === 'snapshotChunk') this.fetcher?.receivePiece(from, message);
  }

  /** Delivers frames until none is in flight. */
  async run(): Promise<void> {
    await settle();
    for (let round = 0; this.frames.length > 0; round += 1) {
      assert.ok(round < 1_000, 'the transfer never ends');
      for (const frame of this.frames.splice(0)) this.deliver(frame);
      await settle();
    }
  }

  async later(ms: number): Promise<void> {
    // The core does not count a long gap between two events.
    for (const endMs = this.nowMs + ms; this.nowMs < endMs;) {
      this.nowMs = Math.min(endMs, this.nowMs + TIMING.heartbeatMs);
      this.core.step({ kind: 'time', nowMs: this.nowMs });
    }
    this.fetcher?.retryStalled();
    await settle();
  }

  count(kind: SnapshotMessage['kind']): number {
    return this.frames.filter(({ message }) => message.kind === kind).length;
  }
}

/** Builds the state at a slot, deterministically. */
function storeAt(slot: number): Store {
  const store = new Store();
  const set = commandByName('SET');
  assert.ok(set);
  for (let key = 0; key < 40; key += 1) {
    store.executor.execute(set.code, [`key ${key}`, `${slot} `.repeat(80)], { nowMs: 0, random: 0 });
  }
  return store;
}

async function write(snapshots: Snapshots, slot: number, cluster = CLUSTER): Promise<void> {
  const view = storeAt(slot).openView();
  const applier = { applied: slot, epoch: { round: 3, replica: 1 }, batchNumber: 4, stampMs: 5 };
  const configurations = [{ from: 2, configuration: configuration([1, 2, LAGGARD]) }];
  const writer = new SnapshotWriter({ cluster, applier, configurations, store: view.header }, view);
  const part = await toPromise<SnapshotPart>((done) => snapshots.create(slot, done));
  for (let offset = 0, chunk = writer.next(); chunk !== undefined; chunk = writer.next()) {
    const bytes = chunk;
    const at = offset;
    await toPromise<void>((done) => part.write(at, bytes, done));
    offset += bytes.length;
  }
  view.close();
  await toPromise<void>((done) => snapshots.publish(part, done));
}

test('nothing is offered before the pieces have a connection to come by', async () => {
  const world = new World();
  await world.addServer(1, 50);
  await world.startFetcher();
  world.isBulkUp = false;
  world.servers.get(1)?.offer(LAGGARD, 1);
  await world.run();
  world.isBulkUp = true;
  world.servers.get(1)?.offer(LAGGARD, 1);
  await world.run();
  // No request was lost, so none had to be repeated.
  assert.deepEqual([world.installed.length, world.nowMs], [1, 0]);
});

for (const [room, dataBytes, released] of [
  ['keeps its data until the snapshot is loaded, if both fit', 100_000, []],
  ['frees its data once the snapshot is on disk, if the file is too large', 12_000, [50]],
  ['frees its data once the snapshot is on disk, if its keys turn out too large', 24_000, [50]],
] as const) {
  test(`a replica ${room}`, async () => {
    const world = new World();
    world.memory.dataBytes = dataBytes;
    await world.addServer(1, 50);
    await world.startFetcher(storeAt(1));
    world.servers.get(1)?.offer(LAGGARD, 1);
    await world.run();
    assert.deepEqual(world.released, released);
    assert.deepEqual(world.installed, [{ slot: 50, digest: storeAt(50).state.digest.text }]);
  });
}

test('a full replica keeps its data if the snapshot is damaged', async () => {
  const world = new World();
  world.memory.dataBytes = 12_000;
  await world.addServer(1, 50);
  await world.startFetcher(storeAt(1));
  world.servers.get(1)?.offer(LAGGARD, 1);
  for (await settle(); world.frames.length > 0; await settle()) {
    for (const frame of world.frames.splice(0)) {
      const { message } = frame;
      if (message.kind === 'snapshotChunk' && message.offset === 10 * PIECE_BYTES) message.bytes.fill(0);
      world.deliver(frame);
    }
  }
  assert.ok(world.events.some((event) => event.kind === 'notice' && event.name === 'snapshot-dropped'));
  assert.deepEqual([world.released, world.installed], [[], []]);
});

test('a snapshot arrives whole over links that lose, repeat and reorder frames', async () => {
  await fc.assert(
    fc.property(fc.iterator(fc.nat(99), { minLength: Infinity }), async (chance) => {
      const draw = (): number => chance.next().value ?? 0;
      const world = new World();
      await world.addServer(1, 50);
      await world.startFetcher();
      world.servers.get(1)?.offer(LAGGARD, 1);
      for (let round = 0; world.installed.length === 0; round += 1) {
        assert.ok(round < 2_000, 'the transfer never ends');
        const frames = world.frames.splice(0);
        frames.sort(() => draw() - 50);
        for (const frame of frames) {
          const luck = draw();
          const twice = luck > 70 && luck < 80;
          if (twice) world.deliver({ ...frame, sent: undefined });
          if (luck < 80) world.deliver(frame);
          else frame.sent?.();
        }
        await settle();
        if (world.frames.length > 0 || world.installed.length > 0) continue;
        if (world.fetcher !== undefined && round > 0) await world.later(SNAPSHOT_REPEAT_MS);
        // The core repeats its request for as long as it lags.
        if (world.frames.length === 0) world.servers.get(1)?.offer(LAGGARD, 1);
      }
      assert.deepEqual(world.installed, [{ slot: 50, digest: storeAt(50).state.digest.text }]);
      assert.deepEqual([...world.files.images().keys()], ['snapshot-000000000050']);
    }),
    { numRuns: 15 },
  );
});

test('few pieces are asked for at once', async () => {
  const world = new World();
  await world.addServer(1, 50);
  await world.startFetcher();
  world.servers.get(1)?.offer(LAGGARD, 1);
  world.frames.splice(0).forEach((frame) => world.deliver(frame));
  await settle();
  assert.equal(world.count('snapshotFetch'), SNAPSHOT_PIECES_IN_FLIGHT_MAX);
});

test('another member continues where the first was lost, in a new process too', async () => {
  const world = new World();
  await world.addServer(1, 50);
  await world.addServer(2, 50);
  await world.startFetcher();
  world.servers.get(1)?.offer(LAGGARD, 1);
  const received = (): number => world.files.images().get('snapshot-000000000050.received')?.length ?? 0;
  for (let round = 0; received() < 40 * PIECE_BYTES; round += 1) {
    assert.ok(round < 100, 'nothing comes');
    for (const frame of world.frames.splice(0)) world.deliver(frame);
    await settle();
  }
  const bytes = received();
  world.frames.splice(0);
  await world.startFetcher();
  world.servers.get(2)?.offer(LAGGARD, 1);
  world.frames.splice(0).forEach((frame) => world.deliver(frame));
  await settle();
  const offsets = world.frames.map(({ message }) => (message.kind === 'snapshotFetch' ? message.offset : 0));
  assert.ok(Math.min(...offsets) >= bytes - (2 * SNAPSHOT_PIECES_IN_FLIGHT_MAX + 1) * PIECE_BYTES);
  assert.ok(Math.min(...offsets) > 0);
  await world.run();
  assert.deepEqual(world.installed, [{ slot: 50, digest: storeAt(50).state.digest.text }]);
});

test('a silent sender is given up, and a newer snapshot is begun only then', async () => {
  const world = new World();
  await world.addServer(1, 50);
  await world.addServer(2, 60);
  await world.startFetcher();
  world.servers.get(1)?.offer(LAGGARD, 1);
  world.frames.splice(0).forEach((frame) => world.deliver(frame));
  await settle();
  world.frames.splice(0);
  world.servers.get(2)?.offer(LAGGARD, 1);
  await world.run();
  assert.deepEqual(world.installed, []);
  await world.later(SNAPSHOT_GIVE_UP_MS + 1);
  world.servers.get(2)?.offer(LAGGARD, 1);
  await world.run();
  assert.deepEqual(world.installed, [{ slot: 60, digest: storeAt(60).state.digest.text }]);
});

test('a sender that has removed its snapshot says so, and its newest one is taken', async () => {
  const world = new World();
  const { snapshots } = await world.addServer(1, 50);
  await world.startFetcher();
  world.servers.get(1)?.offer(LAGGARD, 1);
  world.frames.splice(0).forEach((frame) => world.deliver(frame));
  await settle();
  await write(snapshots, 70);
  await toPromise<void>((done) => snapshots.removeOlder(undefined, done));
  await world.run();
  assert.deepEqual(world.installed, []);
  world.servers.get(1)?.offer(LAGGARD, 1);
  await world.run();
  assert.deepEqual(world.installed, [{ slot: 70, digest: storeAt(70).state.digest.text }]);
});

test('a damaged snapshot, or one of another cluster, is dropped and leaves nothing behind', async () => {
  const world = new World();
  const { snapshots } = await world.addServer(1, 50);
  await write(snapshots, 51, 'ff'.repeat(16));
  await world.startFetcher();
  world.servers.get(1)?.offer(LAGGARD, 1);
  await world.run();
  world.fetcher?.receiveOffer(1, { kind: 'snapshotOffer', slot: 50, bytes: snapshots.at(50)?.bytes ?? 0 });
  await settle();
  for (let round = 0; world.frames.length > 0; round += 1) {
    for (const frame of world.frames.splice(0)) {
      const { message } = frame;
      if (message.kind === 'snapshotChunk' && message.offset > 0) message.bytes[7] = 255;
      world.deliver(frame);
    }
    await settle();
  }
  assert.deepEqual(world.installed, []);
  assert.deepEqual([...world.files.images().keys()], []);
  const notices = world.events.map((event) => (event.kind === 'notice' ? event.text : '')).filter(Boolean);
  assert.match(notices[0] ?? '', /^dropped .* at slot 51 .*: it belongs to cluster ffff/);
  assert.match(notices[1] ?? '', /^dropped .* at slot 50 .*: a snapshot is damaged at byte/);
});

/** Damages the snapshot of a new server, whose peers include the server 2. */
async function worldWithDamagedServer(): Promise<{ world: World; snapshots: Snapshots }> {
  const world = new World();
  const files = new MemoryFiles();
  const { snapshots } = await world.addServer(1, 50, files);
  const file = await toPromise<File>((done) => files.open('snapshot-000000000050', done));
  await toPromise<void>((done) => file.write(5_000, [Buffer.from('rot')], done));
  world.connected.add(1).add(2);
  await world.startFetcher();
  world.servers.get(1)?.offer(LAGGARD, 1);
  await world.run();
  assert.deepEqual(world.installed, []);
  return { world, snapshots };
}

test('the sender notices that its snapshot is damaged, and the receiver turns to another peer', async () => {
  const { world, snapshots } = await worldWithDamagedServer();
  assert.equal(snapshots.newest?.isDamaged, true);
  assert.ok(!world.events.some((event) => event.kind === 'notice' && event.name === 'snapshot-dropped'));
  await world.addServer(2, 50);
  world.servers.get(1)?.offer(LAGGARD, 1);
  await world.run();
  assert.deepEqual(world.asked, [2]);
  assert.deepEqual(world.installed, [{ slot: 50, digest: storeAt(50).state.digest.text }]);
});

test('if no other peer answers, the receiver returns to a sender that has replaced its snapshot', async () => {
  const { world, snapshots } = await worldWithDamagedServer();
  await write(snapshots, 50);
  await world.later(SNAPSHOT_AVOID_MS);
  world.servers.get(1)?.offer(LAGGARD, 1);
  await world.run();
  assert.deepEqual(world.installed, [{ slot: 50, digest: storeAt(50).state.digest.text }]);
});

test('a transfer that resumes far into a snapshot does not wait for the check, which still runs', async () => {
  const world = new World();
  const { snapshots } = await world.addServer(1, 50);
  const offset = 17 * 2 ** 20;
  // The check fails at the first byte of this file, so a piece that waited for it would be denied.
  const part = await toPromise<SnapshotPart>((done) => snapshots.create(51, done));
  await toPromise<void>((done) => part.write(0, Buffer.alloc(offset + PIECE_BYTES, 255), done));
  await toPromise<void>((done) => snapshots.publish(part, done));
  world.servers.get(1)?.serve(LAGGARD, { kind: 'snapshotFetch', slot: 51, offset, length: PIECE_BYTES });
  await settle();
  const sent = world.frames.map(({ message }) => message.kind === 'snapshotChunk' && message.bytes.length);
  assert.deepEqual([sent, snapshots.newest?.isDamaged], [[PIECE_BYTES], true]);
});

// After a failed sync, the kernel may serve pages that no later sync writes to the disk.
test('a snapshot whose last sync failed is fetched again from its beginning', async (t) => {
  const world = new World();
  await world.addServer(1, 50);
  await world.startFetcher();
  const failures: string[] = [];
  world.failed = (what, error) => void failures.push(`${what}: ${error.message}`);
  const file = await toPromise<File>((done) => new MemoryFiles().create('any', done));
  const sync = t.mock.method(Object.getPrototypeOf(file) as File, 'sync');
  sync.mock.mockImplementationOnce((done) => done(Object.assign(new Error('no space'), { code: 'ENOSPC' })));
  world.servers.get(1)?.offer(LAGGARD, 1);
  await world.run();
  assert.deepEqual(failures, ['receiving a snapshot: no space']);
  assert.deepEqual(world.installed, []);
  assert.deepEqual([...world.files.images().keys()], []);
  await world.later(SNAPSHOT_SPACE_RETRY_MS);
  world.servers.get(1)?.offer(LAGGARD, 1);
  await world.run();
  assert.deepEqual(world.installed, [{ slot: 50, digest: storeAt(50).state.digest.text }]);
});

test('a snapshot is durable although it was resumed from bytes that a failed sync had dropped', async (t) => {
  const world = new World();
  await world.addServer(1, 50);
  await world.startFetcher();
  world.servers.get(1)?.offer(LAGGARD, 1);
  const image = (suffix: string) => world.files.images().get(`snapshot-000000000050${suffix}`) ?? [];
  for (let round = 0; image('.received').length < 40 * PIECE_BYTES; round += 1) {
    assert.ok(round < 100, 'nothing comes');
    for (const frame of world.frames.splice(0)) world.deliver(frame);
    await settle();
  }
  // A sync fails and the process dies. Only what is written from now on reaches the disk.
  world.frames.splice(0);
  const file = await toPromise<File>((done) => new MemoryFiles().create('any', done));
  const writes = t.mock.method(Object.getPrototypeOf(file) as File, 'write');
  await world.startFetcher();
  world.servers.get(1)?.offer(LAGGARD, 1);
  await world.run();
  assert.equal(world.installed.length, 1);
  const disk = Buffer.alloc(image('').length);
  for (const { arguments: given } of writes.mock.calls) disk.set(Buffer.concat(given[1]), given[0]);
  assert.ok(disk.equals(Uint8Array.from(image(''))), 'the whole snapshot is on the disk');
});

test('an offer of what is chosen here already is ignored', async () => {
  const world = new World();
  await world.addServer(1, 50);
  const fetcher = await world.startFetcher();
  world.core.step({ kind: 'installed', slot: 50, configurations: [] });
  fetcher.receiveOffer(1, { kind: 'snapshotOffer', slot: 50, bytes: 1_000 });
  await settle();
  assert.deepEqual(world.frames, []);
  assert.deepEqual([...world.files.images().keys()], []);
});
