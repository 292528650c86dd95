import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReplicationStatus } from '../../../node/lib/admin-api/replication.ts';
import {
  answering,
  healthy,
  idOf,
  memberExample,
  NEW_REPLICA_ID,
  notBootstrapped,
  NOW_MS,
  UNJOINED,
  volumeExample,
  withMembers,
  withPods,
  withReplicas,
} from '../../testing/observed-example.ts';
import { conditionAfter, eventsAfter, following, statusAfter } from '../../testing/reconciled-status.ts';
import type { Observed, ObservedPod } from './observed.ts';

const [zero, one] = [memberExample(0), memberExample(1)];
const waiting = (waitingReason: string, more: Partial<ObservedPod> = {}) => ({
  ready: false,
  running: false,
  waitingReason,
  ...more,
});
const killed = (agoMs: number) => ({
  exitCode: 137,
  lastFailure: { container: 'node', reason: 'OOMKilled', exitCode: 137, endedMs: NOW_MS - agoMs },
});
const crashed = {
  exitCode: 1,
  lastFailure: { container: 'node', reason: 'Error', exitCode: 1, endedMs: NOW_MS - 9_000 },
};
const removed = {
  exitCode: 4,
  lastFailure: { container: 'node', reason: 'Error', exitCode: 4, endedMs: NOW_MS },
};

const silent = following(healthy(), answering(healthy(), { 0: undefined, 1: undefined, 2: undefined }));
const withoutThird = (pod: Partial<ObservedPod>): Observed =>
  withPods(
    withMembers(answering(healthy(), { 2: undefined }), [zero, one, memberExample(2, { connected: false })]),
    { 2: pod },
  );
const unstarted = (pod: Partial<ObservedPod>, bound = true): Observed => ({
  ...withPods(notBootstrapped(1), { 0: pod }),
  reports: new Map(),
  volumes: [
    volumeExample(0, {
      clusterId: undefined,
      replicaId: undefined,
      bound,
      ...(!bound && { requested: { size: '1Gi', storageClassName: 'standrd' }, capacity: undefined }),
      pending: bound ? undefined : { createdMs: 0, replaceable: true },
    }),
  ],
});
const refusing = (cause: 'quota' | 'disk' | 'memory', ordinal = 0, message = 'It has 37 MiB.'): Observed =>
  answering(healthy(), { [ordinal]: { writesRefused: { cause, message } } });
const podless: Observed = { ...notBootstrapped(), pods: [], reports: new Map() };
const scalingDown = withPods(
  withMembers(answering(withReplicas(3, healthy(4)), { 3: undefined, 0: { removed: [idOf(3)] } }), [
    zero,
    one,
    memberExample(2),
  ]),
  { 3: waiting('CrashLoopBackOff', removed) },
);

