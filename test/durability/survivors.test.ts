/**
 * Runs `paxosctl recover` on the disks of a simulated cluster that lost power while faults were being
 * injected.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planRecovery, type RecoveryPlan } from '../../node/ctl/offline/recovery-plan.ts';
import { ReplicaDirectory } from '../../node/ctl/offline/replica-directory.ts';
import { ReplicaState } from '../../node/ctl/offline/replica-state.ts';
import { salvage } from '../../node/ctl/offline/salvage.ts';
import { writeSeed } from '../../node/ctl/offline/seed.ts';
import { elementPlaces } from '../../node/src/kv/pages/collection-value.ts';
import type { KeyRecord } from '../../node/src/kv/heap/key-record.ts';
import type { Store } from '../../node/src/kv/store.ts';
import type { Entry } from '../../node/src/paxos/entry.ts';
import { MemoryFiles } from '../../node/src/storage/files/memory-files.ts';
import { snapshotName } from '../../node/src/storage/snapshot/file-name.ts';
import { valueOf } from '../../node/simulation/checkers/agreement-checker.ts';
import { Cluster } from '../../node/simulation/cluster/cluster.ts';
import { type Disk, drawDiskOptions } from '../../node/simulation/disk/disk.ts';
import { drawFaultOptions } from '../../node/simulation/faults/fault-options.ts';
import { Nemesis } from '../../node/simulation/faults/nemesis.ts';
import { History } from '../../node/simulation/clients/history.ts';
import { Network } from '../../node/simulation/network/network.ts';
import { drawNetworkOptions } from '../../node/simulation/network/network-options.ts';
import { Random } from '../../node/simulation/random.ts';
import { Time } from '../../node/simulation/runtime/time.ts';
import { Trace } from '../../node/simulation/trace.ts';
import { Client, drawWorkloadOptions } from '../../node/simulation/clients/workload.ts';

const SEEDS = 30;
const FAULTS_MS = 30_000;

interface Wreck {
  readonly cluster: Cluster;
  /** The contents of each disk, indexed by place. */
  readonly images: readonly ReadonlyMap<string, Uint8Array>[];
}

/** Runs a seed up to some moment, and cuts the power of all machines. */
function wreck(seed: number): Wreck {
  const random = new Random(seed);
  const shape = random.fork('shape');
  const time = new Time();
  const trace = new Trace(time);
  const replicas = shape.pick([3, 3, 5]);
  const network = new Network(time, random.fork('network'), replicas, drawNetworkOptions(shape), trace);
  const clusterRandom = random.fork('cluster');
  const disk = drawDiskOptions(shape);
  const cluster = new Cluster(replicas, replicas, time, clusterRandom, network, disk, trace);
  cluster.begin();
  while (!cluster.isFormed) time.runUntil(time.now + 10);
  const { machines } = cluster;
  // Surviving disks have lost no data here. The tests below choose at random what is lost.
  const drawn = drawFaultOptions(
    random.fork('fault options'),
    time.now + FAULTS_MS,
    replicas,
    cluster.options.lease,
  );
  const options = { ...drawn, wipesMax: 0 };
  const disks = machines.map((machine) => machine.disk);
  const clocks = machines.map((machine) => machine.clock);
  new Nemesis(random.fork('nemesis'), options, cluster, { time, network, disks, clocks, trace }).start();
  const load = drawWorkloadOptions(random.fork('workload'), time.now + FAULTS_MS, 300);
  const history = new History();
  for (let number = 1; number <= load.clients; number += 1) {
    new Client(
      number,
      random.fork(`client ${number}`),
      load,
      time,
      () => machines,
      history,
      new Map(),
    ).start();
  }
  time.runUntil(time.now + random.fork('end').integer(1_000, FAULTS_MS));
  for (const machine of machines) if (machine.isUp) cluster.crash(machine.place, 'power');
  const images = machines.map((machine) => imagesOf(machine.disk));
  return { cluster, images };
}

