import assert from 'node:assert/strict';
import { test } from 'node:test';
import { restoredShardsText } from '../../../../node/lib/sharding/restored-shards.ts';
import {
  answering,
  healthy,
  kindsOf,
  notBootstrapped,
  volumeExample,
  withPods,
} from '../../../testing/observed-example.ts';
import { conditionAfter, statusAfter } from '../../../testing/reconciled-status.ts';
import { decide } from '../decide.ts';
import type { Observed, ShardResource } from '../observed.ts';
import { RETRY_MS_MIN, TARGET_START_MS_MAX } from './splits.ts';
import { ShardWorld, TIME } from './testing/shard-world.ts';

const STAGES = ['created', 'seeded', 'given', 'taken', 'dropped'] as const;
const HALVES = ['0-8191', '8192-16383'];
const OUTDATED = withPods(healthy(), { 2: { revision: 'old' } });
const VOTER_DOWN = answering(withPods(healthy(), { 2: { ready: false, running: false } }), { 2: undefined });

const slotsOf = ({ status }: ShardWorld): string[] | undefined =>
  status.shards?.members.map(({ slots }) => slots);

function conditionText({ status }: ShardWorld, type: string): string {
  const found = status.conditions.find((each) => each.type === type);
  return `${found?.status} ${found?.reason}: ${found?.message}`;
}

function splitUntil(stage: (typeof STAGES)[number]): ShardWorld {
  const world = new ShardWorld(2);
  for (const step of ['enable', 'split', 'createShard']) assert.deepEqual(world.reconcile(), [step]);
  for (let steps = STAGES.indexOf(stage); steps > 0; steps -= 1) world.advance();
  return world;
}

test('a new cluster splits until it has all shards, stops its replicators, and then changes nothing', () => {
  const world = new ShardWorld(4).settle();
  assert.deepEqual(slotsOf(world), ['0-4095', '8192-12287', '4096-8191', '12288-16383']);
  assert.equal(world.events.filter((reason) => reason === 'SplitCompleted').length, 3);
  world.desired = 16;
  const { status } = world.settle();
  assert.equal(status.shards?.text, '16/16');
  assert.equal(status.shards?.members[2]?.splitAt, TIME);
  assert.ok([...world.resources.values()].every(({ split }) => split === undefined));
  world.nowMs += 3_600_000;
  assert.deepEqual(world.reconcile(), []);
  assert.deepEqual(world.status.shards, status.shards);
});

test('removing the only shard from the spec leaves no trace', () => {
  const world = new ShardWorld(1).settle();
  world.desired = 0;
  assert.deepEqual([world.reconcile(), world.reconcile()], [['disable'], []]);
  assert.equal(world.status.shards, undefined);
  assert.ok(world.status.conditions.every(({ type }) => type !== 'ShardsReady'));
});

test('a paused or hibernated cluster takes no step', () => {
  for (const change of [{ paused: true }, { hibernated: true }])
    assert.deepEqual(new ShardWorld(2).reconcile({ spec: { ...healthy().spec, ...change } }), []);
});

for (const stage of STAGES) {
  test(`a cluster that is created again continues a split whose target was ${stage}`, () => {
    const world = splitUntil(stage);
    world.resources.delete(1);
    world.status = healthy().status;
    assert.deepEqual(slotsOf(world.settle()), HALVES);
    assert.equal(world.group(0).state.handover?.number, 1);
  });

  test(`a recovered source that has forgotten a ${stage} target keeps it only if it has taken over`, () => {
    const world = new ShardWorld(2);
    world.reconcile();
    const forgetful = world.copyOf(0, 'recovered');
    world.reconcile();
    world.reconcile();
    for (let steps = STAGES.indexOf(stage); steps > 0; steps -= 1) world.advance();
    const target = world.groups.get(1);
    world.groups.set(0, forgetful);
    assert.deepEqual(slotsOf(world.settle()), HALVES);
    assert.equal(world.group(1) === target, stage === 'taken' || stage === 'dropped');
    assert.equal(world.group(0).state.ownership?.slots.last, 8_191);
  });

  test(`a restore to the time at which a target was ${stage} gives each hash slot one owner`, () => {
    const original = splitUntil(stage);
    const count = stage === 'taken' || stage === 'dropped' ? 2 : 1;
    const time = '2026-11-21T16:53:00.000Z';
    const world = new ShardWorld(count);
    world.groups.set(0, original.copyOf(0, 'restored'));
    world.status = {
      ...world.status,
      restore: { phase: 'Completed', message: restoredShardsText({ count, time }) },
    };
    world.reconcile();
    assert.deepEqual(world.resources.get(1), count === 2 ? { shard: 1, restoreTime: time } : undefined);
    if (count === 2) {
      assert.deepEqual(world.reconcile(), [], 'the join waits for all shards');
      world.groups.set(1, original.copyOf(1, 'restored'));
    }
    assert.deepEqual(slotsOf(world.settle()), count === 2 ? HALVES : ['0-16383']);
    assert.equal(world.group(0).state.ownership?.slots.last, 16_384 / count - 1);
  });
}

