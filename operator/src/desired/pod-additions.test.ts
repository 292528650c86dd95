import assert from 'node:assert/strict';
import { test } from 'node:test';
import { POD_ADDITIONS } from '../resource/testing/accepted-specs.ts';
import { UNPRIVILEGED } from './pod-additions.ts';
import { statefulSet } from './stateful-set.ts';
import { inputExample, specOf } from './testing/input-example.ts';

const templateOf = (spec: object) => specOf(statefulSet(inputExample(spec))).template;

test('an empty pod template restarts no pod', () => {
  assert.deepEqual(templateOf({ podTemplate: { metadata: {}, spec: {} }, readService: {} }), templateOf({}));
});

test("a pod template adds to the operator's pod and takes nothing away", () => {
  const plain = templateOf({}).spec;
  const [replica] = plain.containers;
  const [sidecar, added] = POD_ADDITIONS.containers;
  const { spec } = templateOf({
    pod: { env: [{ name: 'NODE_NAME', value: 'replaced' }] },
    podTemplate: { spec: POD_ADDITIONS },
  });
  assert.deepEqual(spec, {
    ...plain,
    terminationGracePeriodSeconds: 60,
    hostAliases: POD_ADDITIONS.hostAliases,
    securityContext: { ...plain.securityContext, supplementalGroups: [7] },
    initContainers: [
      { ...POD_ADDITIONS.initContainers[0], securityContext: UNPRIVILEGED },
      ...plain.initContainers,
    ],
    containers: [
      {
        ...replica,
        env: [...replica.env, ...added.env],
        volumeMounts: [...replica.volumeMounts, ...added.volumeMounts],
      },
      { ...sidecar, securityContext: UNPRIVILEGED },
    ],
    volumes: [...plain.volumes, ...POD_ADDITIONS.volumes],
  });
});
