/** When snapshots are taken: three replicas that apply the same log. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { queued } from '../../kv/testing/commands.arbitrary.ts';
import { NOTHING_COLD } from '../../kv/heap/cold/cold-tier.ts';
import { Store } from '../../kv/store.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import { VERSION } from '../../paxos/cluster-version.ts';
import { Paxos } from '../../paxos/paxos.ts';
import { configuration } from '../../paxos/testing/members.ts';
import { TIMING } from '../../paxos/timing.ts';
import { toPromise } from '../to-promise.ts';
import { MemoryFiles } from '../files/memory-files.ts';
import { THOROUGH_ONLY } from '../../../lib/testing/thorough.ts';
import { Snapshots } from './snapshots.ts';
import { Applier } from '../../replica/apply/applier.ts';
import { Outbox } from '../../replica/peers/outbox.ts';
import { type LogGrowth, SnapshotTaker } from './taker.ts';

const MEMBERS: readonly ReplicaId[] = [1, 2, 3];
const EVERY_BYTES = 10_000;
const STEP_BYTES = 100;
const WORK_PER_MS = 300;
const SECOND_OF_WORK = 1_000 * WORK_PER_MS;

interface Member {
  readonly self: ReplicaId;
  readonly applier: Applier;
  readonly core: Paxos;
  readonly taker: SnapshotTaker;
  readonly emptyStore: Store;
}

const observe = (): void => undefined;
const lost = (): boolean => false;

class Cluster {
  readonly members: Member[] = [];
  /** How far the log had grown at each snapshot. */
  readonly taken = new Map<ReplicaId, number[]>();
  readonly log = {
    full: false,
    heldBackBytes: 0,
    spareBytes: 0,
    holdBack: (bytes: number): void => void (this.log.heldBackBytes = bytes),
  };
  readonly memory = { dataBytes: 2 ** 30, copiesBytes: 2 ** 27 };
  readonly memoryPressure = { isHigh: false };
  throttle = (resume: () => void): void => resume();
  nowMs = 0;
  #grownBytes = 0;

  static async start(replayed = { bytes: 0, work: 0 }): Promise<Cluster> {
    const cluster = new Cluster();
    for (const self of MEMBERS) cluster.members.push(await cluster.#member(self, replayed));
    return cluster;
  }

  async #member(self: ReplicaId, replayed: LogGrowth): Promise<Member> {
    const applier = new Applier(self, () => undefined);
    const parts = {
      self,
      log: this.log,
      snapshots: await toPromise<Snapshots>((done) => Snapshots.open(new MemoryFiles(), done)),
      applier,
      core: new Paxos(
        { self, timing: TIMING, lease: false, random: () => 0.5 },
        {
          promised: { round: 1, replica: 1 },
          chosen: 0,
          entries: [],
          configurations: [{ from: 1, configuration: configuration(MEMBERS) }],
        },
      ),
      outbox: new Outbox({ send: lost, sendBulk: lost }, observe),
      clock: { nowMs: () => this.nowMs },
      observe,
      throttle: (resume: () => void) => this.throttle(resume),
      defer: setImmediate,
      memory: this.memory,
      memoryPressure: this.memoryPressure,
      cluster: () => '00112233445566778899aabbccddeeff',
      failed: (what: string, error: Error) => assert.fail(`${what}: ${error.message}`),
    };
    this.taken.set(self, []);
    const taker = new SnapshotTaker(
      parts,
      { everyBytes: EVERY_BYTES, postponedBytesMax: 4 * EVERY_BYTES },
      replayed,
      () => {
        this.taken.get(self)?.push(this.#grownBytes);
      },
    );
    // A new store for each step would take most of the time of these tests.
    return { self, applier, core: parts.core, taker, emptyStore: new Store() };
  }

  /** Grows the log equally on all replicas. If `isKept` is true, the data grows too. */
  async grow(bytes: number, isKept = false, stepWork = 0): Promise<void> {
    for (const end = this.#grownBytes + bytes; this.#grownBytes < end;) {
      this.#grownBytes += STEP_BYTES;
      this.nowMs += stepWork / WORK_PER_MS;
      const state = {
        applied: this.#grownBytes,
        epoch: { round: 1, replica: 1 },
        batchNumber: 1,
        stampMs: 1,
      };
      for (const { applier, taker, emptyStore } of this.members) {
        applier.takeOver(state, isKept ? storeOf(this.#grownBytes) : emptyStore);
        taker.noteApplied(STEP_BYTES, stepWork);
        taker.takeIfDue(this.nowMs);
      }
      await settle();
    }
  }

  /** Lets time pass while the log does not grow. */
  async idle(durationMs: number): Promise<void> {
    for (let step = 0; step < 20; step += 1) {
      this.nowMs += durationMs / 20;
      for (const { taker } of this.members) taker.takeIfDue(this.nowMs);
      do await settle();
      while (this.members.some(({ taker }) => taker.history.runningMs !== undefined));
    }
  }

  /** Returns the smallest distance in the log between the snapshots of two replicas, after `bytes`. */
  nearest(bytes: number): number {
    const all = [...this.taken.values()]
      .flat()
      .filter((at) => at > bytes)
      .toSorted((a, b) => a - b);
    return Math.min(...all.slice(1).map((at, index) => at - (all[index] ?? 0)));
  }
}

/** Holds about this many bytes of data. */
function storeOf(bytes: number): Store {
  const store = new Store();
  const { code, args } = queued(['SET', 'a', 'x'.repeat(bytes)]);
  store.executor.execute(code, args, { nowMs: 1, random: 0.5 });
  return store;
}

/** Lets pending I/O callbacks run. */
async function settle(): Promise<void> {
  for (let turn = 0; turn < 10; turn += 1) await new Promise(setImmediate);
}

test('replicas take their snapshots one after the other, each as often as the log has grown enough', async () => {
  const cluster = await Cluster.start();
  await cluster.grow(6 * EVERY_BYTES);
  for (const taken of cluster.taken.values()) assert.ok(taken.length >= 5 && taken.length <= 6);
  assert.ok(cluster.nearest(0) >= EVERY_BYTES / 4);
});

test('the repair of a segment does not wait for an entry that the peers cannot choose without a snapshot', async (t) => {
  const cluster = await Cluster.start();
  const { self, core, taker } = cluster.members[0] as Member;
  await cluster.grow(STEP_BYTES);
  let chosen = STEP_BYTES;
  t.mock.getter(core, 'chosen', () => chosen);
  taker.require(chosen + 1);
  for (let turn = 0; turn < 3; turn += 1) {
    taker.takeIfDue(0);
    await settle();
  }
  assert.deepEqual(cluster.taken.get(self), [STEP_BYTES]);
  chosen = Infinity;
  await cluster.grow(3 * STEP_BYTES);
  assert.deepEqual(cluster.taken.get(self), [STEP_BYTES, 2 * STEP_BYTES]);
});

test('entries that are short but slow make a snapshot due every 10 s, one replica after the other', async () => {
  const cluster = await Cluster.start();
  await cluster.grow(90 * STEP_BYTES, false, SECOND_OF_WORK / 2);
  for (const taken of cluster.taken.values()) assert.ok(taken.length >= 4 && taken.length <= 5);
  assert.ok(cluster.nearest(0) >= 5 * STEP_BYTES);
});

test('a replica that falls idle after a burst takes one snapshot of all of it, unless the replay is short', async () => {
  const cluster = await Cluster.start();
  await cluster.grow(STEP_BYTES, false, SECOND_OF_WORK / 10);
  await cluster.idle(3_600_000);
  assert.deepEqual([...cluster.taken.values()].flat(), []);
  await cluster.grow(4 * STEP_BYTES, false, SECOND_OF_WORK);
  await cluster.idle(60_000);
  for (const taken of cluster.taken.values()) assert.deepEqual(taken, [5 * STEP_BYTES]);
});

test('the work that a start has replayed counts towards the next snapshot', async () => {
  const cluster = await Cluster.start({ bytes: STEP_BYTES, work: SECOND_OF_WORK });
  await cluster.grow(STEP_BYTES);
  await cluster.idle(60_000);
  for (const taken of cluster.taken.values()) assert.deepEqual(taken, [STEP_BYTES]);
});

test('a gigabyte is saved only for a long replay and after a long rest, unless its values are cold', async (t) => {
  const cluster = await Cluster.start();
  const { applier, core, taker, emptyStore } = cluster.members[0] as Member;
  await cluster.grow(STEP_BYTES);
  t.mock.getter(emptyStore.quota, 'usedBytes', () => 1e9);
  const takes = async (workSeconds: number, seconds: number): Promise<boolean> => {
    const { taken } = taker.history;
    applier.takeOver({ ...applier.state, applied: applier.applied + 1 }, emptyStore);
    taker.noteApplied(1, workSeconds * SECOND_OF_WORK);
    await cluster.idle(seconds * 1_000);
    return taker.history.taken > taken;
  };
  assert.deepEqual([await takes(20, 3_600), await takes(10, 280)], [false, true]);
  assert.deepEqual([await takes(200, 200), await takes(0, 60)], [false, true]);
  t.mock.getter(core.configurations, 'version', () => VERSION);
  const figures = { ...NOTHING_COLD, liveBytes: 1e9 };
  Object.defineProperty(emptyStore, 'mover', { value: { tier: { figures } } });
  assert.deepEqual([await takes(0.5, 60), await takes(0.5, 12)], [false, true]);
});

test('a last snapshot is taken only if it is quick, and quicker than the replay', async (t) => {
  for (const [dataBytes, workSeconds, isTaken] of [
    [1e3, 0.1, false],
    [1e3, 0.2, true],
    [1e8, 1, false],
    [1e8, 2, true],
    [1e9, 100, false],
  ] as const) {
    const cluster = await Cluster.start();
    const { self, taker, emptyStore } = cluster.members[0] as Member;
    await cluster.grow(STEP_BYTES);
    t.mock.getter(emptyStore.quota, 'usedBytes', () => dataBytes);
    cluster.throttle = (): void => assert.fail('the last snapshot was throttled');
    taker.noteApplied(1, workSeconds * SECOND_OF_WORK);
    const prepared = new Promise<void>((resolve) => taker.prepareRestart(resolve));
    await cluster.idle(0);
    await prepared;
    assert.deepEqual(cluster.taken.get(self), isTaken ? [STEP_BYTES] : []);
  }
});

test('the pieces of an upload make a snapshot due only when the upload has finished', async () => {
  const cluster = await Cluster.start();
  const uploads = cluster.members.map(({ emptyStore }) => emptyStore.state.uploads);
  const bytes = 2 * EVERY_BYTES;
  for (const each of uploads) {
    each.begin('1-1-1', bytes, bytes, { bytes, bytesFor: () => bytes }, 0);
    each.append('1-1-1', 0, 'v'.repeat(bytes));
  }
  await cluster.grow(bytes);
  assert.deepEqual([...cluster.taken.values()].flat(), []);
  for (const each of uploads) each.drop('1-1-1');
  await cluster.grow(5 * STEP_BYTES);
  for (const taken of cluster.taken.values()) assert.ok(taken.length > 0);
});

test('an unfinished upload does not postpone a snapshot that slow entries have made due', async () => {
  const cluster = await Cluster.start();
  const bytes = 2 * EVERY_BYTES;
  for (const { emptyStore } of cluster.members) {
    emptyStore.state.uploads.begin('1-1-1', 2 * bytes, bytes, { bytes, bytesFor: () => bytes }, 0);
    emptyStore.state.uploads.append('1-1-1', 0, 'v'.repeat(bytes));
  }
  await cluster.grow(90 * STEP_BYTES, false, SECOND_OF_WORK / 2);
  for (const taken of cluster.taken.values()) assert.ok(taken.length >= 4 && taken.length <= 5);
});

test('replicas part again when snapshots were asked for everywhere at once', async () => {
  const cluster = await Cluster.start();
  await cluster.grow(2.5 * EVERY_BYTES);
  const asked = cluster.members.map(
    async ({ taker }) => await toPromise<number>((done) => taker.request(done)),
  );
  await cluster.grow(STEP_BYTES);
  await cluster.grow(STEP_BYTES);
  assert.deepEqual(
    await Promise.all(asked),
    Array.from(MEMBERS, () => 2.5 * EVERY_BYTES + STEP_BYTES),
  );
  await cluster.grow(4 * EVERY_BYTES);
  assert.ok(cluster.nearest(2.5 * EVERY_BYTES + STEP_BYTES) >= EVERY_BYTES / 4);
});

test(
  'while all that is written is kept, there is a snapshot whenever the data has doubled',
  THOROUGH_ONLY,
  async () => {
    const cluster = await Cluster.start();
    await cluster.grow(20 * EVERY_BYTES, true);
    for (const taken of cluster.taken.values()) {
      assert.ok((taken.at(-1) ?? 0) >= 10 * EVERY_BYTES - STEP_BYTES, `the last one was at ${taken.at(-1)}`);
    }
  },
);

test('no replica lets the log grow by more than is due before a snapshot', async () => {
  const cluster = await Cluster.start();
  await cluster.grow(10 * EVERY_BYTES);
  for (const taken of cluster.taken.values()) {
    const ways = taken.map((at, index) => at - (taken[index - 1] ?? 0));
    assert.ok(Math.max(...ways) <= EVERY_BYTES + STEP_BYTES);
  }
});

test('a snapshot is throttled while the log grows little, and no longer when the log outruns it', async () => {
  const cluster = await Cluster.start();
  const [{ self, applier, taker }] = cluster.members as [Member];
  const store = new Store();
  const valueBytes = 100_000;
  const values = 40;
  for (let index = 0; index < values; index += 1) {
    const { code, args } = queued(['SET', `key:${index}`, 'x'.repeat(valueBytes)]);
    store.executor.execute(code, args, { nowMs: 1, random: 0.5 });
  }
  applier.takeOver({ applied: 1, epoch: { round: 1, replica: 1 }, batchNumber: 1, stampMs: 1 }, store);
  const throttled: (() => void)[] = [];
  cluster.throttle = (resume) => void throttled.push(resume);
  taker.noteApplied(EVERY_BYTES + 1);
  taker.takeIfDue(0);
  await settle();
  throttled.pop()?.();
  await settle();
  assert.deepEqual([throttled.length, cluster.taken.get(self)], [1, []]);
  taker.noteApplied((values * valueBytes) / 2 + 3 * EVERY_BYTES);
  throttled.pop()?.();
  await settle();
  assert.deepEqual([throttled.length, cluster.taken.get(self)?.length], [0, 1]);
});

test('without space for the log a snapshot is taken at once, and room for the next one is held back', async () => {
  const cluster = await Cluster.start();
  await cluster.grow(STEP_BYTES);
  assert.ok(cluster.log.heldBackBytes > 0);
  assert.deepEqual([...cluster.taken.values()].flat(), []);
  cluster.log.full = true;
  await cluster.grow(3 * STEP_BYTES);
  // It happens only once, because the next attempt is delayed.
  assert.deepEqual(
    [...cluster.taken.values()],
    Array.from(MEMBERS, () => [2 * STEP_BYTES]),
  );
});

for (const [when, tighten] of [
  ['the real memory is short', (cluster: Cluster) => (cluster.memoryPressure.isHigh = true)],
  ['the data has reached its share', (cluster: Cluster) => (cluster.memory.dataBytes = 1)],
] as const) {
  test(`writes wait for a snapshot whose copies outrun it, if ${when}`, async () => {
    const cluster = await Cluster.start();
    cluster.memory.copiesBytes = 1_000_000;
    const [{ applier, taker }] = cluster.members as [Member];
    const store = new Store();
    const overwrite = (): void => {
      for (let index = 0; index < 100; index += 1) {
        const { code, args } = queued(['SET', `key:${index}`, 'x'.repeat(50_000)]);
        store.executor.execute(code, args, { nowMs: 1, random: 0.5 });
        if (taker.isOutrun) return;
      }
    };
    overwrite();
    applier.takeOver({ applied: 1, epoch: { round: 1, replica: 1 }, batchNumber: 1, stampMs: 1 }, store);
    const taken = toPromise<number>((done) => taker.request(done));
    const bytesBefore = store.reclaimer.takenBytes;
    taker.takeIfDue(0);
    tighten(cluster);
    overwrite();
    assert.ok(taker.isOutrun);
    assert.ok(store.reclaimer.takenBytes < 1.1 * bytesBefore + 1_000_000);

    cluster.throttle = () => assert.fail('the snapshot is throttled');
    await settle();
    taker.takeIfDue(0);
    assert.equal(await taken, 1);
    assert.ok(!taker.isOutrun);
  });
}

test('applying waits for a snapshot after one command has taken the store far beyond its share', async () => {
  const cluster = await Cluster.start();
  Object.assign(cluster.memory, { dataBytes: 1, copiesBytes: 1_000_000 });
  const [{ applier, taker }] = cluster.members as [Member];
  const store = new Store();
  const overwrite = (value: string): void => {
    const { code, args } = queued([
      'MSET',
      ...Array.from({ length: 100 }, (_, key) => [String(key), value]).flat(),
    ]);
    store.executor.execute(code, args, { nowMs: 1, random: 0.5 });
  };
  overwrite('x'.repeat(50_000));
  applier.takeOver({ applied: 1, epoch: { round: 1, replica: 1 }, batchNumber: 1, stampMs: 1 }, store);
  taker.request(() => undefined);
  taker.takeIfDue(0);
  overwrite('y'.repeat(50_000));
  assert.ok(taker.isOutrun);
});

test('the peak of the data stays until a snapshot no longer holds the deleted data', async () => {
  const cluster = await Cluster.start();
  const { taker } = cluster.members[0] ?? assert.fail();
  await cluster.grow(2_000, true);
  await cluster.grow(STEP_BYTES);
  assert.ok((taker.history.peakDataBytes ?? 0) >= 2_000);
  const taken = toPromise<number>((done) => taker.request(done));
  await cluster.grow(2 * STEP_BYTES);
  await taken;
  assert.equal(taker.history.peakDataBytes, 0);
});

test('overwrites postpone a snapshot, within limits on size, work, time, new data and disk space', async () => {
  const cluster = await Cluster.start();
  const { applier, taker } = cluster.members[0] as Member;
  let store = storeOf(0.75 * EVERY_BYTES);
  const takes = async (intervals: number, nowMs = 0, work = 0): Promise<boolean> => {
    const { taken } = taker.history;
    applier.takeOver({ ...applier.state, applied: applier.applied + 1 }, store);
    taker.noteApplied(intervals * EVERY_BYTES, work);
    cluster.nowMs = nowMs;
    taker.takeIfDue(nowMs);
    while (taker.history.runningMs !== undefined) await settle();
    return taker.history.taken > taken;
  };
  assert.deepEqual([await takes(2), await takes(2)], [true, true]);
  cluster.log.spareBytes = 100 * EVERY_BYTES;
  assert.deepEqual([await takes(3), await takes(2)], [false, true]);
  assert.deepEqual([await takes(2, 11_000), await takes(0, 11_000, 11 * SECOND_OF_WORK)], [false, true]);
  assert.deepEqual([await takes(2, 70_000), await takes(0, 72_000)], [false, true]);
  store = storeOf(2 * EVERY_BYTES);
  assert.equal(await takes(2, 72_000), true);
});