test('a failing target is discarded only after the abort is seen, and the next attempt has a new one', () => {
  const world = splitUntil('seeded');
  const first = world.group(1);
  world.nowMs += TARGET_START_MS_MAX;
  assert.deepEqual(world.reconcile(), [], 'a slow split goes on');
  world.changes.set(1, { replicatorTrouble: 'no replicator runs' });
  assert.deepEqual(world.reconcile(), ['abort']);
  world.changes.set(0, { replication: undefined });
  assert.deepEqual(world.reconcile(), []);
  world.changes.clear();
  assert.deepEqual(world.reconcile(), ['discardShard']);
  assert.match(world.status.shards?.lastFailure ?? '', /did not run after 15 minutes/);
  assert.notEqual(world.settle().group(1), first);
  assert.equal(world.status.shards?.lastFailure, undefined);
  assert.deepEqual(world.events, ['SplitStarted', 'SplitAborted', 'SplitStarted', 'SplitCompleted']);
});

test('attempts do not follow each other at once', () => {
  const world = splitUntil('created');
  world.log(0, { step: 'abort', number: 1, reason: 'the disk is full' });
  assert.deepEqual([world.reconcile(), world.reconcile()], [['discardShard'], []]);
  assert.match(conditionText(world, 'Ready'), /^False Splitting.*the disk is full/);
  world.nowMs += RETRY_MS_MIN;
  assert.deepEqual(world.reconcile(), ['split']);
});

test('no timeout ends a split whose hash slots are given', () => {
  const world = splitUntil('given');
  world.changes.set(1, { replication: undefined, replicatorTrouble: 'no replicator runs' });
  world.nowMs += 100 * TARGET_START_MS_MAX;
  assert.deepEqual(world.reconcile(), []);
  assert.partialDeepStrictEqual(world.status.shards?.split, {
    phase: 'HandingOver',
    message: 'no replicator runs',
  });
});

test('no split begins with foreign volumes, a taken name or a wrong certificate', () => {
  for (const [change, expected] of [
    [{ volumes: [volumeExample(0)] }, /^False ShardsBlocked.*data of an earlier shard/],
    [{ fault: 'the name is taken' }, /^False ShardsBlocked: the name is taken/],
    [{ certificateFault: 'a name is missing' }, /^False ShardCertificateUnusable/],
  ] as const) {
    const world = new ShardWorld(2);
    world.changes.set(1, change);
    assert.deepEqual([world.reconcile(), world.reconcile()], [['enable'], []]);
    assert.match(conditionText(world, 'Ready'), expected);
  }
});

test('a number of shards that the data cannot reach stalls the cluster', () => {
  const world = new ShardWorld(4).settle();
  for (const desired of [0, 2, 6]) {
    world.desired = desired;
    assert.deepEqual(world.reconcile(), []);
    assert.match(conditionText(world, 'Stalled'), /^True ShardsBlocked.*one of 4, 8, 12, 16/);
  }
});

test('a deleted shard returns without a seed, even while shard 0 is down, and never starts empty', () => {
  const world = new ShardWorld(2).settle();
  world.resources.delete(1);
  world.changes.set(0, { replication: undefined });
  world.reconcile();
  assert.deepEqual(world.resources.get(1), { shard: 1 });
  const empty = notBootstrapped(3, { spec: { ...healthy().spec, isShard: true } });
  assert.deepEqual(decide(empty).actions, []);
  assert.equal(conditionAfter(empty, 'Stalled').reason, 'ShardDataLost');
});