/** The files that a process would find if it started now. */
function imagesOf(disk: Disk): Map<string, Uint8Array> {
  return new Map([...disk.directory.names].map(([name, inode]) => [name, inode.read(0, inode.size)]));
}

/**
 * The value in the log if the slot is known to be chosen, or else the value that the plan selects. Undefined
 * if a snapshot covers the slot.
 */
async function valueAt(
  base: ReplicaDirectory,
  entries: readonly Entry[],
  slot: number,
): Promise<Uint8Array | undefined> {
  if (slot <= base.covered) return undefined;
  const entry = slot <= base.chosen ? (await base.read(slot, slot))[0] : entries[slot - base.chosen - 1];
  assert.ok(entry !== undefined, `slot ${slot} is in the plan`);
  return valueOf(entry);
}

test(`${SEEDS} wrecks: recovery invents nothing, a quorum keeps all, and the new replica has it`, async (t) => {
  let quorums = 0;
  let guessed = 0;
  let compared = 0;
  let digests = 0;
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const { cluster, images } = wreck(seed);
    const random = new Random(seed).fork('survivors');
    const places = [...images.keys()];
    const quorum = Math.floor(images.length / 2) + 1;
    const wanted = random.integer(1, places.length);
    const left = places.toSorted(() => random.next() - 0.5).slice(0, wanted);
    const survivors: ReplicaDirectory[] = [];
    for (const place of left) {
      survivors.push(await ReplicaDirectory.open(`place ${place}`, new MemoryFiles(images[place])));
    }
    const plan = planRecovery(survivors as [ReplicaDirectory, ...ReplicaDirectory[]]);
    guessed += plan.entries.length;
    // A quorum of survivors also holds every chosen value above the certain slots. Fewer survivors may not.
    const isQuorum = left.length >= quorum;
    if (isQuorum) {
      quorums += 1;
      assert.ok(plan.through >= cluster.chosen.last, `seed ${seed}: a chosen slot is lost`);
    }
    const known = Math.min(isQuorum ? plan.through : plan.certain, cluster.chosen.last);
    for (let slot = 1; slot <= known; slot += 1) {
      const value = await valueAt(plan.base, plan.entries, slot);
      if (value === undefined) continue;
      assert.deepEqual(
        Buffer.from(value),
        Buffer.from(cluster.chosen.value(slot) ?? []),
        `seed ${seed}, slot ${slot}`,
      );
      compared += 1;
    }
    digests += await checkSeed(cluster, plan);
  }
  t.diagnostic(
    `${quorums} with a quorum, ${guessed} slots on a guess, ${compared} values and ${digests} digests compared`,
  );
  assert.ok(quorums > 0 && quorums < SEEDS && guessed > 0 && compared > 300 && digests > 10);
});

/**
 * Writes the new replica's directory, and reads it as a replica would. Returns 1 if the certain data could be
 * compared with a digest, and 0 otherwise.
 */
