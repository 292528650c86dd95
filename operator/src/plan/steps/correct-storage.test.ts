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
const MISSPELT: PendingClaim = {
  size: '1Gi',
  storageClassName: 'standrd',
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
  const claimTemplate = {
    size: '1Gi',
    createdMs: TEMPLATE_MS,
    ...(templateClass === null ? {} : { storageClassName: templateClass }),
  };
  return {
    ...base,
    spec: { ...base.spec, storageClassName: specClass ?? undefined },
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
        pending: MISSPELT,
        ...claim,
      }),
    ],
    reports: new Map(),
  };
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
  const pending = { ...MISSPELT, storageClassName: 'standard', size: '1Pi' };
  assert.deepEqual(kindsOf(decide(waiting('standard', 'standard', { pending })).actions), [
    'deletePendingClaim',
  ]);
});

for (const [what, observed] of Object.entries({
  'has a volume': waiting('standard', 'standard', { bound: true, pending: undefined }),
  'has lost its volume': waiting('standard', 'standard', { pending: undefined }),
  'belongs to a cluster': waiting('standard', 'standard', { clusterId: CLUSTER }),
  'a user has created': waiting('standard', 'standard', { pending: { ...MISSPELT, replaceable: false } }),
  'got the default class from Kubernetes': waiting(null, null, {
    pending: { ...MISSPELT, createdMs: TEMPLATE_MS },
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
  const claimTemplate = { ...statefulSet.claimTemplate, askedClass: '' };
  assert.deepEqual(decide({ ...observed, statefulSet: { ...statefulSet, claimTemplate } }).actions, []);
});