test('shard 0 does not start empty while the volumes of another shard have data', () => {
  const all = [[], [volumeExample(0)]].map((volumes, shard) => ({
    shard,
    name: shard === 0 ? 'demo' : 'demo-s1',
    endpoints: [],
    volumes,
    isLeaving: false,
  }));
  const empty = notBootstrapped(3, { shards: { desired: 2, all, time: TIME } });
  assert.deepEqual(decide(empty).actions, []);
  assert.match(conditionAfter(empty, 'Stalled').message, /demo-s1 still has data/);
});

test('a restored shard 0 is not joined with the retained volumes of another shard', () => {
  const original = splitUntil('dropped');
  const world = new ShardWorld(2);
  world.groups.set(0, original.copyOf(0, 'restored')).set(1, original.group(1));
  const message = restoredShardsText({ count: 2, time: '2026-11-21T16:53:00.000Z' });
  world.status = { ...world.status, restore: { phase: 'Completed', message } };
  assert.deepEqual(world.reconcile(), []);
  assert.match(conditionText(world, 'Stalled'), /^True ShardsBlocked.*demo-s1 hold data from another time/);
});

test('the status names a sick shard, which also holds up the next split', () => {
  const world = new ShardWorld(4).settle();
  world.statuses.set(2, statusAfter(VOTER_DOWN));
  world.desired = 8;
  assert.deepEqual(world.reconcile(), []);
  assert.equal(world.status.shards?.text, '3/8 (demo-s2)');
  assert.match(
    conditionText(world, 'Ready'),
    /^False ShardNotReady: demo-s2, which has the hash slots 4096-8191/,
  );
});

test('shards restart in turns, and a shard that does not recover keeps its turn', () => {
  const world = new ShardWorld(3).settle();
  world.statuses.set(2, statusAfter(OUTDATED));
  const turns = [OUTDATED, VOTER_DOWN, healthy()].map((first) => {
    world.statuses.set(1, statusAfter(first));
    world.reconcile();
    return world.status.shards?.updating;
  });
  assert.deepEqual(turns, [1, 1, 2]);
  assert.deepEqual(kindsOf(decide(OUTDATED).actions), ['deletePod']);
  assert.deepEqual(decide({ ...OUTDATED, awaitsTurn: true }).actions, []);
});

test('a shard whose image is held passes its turn on, because the others may have to restart first', () => {
  const world = new ShardWorld(3).settle();
  const upgradeHold = { cause: 'version', version: 6, image: 'node:old', wantedImage: 'node:new' } as const;
  world.statuses.set(2, statusAfter(OUTDATED));
  const turns = [OUTDATED, healthy()].map((first) => {
    world.statuses.set(1, statusAfter({ ...first, upgradeHold }));
    world.reconcile();
    return world.status.shards?.updating;
  });
  assert.deepEqual(turns, [1, 2]);
});

test('the unfinished upgrade of a shard shows as such, and is no problem of that shard', () => {
  const world = new ShardWorld(2).settle();
  const report = { clusterVersion: 7 };
  world.statuses.set(1, statusAfter(answering(healthy(), { 0: report, 1: report, 2: report })));
  world.reconcile();
  assert.equal(world.status.summary?.reason, 'ShardUpgradeUnfinished');
  assert.equal(world.status.shards?.text, '2/2');
});

test('no shard gets a turn during a split', () => {
  const world = splitUntil('seeded');
  world.reconcile({ pods: OUTDATED.pods });
  assert.equal(world.status.shards?.updating, undefined);
});

test('the figures of a busy shard change the status only once a minute', () => {
  const world = new ShardWorld(1).settle();
  const counts = [1, 2, 3, 4].map((keys) => {
    world.nowMs += 30_000;
    world.changes.set(0, { figures: { keys, dataBytes: keys, revision: keys } });
    world.reconcile();
    return world.status.shards?.members[0]?.keys;
  });
  assert.equal(new Set(counts.filter((keys) => keys !== undefined)).size, 2);
});

