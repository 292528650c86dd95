import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  answering,
  CLUSTER,
  UNJOINED,
  healthy,
  idOf,
  intentExample,
  memberExample,
  notBootstrapped,
  OTHER_CLUSTER,
  NEW_REPLICA_ID,
  withMembers,
  withPods,
} from '../../../testing/observed-example.ts';
import { NO_STATUS } from '../../../testing/world.ts';
import type { ConditionType } from '../../resource/status/conditions.ts';
import { decide } from '../decide.ts';
import type { Condition } from '../decision.ts';
import type { Observed } from '../observed.ts';

const conditionOf = (observed: Observed, type: ConditionType): Condition | undefined =>
  decide(observed).status.conditions.find((each) => each.type === type);
const [zero, one, two] = [memberExample(0), memberExample(1), memberExample(2)];
const waiting = (waitingReason: string) => ({ ready: false, running: false, waitingReason });
const halted = {
  ready: false,
  applied: 6,
  halt: { slot: 7, position: 2, command: 'EVAL', error: 'TypeError' },
};
const pausedSpec = { ...healthy().spec, paused: true };
const silent = answering(healthy(), { 0: undefined, 1: undefined, 2: undefined });
const conflict = answering(healthy(3, { status: NO_STATUS }), { 2: { cluster: OTHER_CLUSTER } });
const learner = memberExample(2, { voter: false, lagSlots: 900 });
const recovering = intentExample({ fromCluster: OTHER_CLUSTER, toCluster: CLUSTER, done: true });

/** An observation, and the expected status, reason and message of a condition. */
const monitored = { ...healthy(), spec: { ...healthy().spec, asksForMonitor: true } };