/** An observation, the column REASON, and its message. */
const cases: [string, Observed, string, RegExp?][] = [
  ['the cluster is healthy', healthy(), 'Serving'],
  [
    'a restarted primary has no news of its standby',
    answering(healthy(), {
      0: {
        replication: { role: 'primary', awaitedStandbys: ['b'.repeat(32)] } as unknown as ReplicationStatus,
      },
    }),
    'AwaitingStandby',
    /standby b{32}.*"kubectl exec demo-0 --namespace=shop -- paxosctl resume-writes --standby-is-not-promoted"/,
  ],
  [
    'a live migration has not switched yet',
    answering(healthy(), { 0: { unfinishedMigration: 'Clients cannot write.' } }),
    'MigrationUnfinished',
    /^Clients cannot write\. .*--switch/,
  ],
  ['the quota is reached', refusing('quota'), 'QuotaReached', /^It has 37 MiB\. .*spec\.engine\.dataQuota/],
  ['the disks are full', refusing('disk'), 'DiskFull', /spec\.storage\.size/],
  ['a follower is low on memory', refusing('memory', 2), 'MemoryLow'],
  [
    'pods roll while the quota is reached',
    withPods(refusing('quota'), { 2: { revision: 'old' } }),
    'QuotaReached,RollingUpdate',
  ],
  [
    'a pod keeps crashing',
    withoutThird(waiting('CrashLoopBackOff', crashed)),
    'CrashLoopBackOff',
    /demo-2.*exit code 1: the disk/,
  ],
  ['a pod has just crashed', withoutThird(waiting('Error', crashed)), 'CrashLoopBackOff'],
  [
    'a crashed pod is ready again',
    withPods(healthy(), { 1: crashed }),
    'ContainerFailed',
    /kubectl logs demo-1 -c node --previous/,
  ],
  [
    'an image is missing',
    withoutThird(waiting('ErrImagePull', { waitingMessage: 'no such tag' })),
    'ImagePullBackOff',
    /no such tag/,
  ],
  [
    'a volume cannot be attached',
    withoutThird(waiting('PodInitializing', { neverStarted: true })),
    'ContainerCreating',
    /describe pod demo-2/,
  ],
  [
    'a policy refuses the pods',
    { ...following(podless, podless), nowMs: NOW_MS + 45_000 },
    'PodsMissing',
    /describe statefulset demo/,
  ],
  ['a pod starts', withoutThird(waiting('PodInitializing')), 'VoterMissing'],
  [
    'a rollout waits for a pod that never gets ready',
    withPods(withoutThird({ ready: false }), { 0: { revision: 'old' } }),
    'WaitingForMember',
    /demo-2/,
  ],
  [
    'a pod was OOM-killed',
    withoutThird(waiting('CrashLoopBackOff', killed(400_000))),
    'OOMKilled',
    /raise spec\.resources\.limits\.memory/,
  ],
  ['an OOM-killed pod is ready again', withPods(healthy(), { 1: killed(60_000) }), 'OOMKilled'],
  ['an OOM kill is long ago', withPods(healthy(), { 1: killed(600_000) }), 'Serving'],
  [
    'OOM-killed pods load their data',
    withPods(
      silent,
      Object.fromEntries([0, 1, 2].map((ordinal) => [ordinal, { ready: false, ...killed(5_000) }])),
    ),
    'OOMKilled',
  ],
  [
    'OOM kills have cost the quorum',
    withPods(silent, { 0: waiting('CrashLoopBackOff', crashed), 1: waiting('OOMKilled', killed(0)) }),
    'QuorumLost,OOMKilled',
  ],
  ['only the network is between the operator and the pods', silent, 'NoAnswer', /check the network/],
  [
    'the TLS Secret is missing',
    { ...silent, missingSecrets: ['create the Secret demo-tls'] },
    'SecretMissing',
    /demo-tls/,
  ],
  [
    'two volumes are lost',
    following(
      healthy(),
      answering(healthy(), {
        1: { ...UNJOINED, id: NEW_REPLICA_ID },
        2: { ...UNJOINED, id: 'e'.repeat(12) },
      }),
    ),
    'QuorumLost,VolumeLost',
    /demo-1, demo-2$/,
  ],
  [
    'two volumes are lost after an order to recover was refused',
    following(
      { ...healthy(), recover: 'demo=demo-0' },
      {
        ...answering(healthy(), {
          1: { ...UNJOINED, id: NEW_REPLICA_ID },
          2: { ...UNJOINED, id: 'e'.repeat(12) },
        }),
        recover: 'demo=demo-0',
      },
    ),
    'QuorumLost,VolumeLost,RecoveryRefused',
  ],
  ['an order to recover a healthy cluster', { ...healthy(), recover: 'demo=demo-0' }, 'RecoveryRefused'],
  [
    'a new pod waits for its node',
    unstarted(waiting('Pending', { createdMs: NOW_MS })),
    'NotFounded,WaitingForPods',
  ],
  [
    'no node has room',
    unstarted(waiting('Unschedulable', { waitingMessage: '1 Insufficient cpu' }), false),
    'Unschedulable',
    /Insufficient cpu/,
  ],
  [
    'the StorageClass does not exist',
    unstarted(
      waiting('Unschedulable', { waitingMessage: 'pod has unbound immediate PersistentVolumeClaims' }),
      false,
    ),
    'VolumePending',
    /"standrd"/,
  ],
  [
    'a paused cluster lacks a voter',
    { ...withoutThird({ ready: false }), spec: { ...healthy().spec, paused: true } },
    'VoterMissing,Paused',
  ],
  ['a removed replica has ended', scalingDown, 'MemberLeaving'],
];

for (const [what, observed, reason, message = /./] of cases) {
  test(`REASON is ${reason} when ${what}`, () => {
    const { summary } = statusAfter(observed);
    assert.equal(summary?.reason, reason);
    assert.match(summary.message, message);
  });
}

test('a replica that ends in a scale-down is no failure', () => {
  assert.equal(conditionAfter(scalingDown, 'Degraded').status, 'False');
  assert.equal(statusAfter(scalingDown).podFailures, undefined);
});

test('each OOM kill gets one event, and stays in the status as long as its pod', () => {
  const first = following(healthy(), withPods(healthy(), { 1: killed(20_000) }));
  assert.deepEqual(eventsAfter(first), ['Warning OOMKilled']);
  assert.deepEqual(eventsAfter(following(first, first)), []);
  const second = following(first, withPods(healthy(), { 1: killed(0) }));
  assert.deepEqual(eventsAfter(second), ['Warning OOMKilled']);
  assert.equal(conditionAfter(second, 'MemorySufficient').reason, 'OOMKilled');
  assert.deepEqual(statusAfter({ ...second, nowMs: NOW_MS + 86_400_000 }).podFailures, [
    { pod: 'demo-1', container: 'node', reason: 'OOMKilled', exitCode: 137, endedMs: NOW_MS },
  ]);
});

test('refused writes get one event at the start and one at the end, and the cluster stays Ready', () => {
  const full = following(healthy(), refusing('disk'));
  assert.deepEqual(eventsAfter(full), ['Warning DiskFull']);
  const states = (['Writable', 'Ready', 'Stalled', 'Degraded'] as const).map(
    (type) => conditionAfter(full, type).status,
  );
  assert.deepEqual(states, ['False', 'True', 'False', 'False']);
  const later = following(full, refusing('disk', 0, 'It has 38 MiB.'));
  assert.deepEqual([eventsAfter(later), statusAfter(later)], [[], later.status]);
  const emptied = following(full, healthy());
  assert.deepEqual(eventsAfter({ ...emptied, nowMs: NOW_MS + 29_000 }), []);
  assert.deepEqual(eventsAfter({ ...emptied, nowMs: NOW_MS + 30_000 }), ['Normal AcceptsWrites']);
});

test('a cluster without a quorum is not writable', () => {
  assert.equal(conditionAfter({ ...silent, pods: [] }, 'Writable').status, 'False');
});