test('the status keeps the number of restored shards even after many warnings', () => {
  const sentence = restoredShardsText({ count: 4, time: '2026-11-21T16:53:00.000Z' });
  const result = `${'A file is damaged. '.repeat(100)}${sentence}`;
  const restorePod = {
    name: 'demo-restore',
    uid: 'u',
    deleting: false,
    obsolete: false,
    result,
    trouble: undefined,
  };
  const spec = { ...healthy().spec, restores: true };
  const { restore } = statusAfter(
    notBootstrapped(3, { spec, restorePod, pods: [], volumes: [], reports: new Map() }),
  );
  assert.ok(restore?.message.endsWith(sentence), restore?.message);
});

for (const stage of STAGES)
  test(`a mistaken number of shards is lowered as far as the data allows, with a ${stage} target`, () => {
    const world = splitUntil(stage);
    world.desired = 16;
    world.reconcile();
    world.desired = stage === 'created' || stage === 'seeded' ? 1 : 2;
    assert.equal(world.status.shards?.minimum, world.desired);
    assert.equal(world.settle().resources.size, world.desired);
    assert.equal(world.status.shards?.lastFailure, undefined);
  });

test('the time that seeding took does not count against the replicators', () => {
  const world = splitUntil('seeded');
  world.nowMs += 2 * TARGET_START_MS_MAX;
  world.statuses.set(1, statusAfter(healthy(3, { nowMs: world.nowMs })));
  world.changes.set(1, { replicatorTrouble: 'no node has room yet' });
  assert.deepEqual(world.reconcile(), []);
  world.nowMs += TARGET_START_MS_MAX;
  assert.deepEqual(world.reconcile(), ['abort']);
});

test('an election in shard 0 during a restore creates no shard without its archive', () => {
  const world = new ShardWorld(3);
  world.groups.set(0, new ShardWorld(3).settle().copyOf(0, 'restored'));
  const message = restoredShardsText({ count: 3, time: TIME });
  world.status = { ...world.status, restore: { phase: 'Completed', message } };
  assert.deepEqual(world.reconcile(), ['createShard']);
  assert.match(conditionText(world, 'Available'), /^False ShardUnavailable: demo: it has not joined/);
  world.changes.set(0, { replication: undefined });
  assert.deepEqual(world.reconcile(), []);
  world.changes.clear();
  world.reconcile();
  assert.deepEqual(world.resources.get(2), { shard: 2, restoreTime: TIME });
});

test('the cluster is available only while all shards with hash slots are', () => {
  const stopped = { ready: false, running: false };
  const down = answering(withPods(healthy(), { 1: stopped, 2: stopped }), { 1: undefined, 2: undefined });
  const conditions = statusAfter(down).conditions.map((each) =>
    each.type === 'Available' ? { ...each, status: 'False' as const } : each,
  );
  for (const stage of ['seeded', 'given', 'dropped'] as const) {
    const world = splitUntil(stage);
    world.statuses.set(1, { ...statusAfter(down), conditions });
    world.reconcile();
    assert.match(
      conditionText(world, 'Available'),
      stage === 'seeded' ? /^True/ : /^False ShardUnavailable: demo-s1: /,
    );
    const { status } = world;
    world.nowMs += 5_000;
    world.reconcile();
    assert.deepEqual(world.status, status, 'a lasting outage causes no further writes');
    world.statuses.clear();
    assert.match(conditionText(world.settle(), 'Available'), /^True Serving/);
  }
});

test('the status names a hot shard until its writes stop', () => {
  const world = new ShardWorld(2).settle();
  const texts = [0, 600_000, 600_000].map((revision) => {
    world.nowMs += 60_000;
    for (const shard of [0, 1])
      world.changes.set(shard, { figures: { keys: 1, dataBytes: 1, revision: shard * revision } });
    world.reconcile();
    return world.status.shards?.text;
  });
  assert.deepEqual(texts, ['2/2', '2/2 (demo-s1 is hot)', '2/2']);
});

