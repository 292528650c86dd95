import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  CLUSTER,
  kindsOf,
  notBootstrapped,
  NOW_MS,
  podExample,
  volumeExample,
} from '../../../testing/observed-example.ts';
import { decide } from '../decide.ts';
import type { Observed, ObservedVolume, PendingClaim } from '../observed.ts';

const TEMPLATE_MS = NOW_MS - 5_000;
const PENDING: PendingClaim = {
  createdMs: NOW_MS - 60_000,
  replaceable: true,
};

/** One pod that waits for its claim. A class of null stands for the default class. */
function waiting(
  specClass: string | null,
  templateClass: string | null,
  claim: Partial<ObservedVolume> = {},
): Observed {
  const base = notBootstrapped(1);
  const asked = { size: '1Gi', storageClassName: templateClass ?? undefined };
  const claimTemplate = { ...asked, asked, createdMs: TEMPLATE_MS };
  const observed = {
    ...base,
    spec: {
      ...base.spec,
      storage: { size: '1Gi', ...(specClass !== null && { storageClassName: specClass }) },
    },
    statefulSet: {
      name: 'demo',
      uid: 'set',
      replicas: 1,
      updateRevision: 'new',
      current: true,
      claimTemplate,
    },
    pods: [podExample(0, { ready: false, running: false, waitingReason: 'Pending' })],
    volumes: [
      volumeExample(0, {
        bound: false,
        clusterId: undefined,
        replicaId: undefined,
        capacity: undefined,
        requested: { size: '1Gi', storageClassName: 'standrd' },
        pending: PENDING,
        ...claim,
      }),
    ],
    reports: new Map(),
  };
  return { ...observed, status: decide(observed).status };
}

test('a claim that gets no volume is reported with its class', () => {
  const { actions, status } = decide(waiting('standrd', 'standrd'));
  assert.deepEqual(actions, []);
  const storage = status.conditions.find(({ type }) => type === 'StorageReady');
  assert.match(
    storage?.message ?? '',
    /^data-demo-0 is waiting for a volume of 1Gi from the StorageClass "standrd"/,
  );
});

test('a corrected class replaces the StatefulSet first, and then the claim with its pod', () => {
  for (const corrected of ['standard', null]) {
    assert.deepEqual(decide(waiting(corrected, 'standrd')).actions, [
      { kind: 'deleteStatefulSet', statefulSet: { name: 'demo', uid: 'set' } },
    ]);
    assert.deepEqual(decide(waiting(corrected, corrected)).actions, [
      {
        kind: 'deletePendingClaim',
        claim: { name: 'data-demo-0', uid: 'volume-0', resourceVersion: '1' },
        pod: { name: 'demo-0', uid: 'pod-0' },
      },
    ]);
  }
});

test('a retained claim of a size that nothing can provide is replaced, too', () => {
  const requested = { storageClassName: 'standard', size: '1Pi' };
  assert.deepEqual(kindsOf(decide(waiting('standard', 'standard', { requested })).actions), [
    'deletePendingClaim',
  ]);
});

for (const [what, observed] of Object.entries({
  'has a volume': waiting('standard', 'standard', { bound: true, pending: undefined }),
  'has lost its volume': waiting('standard', 'standard', { pending: undefined }),
  'belongs to a cluster': waiting('standard', 'standard', { clusterId: CLUSTER }),
  'a user has created': waiting('standard', 'standard', { pending: { ...PENDING, replaceable: false } }),
  'got the default class from Kubernetes': waiting(null, null, {
    pending: { ...PENDING, createdMs: TEMPLATE_MS },
  }),
  'is being deleted': waiting('standard', 'standard', { deleting: true }),
})) {
  test(`a claim that ${what} is not deleted`, () => {
    assert.deepEqual(decide(observed).actions, []);
  });
}

test('a class that an admission policy has put into the template is left alone', () => {
  const { statefulSet, ...observed } = waiting(null, 'standrd');
  assert.ok(statefulSet?.claimTemplate);
  const claimTemplate = { ...statefulSet.claimTemplate, asked: { size: '1Gi' } };
  assert.deepEqual(decide({ ...observed, statefulSet: { ...statefulSet, claimTemplate } }).actions, []);
});

test('the StatefulSet stays until it has given up its claims, and the status has recorded the edit', () => {
  const { statefulSet, ...observed } = waiting('standard', 'standrd');
  assert.ok(statefulSet);
  assert.deepEqual(decide({ ...observed, statefulSet: { ...statefulSet, current: false } }).actions, []);
  assert.deepEqual(decide({ ...observed, statefulSet, status: notBootstrapped().status }).actions, []);
});
