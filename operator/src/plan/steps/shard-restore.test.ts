import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReplicationStatus } from '../../../../node/lib/admin-api/replication.ts';
import {
  answering,
  CLUSTER,
  healthy,
  idOf,
  kindsOf,
  intentExample,
  memberExample,
  notBootstrapped,
  OTHER_CLUSTER,
  UNJOINED,
  volumeExample,
  withPods,
} from '../../../testing/observed-example.ts';
import { statusAfter } from '../../../testing/reconciled-status.ts';
import { restoreTaskOf } from '../../resource/status/shard-restore.ts';
import { decide } from '../decide.ts';
import type { Observed, ReplicaReport, RestorePod } from '../observed.ts';

const RESTORED = 'e'.repeat(32);
const RESULT = `warning: a file is damaged\nCluster ${RESTORED}: 7 keys at slot 9.\nIts revisions continue.`;
const STOPPED = {
  pods: [],
  reports: new Map(),
  statefulSet: { name: 'demo', uid: 'set', replicas: 0, updateRevision: 'new', current: true },
};
const ALL_LOST = answering(healthy(), { 0: lost(0), 1: lost(1), 2: lost(2) });

function lost(ordinal: number): Partial<ReplicaReport> {
  return { ...UNJOINED, id: idOf(ordinal + 3) };
}

/** The first pod runs the restored cluster, and the others have empty directories. */
function started(needsJoin: boolean, cluster = RESTORED): Partial<Observed> {
  const id = idOf(7);
  const replication = { role: 'primary', ownership: { needsJoin } } as ReplicationStatus;
  const ballot = `1.${id}`;
  const first = { id, cluster, leader: id, ballot, promised: ballot, replication };
  const members = [memberExample(0, { id })];
  const { pods, reports, statefulSet } = answering(healthy(), {
    0: { ...first, members },
    1: lost(1),
    2: lost(2),
  });
  return { pods, reports, statefulSet };
}

/** One shard under an operator that remembers only its status and its orders. */
class Shard {
  observed: Observed;
  readonly events: string[] = [];
  #reconciles = 0;

  constructor(observed = healthy()) {
    const spec = { ...observed.spec, isSharded: true, isShard: true };
    this.observed = { ...observed, spec, archiver: { report: undefined, trouble: undefined } };
    this.reconcile();
  }