test('the cluster is degraded while any shard is, which does not stall it', () => {
  const world = new ShardWorld(2).settle();
  world.statuses.set(1, statusAfter(VOTER_DOWN));
  world.reconcile();
  assert.match(conditionText(world, 'Degraded'), /^True ShardDegraded: demo-s1: voters that are/);
  assert.match(conditionText(world, 'Stalled'), /^False/);
  const { status } = world;
  assert.equal(status.summary?.reason, 'ShardNotReady');
  world.nowMs += 5_000;
  world.reconcile();
  assert.deepEqual(world.status, status, 'a lasting fault causes no further writes');
  world.reconcile({ pods: VOTER_DOWN.pods, reports: VOTER_DOWN.reports });
  assert.match(conditionText(world, 'Degraded'), /^True VoterMissing/);
  world.statuses.clear();
  assert.match(conditionText(world.settle(), 'Degraded'), /^False AllVotersThere/);
});

test('the cluster is degraded if a shard is deleted, or a person must unblock the shards', () => {
  const world = new ShardWorld(2).settle();
  world.resources.delete(1);
  world.reconcile();
  assert.match(conditionText(world, 'Degraded'), /^True ShardDegraded: demo-s1: .* does not exist/);
  world.desired = 1;
  world.reconcile();
  assert.match(conditionText(world, 'Degraded'), /^True ShardDegraded: the data has 2 shards/);
});

test('the cluster is progressing during a split, and until every shard is updated', () => {
  const world = splitUntil('seeded');
  world.reconcile();
  assert.match(conditionText(world, 'Progressing'), /^True ShardProgressing: moving the hash slots/);
  assert.match(conditionText(world, 'Degraded'), /^False/);
  assert.equal(world.status.summary?.reason, 'Splitting');
  assert.match(conditionText(world.settle(), 'Progressing'), /^False AsAskedFor/);
  for (const [observed, isCurrent] of [
    [healthy(), false],
    [OUTDATED, true],
  ] as const) {
    world.changes.set(1, { resource: { uid: 'demo-s1', status: statusAfter(observed), isCurrent } });
    world.reconcile();
    assert.match(conditionText(world, 'Progressing'), /^True ShardProgressing: demo-s1: /);
  }
});

test('a problem of shard 0 does not hide that of another shard', () => {
  const world = new ShardWorld(2).settle();
  world.statuses.set(1, statusAfter(VOTER_DOWN));
  world.reconcile({ pods: VOTER_DOWN.pods, reports: VOTER_DOWN.reports });
  assert.match(conditionText(world, 'Degraded'), /^True VoterMissing: .*Other shards: demo-s1: voters that/);
  world.reconcile({ reports: new Map() });
  assert.match(conditionText(world, 'Degraded'), /^True ShardDegraded: demo-s1: voters that/);
});

test('the cluster does not repeat good news from a shard whose status is outdated or paused', () => {
  const world = new ShardWorld(2).settle();
  world.changes.set(1, { replication: undefined });
  world.reconcile();
  assert.match(
    conditionText(world, 'Degraded'),
    /^Unknown ShardDegraded: demo-s1: the leader .* not responding/,
  );
  world.changes.set(1, { resource: { uid: 'demo-s1', status: statusAfter(healthy()), isCurrent: false } });
  world.reconcile();
  assert.match(conditionText(world, 'Degraded'), /^Unknown ShardDegraded: demo-s1: .* current spec/);
  world.changes.clear();
  const spec = { ...healthy().spec, paused: true };
  world.statuses.set(1, statusAfter(healthy(3, { spec })));
  world.reconcile();
  assert.match(conditionText(world, 'Progressing'), /^True ShardProgressing: demo-s1: it is paused/);
  world.reconcile({ spec });
  assert.match(conditionText(world, 'Progressing'), /^False Paused/);
});

test('shard 0 names another shard that refuses writes only once, while it reports its own last refusal', () => {
  const full = answering(healthy(), { 0: { writesRefused: { cause: 'quota', message: 'It is full.' } } });
  const world = new ShardWorld(2).settle();
  world.statuses.set(1, statusAfter(full));
  world.reconcile({ reports: full.reports });
  const first = conditionText(world, 'Writable');
  assert.match(first, /^False QuotaReached: .*Other shards: demo-s1: /);
  world.reconcile();
  assert.equal(conditionText(world, 'Writable'), first);
  world.statuses.clear();
  world.reconcile();
  assert.doesNotMatch(conditionText(world, 'Writable'), /demo-s1/);
});