async function checkSeed(
  cluster: Cluster,
  { base, entries, through, certain }: RecoveryPlan<ReplicaDirectory>,
): Promise<number> {
  const state = await ReplicaState.of(base, () => undefined, cluster.options);
  const before = state.active;
  assert.ok(before !== undefined);
  const seen = cluster.chosen.digest(certain);
  if (seen !== undefined) assert.equal(state.applier.store.state.digest.text, seen);
  const revisions = { certain: state.applier.store.state.revision, next: 10 ** 9 };
  for (const entry of entries) state.apply(entry);
  const files = new MemoryFiles();
  const [member] = before.configuration.members;
  assert.ok(member !== undefined);
  const configuration = { ...before.configuration, members: [{ ...member, id: 77, voter: true }] };
  await writeSeed(
    files,
    { replica: 77, cluster: 'ab'.repeat(16), configuration, round: 1_000, revisions },
    state.applier,
    () => undefined,
  );
  const made = await ReplicaDirectory.open('made', files);
  assert.deepEqual(
    [made.replica, made.chosen, made.covered, made.accepted.length],
    [77, through, through, 0],
  );
  assert.equal(made.highestBallot.round, 1_000);
  const again = new ReplicaState(cluster.options);
  await again.takeSnapshot(files, snapshotName(through));
  assert.equal(again.applier.store.state.digest.text, state.applier.store.state.digest.text);
  assert.equal(again.applier.applied, through);
  assert.equal(again.applier.store.state.revision, revisions.next);
  const records = new Map(
    [...state.applier.store.keyspace.recordsFrom('')].map((record) => [record.key, record]),
  );
  for (const copy of again.applier.store.keyspace.recordsFrom('')) {
    const { key, modifyRevision } = copy;
    const record = records.get(key);
    assert.ok(record !== undefined);
    assert.deepEqual(contentOf(again.applier.store, copy), contentOf(state.applier.store, record));
    const isCertain = record.modifyRevision <= revisions.certain;
    assert.equal(modifyRevision, isCertain ? record.modifyRevision : revisions.next);
  }
  assert.deepEqual(again.active, { from: through + 1, configuration });
  return seen === undefined ? 0 : 1;
}

/** The value, or the elements of a large collection, whose pages are at different locations in each store. */
function contentOf(store: Store, { value }: KeyRecord): unknown {
  const places = elementPlaces(value);
  return places === undefined
    ? value
    : places.roots.map((root) => [...store.keyspace.collections.sequence(root).from(0)]);
}

test('a directory that was half made is refused, wherever the making broke off', async () => {
  const { images } = wreck(1);
  const image = images.find((each) => each !== undefined);
  const base = await ReplicaDirectory.open('base', new MemoryFiles(image));
  const state = await ReplicaState.of(base, () => undefined);
  const configuration = state.active?.configuration;
  assert.ok(configuration !== undefined);
  const files = new MemoryFiles();
  await writeSeed(
    files,
    {
      replica: 7,
      cluster: 'ab'.repeat(16),
      configuration,
      round: 9,
      revisions: { certain: 0, next: 10 ** 9 },
    },
    state.applier,
    () => undefined,
  );
  const whole = files.images();
  const withoutSnapshot = new Map([...whole].filter(([name]) => name.startsWith('log-')));
  await assert.rejects(
    ReplicaDirectory.open('half', new MemoryFiles(withoutSnapshot)),
    /not all of them are in the log/,
  );
});

test('whatever bit of a survivor has changed, what is still called certain is what was chosen', async (t) => {
  let read = 0;
  let damaged = 0;
  for (let seed = 1; seed <= 4; seed += 1) {
    const { cluster, images } = wreck(seed);
    const random = new Random(seed).fork('bits');
    for (let round = 0; round < 40; round += 1) {
      const files = new Map([...random.pick(images)].map(([name, bytes]) => [name, Uint8Array.from(bytes)]));
      const written = [...files.values()].filter((bytes) => bytes.some((byte) => byte !== 0));
      if (written.length === 0) continue;
      const bytes = random.pick(written);
      const last = bytes.findLastIndex((byte) => byte !== 0);
      const offset = random.integer(0, last);
      bytes[offset] = (bytes[offset] ?? 0) ^ (1 << random.integer(0, 7));
      const { directory, damage } = await salvage('damaged', new MemoryFiles(files));
      if (damage.length > 0) damaged += 1;
      if (directory === undefined) continue;
      for (let slot = Math.max(1, directory.firstSlot); slot <= directory.chosen; slot += 1) {
        const value = await valueAt(directory, [], slot);
        const expected = cluster.chosen.value(slot);
        if (value === undefined || expected === undefined) continue;
        assert.deepEqual(Buffer.from(value), Buffer.from(expected), `seed ${seed}, slot ${slot}`);
        read += 1;
      }
    }
  }
  t.diagnostic(`${damaged} damaged, ${read} values compared`);
  assert.ok(damaged > 20 && read > 100);
});