  /** Returns the number of pods, the next phase and the actions that concern the restore. */
  reconcile(changes: Partial<Observed> = {}): string {
    this.#reconciles += 1;
    const observed = { ...this.observed, ...changes, newClusterId: String(this.#reconciles).padEnd(32, 'a') };
    const { podCount, actions, events, orders } = decide(observed);
    const status = statusAfter(observed);
    this.observed = { ...observed, status, orders };
    this.events.push(...events.map(({ reason }) => reason).filter((reason) => /^Shard|Ignored/.test(reason)));
    const kinds = kindsOf(actions).filter((kind) => kind === 'startRestore' || kind === 'deletePod');
    return [podCount, status.shardRestore?.request?.phase, ...kinds].join(' ').trim();
  }

  request(options = '', changes: Partial<Observed> = {}): string {
    return this.reconcile({ ...changes, shardRestoreRequest: `${this.restore?.token}${options}` });
  }

  /** Reconciles with the pod of the present phase. */
  withPod(pod: Partial<RestorePod>, changes: Partial<Observed> = {}): string {
    const task = restoreTaskOf(this.observed.status);
    const fresh = { name: 'demo-restore', uid: 'r', deleting: false, obsolete: false };
    return this.reconcile({
      ...changes,
      restorePod: { ...fresh, result: undefined, trouble: undefined, task, ...pod },
    });
  }

  /** Runs a request of a shard without a quorum until the orders name its result. */
  replaceData(): this {
    assert.match(this.request(), /Restoring/);
    assert.equal(this.withPod({ result: RESULT }, STOPPED), '0 Starting');
    this.reconcile({ restorePod: undefined });
    return this;
  }

  get restore(): Observed['status']['shardRestore'] {
    return this.observed.status.shardRestore;
  }
}

test('a serving shard stops only after the archive is verified, and keeps its data until it is restored', () => {
  const shard = new Shard();
  assert.equal(shard.request(',time=2026-11-21T16:53:00Z'), '3 Verifying');
  assert.equal(shard.reconcile(), '3 Verifying startRestore');
  assert.equal(shard.withPod({}), '3 Verifying');
  assert.equal(shard.withPod({ result: '' }), '3 Restoring');
  assert.equal(shard.reconcile(), '0 Restoring deletePod');
  assert.equal(shard.reconcile({ restorePod: undefined }), '0 Restoring', 'the replicas are still running');
  assert.equal(shard.reconcile(STOPPED), '0 Restoring startRestore');
  assert.equal(shard.withPod({ result: RESULT }), '0 Starting');
  assert.deepEqual(
    shard.observed.orders?.retiredClusters,
    [],
    'the status is stored before the orders change',
  );
  assert.equal(shard.observed.status.clusterId, RESTORED);
  assert.equal(shard.reconcile(), '0 Starting deletePod');
  assert.partialDeepStrictEqual(shard.observed.orders, {
    retiredClusters: [CLUSTER],
    restoredCluster: RESTORED,
  });
  assert.equal(shard.reconcile({ restorePod: undefined }), '3 Starting');
  assert.equal(shard.reconcile(started(true)), '3 Joining');
  assert.ok(kindsOf(decide(shard.observed).actions).includes('addLearner'));
  assert.equal(shard.reconcile(started(false)), '3 Completed');
  assert.match(shard.restore?.request?.message ?? '', /7 keys at slot 9$/);
  assert.deepEqual(shard.events, [
    'ShardRestoreVerifying',
    'ShardRestoreStarted',
    'ShardDataReplaced',
    'ShardRestored',
  ]);
});

test('an annotation acts once, even if it returns, the shard loses its data again, or the status is lost', () => {
  const shard = new Shard(ALL_LOST).replaceData();
  const { shardRestoreRequest } = shard.observed;
  shard.reconcile(started(false));
  shard.reconcile({ shardRestoreRequest: undefined });
  assert.equal(shard.reconcile({ shardRestoreRequest, reports: ALL_LOST.reports }), '3 Completed');
  for (const status of [healthy().status, undefined, undefined])
    assert.equal(shard.reconcile(status && { status }), '3');
  assert.deepEqual(shard.events.slice(-2), ['ShardRestored', 'RequestIgnored']);
});

test('a request that fails or is withdrawn leaves the old data in use, and is not retried', () => {
  const failures: ((shard: Shard) => string)[] = [
    (shard) => shard.withPod({ failure: 'the time is not in the archive', obsolete: true }),
    (shard) => shard.withPod({ result: RESULT }, { shardRestoreRequest: undefined }),
    (shard) => shard.withPod({ result: RESULT }, { spec: { ...shard.observed.spec, paused: true } }),
  ];
  for (const observed of [healthy(), ALL_LOST])
    for (const fail of failures) {
      const shard = new Shard(observed);
      const { spec } = shard.observed;
      shard.request();
      const { shardRestoreRequest } = shard.observed;
      assert.match(fail(shard), /Failed$/);
      assert.equal(shard.reconcile({ spec, shardRestoreRequest }), '3 Failed deletePod');
      assert.equal(shard.observed.status.clusterId, CLUSTER);
      assert.deepEqual(
        [shard.observed.orders?.retiredClusters, shard.observed.orders?.restoredCluster],
        [[], undefined],
      );
    }
});

test('a request that is invalid or impossible fails at once, and says why', () => {
  const { spec } = new Shard().observed;
  for (const [options, changes, reason] of [
    [',time=yesterday', {}, /time is "yesterday", but must be a date and time/],
    [',when=now', {}, /"when=now" must have the form NAME=VALUE/],
    [',clock=cluster,clock=archiver', {}, /clock must be given only once/],
    [',time=2026-11-21T16:53:00Z,backup=b', {}, /must not be given together/],
    [`,backup=${'b'.repeat(600)}`, {}, /at most 512 characters/],
    ['', { archiver: undefined }, /no spec\.backup/],
    ['', { spec: { ...spec, hibernated: true } }, /paused or hibernated/],
    ['', { spec: healthy().spec }, /has no shards/],
  ] as const) {
    const shard = new Shard();
    const { archiver } = shard.observed;
    assert.match(shard.request(options, changes), /Failed$/);
    assert.match(shard.restore?.request?.message ?? '', reason);
    assert.equal(shard.reconcile({ spec, archiver }), '3 Failed');
    assert.deepEqual(shard.events, ['ShardRestoreFailed']);
  }
});

test('a result for another request, or on a volume that is being deleted, does not count', () => {
  const shard = new Shard(ALL_LOST);
  shard.request();
  assert.equal(shard.withPod({ result: RESULT, task: 'other/Restoring' }, STOPPED), '0 Restoring deletePod');
  const volumes = [volumeExample(0, { deleting: true })];
  assert.equal(shard.withPod({ result: RESULT }, { volumes }), '0 Restoring deletePod');
  assert.equal(shard.reconcile({ restorePod: undefined }), '0 Restoring');
  assert.equal(shard.reconcile({ volumes: [] }), '0 Restoring startRestore');
  shard.withPod({ trouble: 'no node has room' }, { volumes: [volumeExample(0)] });
  assert.match(shard.observed.status.summary?.reason ?? '', /ShardRestoreStuck/);
});

test('the shard does not join while a pod that has missed its orders runs the old cluster', () => {
  const shard = new Shard(ALL_LOST).replaceData();
  const stale = answering(
    { ...healthy(), ...started(true) },
    { 1: { cluster: CLUSTER }, 2: { cluster: CLUSTER } },
  );
  assert.equal(
    shard.reconcile({ pods: stale.pods, reports: stale.reports }),
    '3 Starting deletePod deletePod',
  );
  assert.equal(shard.reconcile({ reports: ALL_LOST.reports }), '3 Starting deletePod');
});

test('a restore retires the clusters of an earlier or an unfinished recovery', () => {
  for (const done of [true, false]) {
    const clusterId = done ? OTHER_CLUSTER : CLUSTER;
    const status = { ...statusAfter(healthy()), clusterId, recovery: intentExample({ done }) };
    const { orders, status: after } = new Shard({ ...ALL_LOST, status }).replaceData().observed;
    assert.deepEqual(orders?.retiredClusters.toSorted(), [CLUSTER, OTHER_CLUSTER]);
    assert.deepEqual([orders?.recovery, after.clusterId], [undefined, RESTORED]);
  }
});

test('a shard that was created again without its volumes can be restored', () => {
  const shard = new Shard(notBootstrapped());
  assert.match(shard.observed.status.summary?.message ?? '', /kubectl paxoskv shards restore/);
  assert.equal(shard.replaceData().reconcile(started(true)), '3 Joining');
});

test('the shard does not join while pods that have not reported yet may form a quorum of the old cluster', () => {
  const shard = new Shard(ALL_LOST).replaceData();
  const running = { ...healthy(), ...started(true) };
  const { pods, reports } = answering(running, { 1: undefined, 2: undefined });
  assert.equal(shard.reconcile({ pods, reports }), '3 Starting');
  assert.equal(shard.request(' time=never'), '3 Starting');
  const unknown = answering(running, { 1: { cluster: OTHER_CLUSTER }, 2: undefined });
  assert.equal(shard.reconcile({ reports: unknown.reports }), '3 Starting');
  assert.equal(shard.reconcile({ reports: answering(running, { 2: undefined }).reports }), '3 Joining');
});

test('a request that is refused while the shard starts does not announce that data was replaced', () => {
  const shard = new Shard(ALL_LOST).replaceData();
  assert.equal(shard.request(',time=never'), '3 Starting');
  assert.deepEqual(shard.events, ['ShardRestoreStarted', 'ShardDataReplaced', 'RequestIgnored']);
});

test('pods that cannot start do not keep a restored shard from joining', () => {
  const running = answering({ ...healthy(), ...started(true) }, { 1: undefined, 2: undefined });
  const { pods, reports } = withPods(running, { 1: { running: false }, 2: { running: false } });
  assert.equal(new Shard(ALL_LOST).replaceData().reconcile({ pods, reports }), '3 Joining');
});

test('a restored shard that has not joined yet can be recovered by force, and then completes its restore', () => {
  const shard = new Shard(ALL_LOST).replaceData();
  assert.equal(shard.reconcile(started(true)), '3 Joining');
  const status = { ...shard.observed.status, recovery: intentExample({ fromCluster: RESTORED }) };
  shard.reconcile({ status, ...started(true, OTHER_CLUSTER) });
  assert.equal(shard.observed.status.clusterId, OTHER_CLUSTER);
  assert.equal(shard.reconcile(started(false, OTHER_CLUSTER)), '3 Completed');
});

test('a shard that has lost its restored data says which archive to request again', () => {
  const shard = new Shard(ALL_LOST).replaceData();
  shard.reconcile({ pods: ALL_LOST.pods, reports: ALL_LOST.reports });
  assert.match(shard.observed.status.summary?.message ?? '', new RegExp(`cluster=${CLUSTER}`));
});