test('the cluster is not degraded while its shards hibernate or wake', () => {
  const world = new ShardWorld(2).settle();
  const stopping = statusAfter(healthy(3, { spec: { ...healthy().spec, hibernated: true } }));
  const waking = statusAfter(healthy(3, { status: stopping, pods: [], reports: new Map() }));
  world.changes.set(1, { replication: undefined });
  for (const status of [stopping, waking]) {
    world.statuses.set(1, status);
    world.reconcile();
    assert.match(conditionText(world, 'Degraded'), /^False/);
  }
});

test('a restored shard is unavailable until it is seen to have joined', () => {
  const world = new ShardWorld(2).settle();
  world.changes.set(1, { replication: undefined });
  for (const phase of ['Starting', 'Joining'] as const) {
    const shardRestore = { token: 't', request: { annotation: 's', phase, message: '' } };
    world.statuses.set(1, { ...statusAfter(healthy()), shardRestore });
    world.reconcile();
    assert.match(conditionText(world, 'Available'), /^False ShardUnavailable: demo-s1: it has not joined/);
    assert.match(conditionText(world, 'Degraded'), /^True ShardDegraded: demo-s1: it has not joined/);
  }
});

function archiving(destination: string, backupError: string | null = null): Pick<Observed, 'archiver'> {
  const backup = {
    name: 'b',
    time: TIME,
    slot: 1,
    revision: 1,
    keys: 1,
    bytes: 10,
    durationMs: 1,
    requests: [],
  };
  const report = {
    destination,
    cluster: 'c',
    otherClusters: [],
    backups: [backup],
    running: null,
    nextBackupAt: null,
    log: { slot: 1, time: TIME },
    windows: [{ from: TIME, to: TIME }],
    errors: { backup: backupError, log: null, retention: null },
    untilMs: Infinity,
  };
  return { archiver: { report, trouble: undefined } };
}

function resourceOf(changes: Partial<Observed>, isCurrent = true): ShardResource {
  return { uid: 'demo-s1', status: statusAfter(healthy(3, changes)), isCurrent };
}

test('the backup status counts only what every shard has at the present destination', () => {
  const world = new ShardWorld(2).settle();
  for (const [resource, condition, bytes] of [
    [resourceOf(archiving('new')), /^True Archiving/, 20],
    [resourceOf(archiving('new', 'the disk is full')), /^False .*demo-s1: the disk is full/, 20],
    [resourceOf(archiving('old'), false), /^Unknown ShardBackupsNotReady: demo-s1: /, undefined],
    [resourceOf({}), /^Unknown ShardBackupsNotReady: demo-s1: /, undefined],
    [undefined, /^False ShardBackupsNotReady: demo-s1: .* does not exist/, undefined],
  ] as const) {
    world.changes.set(1, { resource });
    world.reconcile(archiving('new'));
    assert.match(conditionText(world, 'BackupsReady'), condition);
    assert.equal(world.status.backup?.lastBackup?.bytes, bytes);
    assert.equal(world.status.backup?.restorableUntil, bytes && TIME);
  }
});

for (const stage of STAGES)
  test(`shard 0 is restored alone to the time at which a target was ${stage}, after further splits`, () => {
    const world = splitUntil(stage);
    const past = world.copyOf(0, 'restored');
    world.desired = 4;
    const { lineage } = world.settle().group(0).state;
    const others = [1, 2, 3].map((shard) => world.group(shard));
    // The cluster itself once began as a restored copy, which must not be restored again.
    const restore = { phase: 'Completed', message: restoredShardsText({ count: 2, time: TIME }) } as const;
    const shardRestore = { token: 't', result: { toCluster: past.cluster, content: '' } };
    world.status = { ...world.status, restore, shardRestore };
    world.groups.set(0, past);
    world.resources.delete(1);
    world.reconcile();
    assert.match(conditionText(world, 'Degraded'), /^True ShardDegraded: demo: it has not joined/);
    assert.deepEqual(world.resources.get(1), { shard: 1 });
    assert.deepEqual(slotsOf(world.settle()), ['0-4095', '8192-12287', '4096-8191', '12288-16383']);
    assert.deepEqual(past.state.ownership?.slots, { first: 0, last: 4_095 });
    assert.deepEqual([past.state.lineage, world.status.shards?.lineage], [lineage, lineage]);
    assert.ok(others.every((group, index) => group === world.group(index + 1)));
  });
