/**
 * Example cluster states, with the status that the operator writes and the health that Flux and Argo CD must
 * derive from it.
 */
import { withRefusals } from '../src/controller/refusals.ts';
import { PROGRESS_DEADLINE_MS, withHealth } from '../src/plan/conditions/health.ts';
import { decide } from '../src/plan/decide.ts';
import type { Observed } from '../src/plan/observed.ts';
import {
  answering,
  healthy,
  memberExample,
  notBootstrapped,
  withMembers,
  withPods,
  withReplicas,
} from './observed-example.ts';

type HealthExample = readonly [
  what: string,
  observed: Observed,
  flux: 'Current' | 'InProgress' | 'Failed',
  argoCd: 'Healthy' | 'Progressing' | 'Degraded' | 'Suspended',
];

function reconciled(
  before: Observed,
  afterMs = 0,
  refusals: Parameters<typeof withRefusals>[1] = [],
): Observed {
  const observed = { ...before, nowMs: before.nowMs + afterMs };
  return {
    ...observed,
    status: withHealth(withRefusals(decide(observed).status, refusals, observed), observed),
  };
}

function withSpec(observed: Observed, spec: Partial<Observed['spec']>): Observed {
  return { ...observed, spec: { ...observed.spec, ...spec } };
}

const DOWN = { ready: false, running: false, waitingReason: 'Pending' };
const serving = reconciled(healthy());
const outdated = withPods(serving, { 1: { revision: 'old' } });
const members = [0, 1, 2].map((ordinal) => memberExample(ordinal, { connected: ordinal < 2 }));
const restarting = reconciled(
  withPods(answering(withMembers(serving, members), { 2: undefined }), { 2: DOWN }),
);
const stuck = reconciled(restarting, PROGRESS_DEADLINE_MS);
const repaired = reconciled(reconciled({ ...stuck, generation: 2 }), 1_000);
const allDown = (observed: Observed): Observed =>
  withPods({ ...observed, reports: new Map() }, { 0: DOWN, 1: DOWN, 2: DOWN });
const hibernated = reconciled(
  withSpec(
    { ...healthy(0), volumes: serving.volumes, status: serving.status },
    { replicas: 3, hibernated: true },
  ),
);
const refusal = { kind: 'Service', name: 'demo', message: 'exceeded quota' };

export const HEALTH_EXAMPLES: readonly HealthExample[] = [
  ['waits for its first pods', reconciled(allDown(notBootstrapped())), 'InProgress', 'Progressing'],
  [
    'waits for a backup',
    reconciled(notBootstrapped(3, { awaitRestore: 'yes' })),
    'InProgress',
    'Progressing',
  ],
  [
    'has a leader, but no ready pod yet',
    reconciled(withPods(restarting, { 0: { ready: false }, 1: { ready: false } })),
    'InProgress',
    'Progressing',
  ],
  ['serves', serving, 'Current', 'Healthy'],
  ['grows', reconciled(withReplicas(5, serving)), 'InProgress', 'Progressing'],
  ['has an outdated pod', reconciled(outdated), 'InProgress', 'Progressing'],
  ['leaves updates to its user', reconciled(withSpec(outdated, { rolls: false })), 'Current', 'Healthy'],
  ['restarts a pod', restarting, 'InProgress', 'Progressing'],
  ['restarts its only pod', reconciled(allDown(reconciled(healthy(1)))), 'InProgress', 'Progressing'],
  ['lacks a pod beyond the deadline', reconciled(stuck, 1_000), 'Failed', 'Degraded'],
  ['has a new spec after that', repaired, 'InProgress', 'Progressing'],
  ['is no better with the new spec', reconciled(repaired, PROGRESS_DEADLINE_MS), 'Failed', 'Degraded'],
  ['has just lost its quorum', reconciled(allDown(serving)), 'InProgress', 'Degraded'],
  ['has a refused object', reconciled(serving, 0, [refusal]), 'Failed', 'Degraded'],
  ['has an invalid spec', reconciled({ ...serving, faults: ['wrong'] }), 'Failed', 'Degraded'],
  ['lacks a Secret', reconciled({ ...serving, missingSecrets: ['mine'] }), 'InProgress', 'Progressing'],
  ['is paused', reconciled(withSpec(serving, { paused: true })), 'Current', 'Suspended'],
  ['is hibernated', hibernated, 'Current', 'Suspended'],
  ['wakes', reconciled(allDown({ ...serving, status: hibernated.status })), 'InProgress', 'Progressing'],
];