const cases: [string, Observed, ConditionType, string, RegExp?][] = [
  ['pods are ready', healthy(), 'Available', 'True Serving'],
  [
    'no pod is ready',
    withPods(healthy(), { 0: { ready: false }, 1: { ready: false }, 2: { ready: false } }),
    'Available',
    'False NoPodReady',
  ],
  [
    'one pod is ready',
    withPods(healthy(), { 0: { ready: false }, 1: { ready: false } }),
    'Available',
    'True Serving',
  ],
  ['no replica answers', silent, 'Available', 'Unknown NoAnswer'],

  ['the cluster is healthy', healthy(), 'Progressing', 'False AsAskedFor'],
  ['the spec is not understood', { ...healthy(), faults: ['no'] }, 'Progressing', 'False SpecInvalid'],
  ['it is paused', { ...healthy(), spec: pausedSpec }, 'Progressing', 'False Paused'],
  ['two clusters are found', conflict, 'Progressing', 'False ClusterIdMismatch'],

  ['the cluster is healthy', healthy(), 'Degraded', 'False AllVotersThere'],
  [
    'a replica of another cluster answers',
    answering(healthy(), { 2: { cluster: OTHER_CLUSTER } }),
    'Degraded',
    'True ClusterIdMismatch',
    /demo-2 belongs to another cluster/,
  ],
  [
    'a replica of a former cluster answers',
    {
      ...withPods(answering(healthy(), { 2: { cluster: OTHER_CLUSTER } }), {}),
      status: { ...healthy().status, recovery: recovering },
    },
    'Degraded',
    'True VoterMissing',
  ],
  [
    'the seed of a recovery answers for the new cluster',
    {
      ...answering(silent, { 0: { cluster: OTHER_CLUSTER } }),
      pods: healthy().pods.slice(0, 1),
      status: { ...healthy().status, recovery: intentExample() },
    },
    'Degraded',
    'True QuorumLost',
  ],
  ['a pod runs an unjoined replica', answering(healthy(), { 2: UNJOINED }), 'Degraded', 'True VoterMissing'],
  [
    'one replica has halted',
    answering(healthy(), { 0: { applied: 9 }, 2: halted }),
    'Degraded',
    'True ReplicaHalted',
    /^demo-2 halted: applying slot 7, command 2 \(EVAL\) fails with TypeError\. demo-0 has applied that slot.*replace/,
  ],
  [
    'all replicas have halted',
    answering(healthy(), { 0: halted, 1: halted, 2: halted }),
    'Degraded',
    'True ReplicaHalted',
    /No reachable replica has applied that slot.*paxosctl recover/,
  ],
  ['a quorum is lost', { ...silent, pods: [] }, 'Degraded', 'True QuorumLost'],
  ['the cluster is not bootstrapped', notBootstrapped(), 'Degraded', 'Unknown NotFounded'],
  [
    'the cluster is not bootstrapped and a pod fails',
    withPods(notBootstrapped(), { 1: waiting('ImagePullBackOff') }),
    'Degraded',
    'True PodFailing',
    /demo-1: ImagePullBackOff/,
  ],
  [
    'a voter outside of the pods has not caught up',
    withMembers(healthy(), [zero, one, two, memberExample(3, { host: 'db.example.com', connected: false })]),
    'Degraded',
    'True VoterMissing',
    /not caught up: replica 3{12}$/,
  ],
  [
    'a voter has not caught up',
    withMembers(healthy(), [zero, one, memberExample(2, { lagSlots: 900 })]),
    'Degraded',
    'True VoterMissing',
    /not caught up: demo-2$/,
  ],
  [
    'a pod without a vote fails',
    withPods(withMembers(answering(healthy(), { 2: undefined }), [zero, one]), {
      2: waiting('CrashLoopBackOff'),
    }),
    'Degraded',
    'True PodFailing',
  ],
  ...['ContainerCreating', 'PodInitializing'].map((reason): [string, Observed, ConditionType, string] => [
    `a pod is ${reason}`,
    withPods(withMembers(answering(healthy(), { 2: undefined }), [zero, one]), { 2: waiting(reason) }),
    'Degraded',
    'False AllVotersThere',
  ]),
  [
    'a pod that is being deleted fails',
    withPods(withMembers(answering(healthy(), { 2: undefined }), [zero, one]), {
      2: { ...waiting('Error'), deleting: true },
    }),
    'Degraded',
    'False AllVotersThere',
  ],

  ['the cluster is healthy', healthy(), 'MembersReady', 'True AllMembersReady'],
  ['the cluster is not bootstrapped', notBootstrapped(), 'MembersReady', 'False NotFounded'],
  ['no leader is known', silent, 'MembersReady', 'Unknown NoLeader'],
  [
    'a pod is not a member',
    withMembers(healthy(), [zero, one]),
    'MembersReady',
    'False MemberMissing',
    /demo-2/,
  ],
  [
    'a member is a learner',
    withMembers(healthy(), [zero, one, learner]),
    'MembersReady',
    'False MemberLearning',
    /demo-2/,
  ],
  [
    'a member has not caught up',
    withMembers(healthy(), [zero, memberExample(1, { lagSlots: 900 }), two]),
    'MembersReady',
    'False MemberNotReady',
    /demo-1/,
  ],
  [
    "a member's pod is not ready",
    withPods(healthy(), { 1: { ready: false } }),
    'MembersReady',
    'False MemberNotReady',
  ],
  [
    'a member is loading its data',
    {
      ...withPods(healthy(), { 1: { ready: false } }),
      progress: new Map([['demo-1', { phase: 'snapshot', percent: 43, secondsLeft: 17 }]]),
    },
    'MembersReady',
    'False MemberNotReady',
    /^demo-1 is loading its snapshot \(40%, about 20 s left\)$/,
  ],
  [
    'all members are loading their data',
    { ...silent, progress: new Map([['demo-0', { phase: 'log', percent: 3 }]]) },
    'MembersReady',
    'Unknown NoLeader',
    /^demo-0 is replaying its log \(0%\)$/,
  ],
  [
    'a member is not a pod of this cluster',
    withMembers(healthy(), [zero, one, two, memberExample(3, { host: 'db.example.com' })]),
    'MembersReady',
    'False MemberLeaving',
  ],
  [
    'there is a surplus member',
    { ...healthy(4), spec: { ...healthy().spec, paused: false } },
    'MembersReady',
    'False MemberLeaving',
  ],
  [
    'a replica that lost its volume is still a member',
    withMembers(answering(healthy(), { 2: { id: NEW_REPLICA_ID } }), [
      zero,
      one,
      two,
      memberExample(2, { id: NEW_REPLICA_ID }),
    ]),
    'MembersReady',
    'False MemberLeaving',
  ],

  ['the cluster is healthy', healthy(), 'MembersUpdated', 'True AllPodsUpdated'],
  ['a pod is old', withPods(healthy(), { 1: { revision: 'old' } }), 'MembersUpdated', 'False PodsOutdated'],
  [
    'a pod is missing',
    { ...healthy(), pods: healthy().pods.slice(1) },
    'MembersUpdated',
    'False PodsMissing',
  ],
  [
    'the StatefulSet does not exist',
    { ...healthy(), statefulSet: undefined },
    'MembersUpdated',
    'Unknown TemplateUnseen',
  ],

  ['the cluster is healthy', healthy(), 'Bootstrapped', 'True ClusterFounded', new RegExp(CLUSTER)],
  [
    'the cluster is not bootstrapped',
    notBootstrapped(),
    'Bootstrapped',
    'False NotFounded',
    /not bootstrapped yet/,
  ],
  [
    'a replica is bootstrapping it',
    notBootstrapped(3, { status: { ...NO_STATUS, bootstrap: { clusterId: OTHER_CLUSTER, seed: idOf(0) } } }),
    'Bootstrapped',
    'False NotFounded',
    /is bootstrapping/,
  ],
  ['the cluster is healthy', healthy(), 'SpecValid', 'True Understood'],
  ['it has errors', { ...healthy(), faults: ['a', 'b'] }, 'SpecValid', 'False SpecInvalid', /^a; b$/],
  ['the cluster is healthy', healthy(), 'Paused', 'False NotAskedFor'],
  ['it is paused', { ...healthy(), spec: pausedSpec }, 'Paused', 'True AskedFor'],
  ['the cluster is healthy', healthy(), 'SecretsReady', 'True AllThere'],
  [
    'one is missing',
    { ...healthy(), missingSecrets: ['a', 'b'] },
    'SecretsReady',
    'False SecretMissing',
    /^a; b$/,
  ],
  ['no monitor is requested', healthy(), 'MonitoringReady', 'False NotAskedFor'],
  ['no backups are requested', healthy(), 'BackupsReady', 'False NotAskedFor'],
  ['the cluster has no gateways', healthy(), 'GatewaysReady', 'False NotAskedFor'],
  ['the cluster has no standby', healthy(), 'StandbyReady', 'False NotAskedFor'],
  ['there is one replica', healthy(1), 'MembersSpread', 'False SingleReplica'],
  ['the monitor exists', monitored, 'MonitoringReady', 'True AsAskedFor'],
  [
    'its kind does not exist',
    { ...monitored, missingMonitoring: 'none' },
    'MonitoringReady',
    'False MonitorMissing',
  ],
  [
    'no replica answers',
    silent,
    'QuorumAvailable',
    'Unknown NoAnswer',
    /no response from demo-0, demo-1, demo-2\. .*check the network/,
  ],
];

for (const [what, observed, type, wanted, message = /./] of cases) {
  test(`${type} when ${what}: ${wanted}`, () => {
    const found = conditionOf(observed, type);
    assert.equal(`${found?.status} ${found?.reason}`, wanted);
    assert.match(found?.message ?? '', message);
  });
}
