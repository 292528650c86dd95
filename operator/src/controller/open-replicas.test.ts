/** Which pod templates tell a replica that it may start without a password. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { podTemplate } from '../desired/pod-template.ts';
import { inputExample } from '../desired/testing/input-example.ts';
import type { LooseObject } from './cluster-objects.ts';
import { isOpenByDefault } from './open-replicas.ts';
import { readPodsAndVolumes } from './read-objects.ts';

type Template = ReturnType<typeof podTemplate>;

const OPEN = { auth: { enabled: false } };
const VARIABLE = { name: 'PAXOSKV_NO_AUTHENTICATION', value: 'true' };
const EARLIER = `registry.example/kv@sha256:${'6'.repeat(64)}`;
const LATER = 'registry.example/kv:stable';

const variablesOf = ({ spec }: Template) =>
  spec.containers[0]?.env?.filter(({ name }) => name === VARIABLE.name);

/** What the operator of release 0.6.0 wrote. */
function earlierTemplate(image: string): Template {
  const template = podTemplate(inputExample({ ...OPEN, image }));
  const containers = template.spec.containers.map((container) => ({
    ...container,
    env: (container.env ?? []).filter(({ name }) => name !== VARIABLE.name),
  }));
  return { ...template, spec: { ...template.spec, containers } };
}

const object = (name: string, fields: object): LooseObject => ({
  apiVersion: 'v1',
  kind: 'Object',
  metadata: { name, uid: name, resourceVersion: '1' },
  ...fields,
});

function nextTemplate(
  spec: object,
  live: Template | undefined,
  ofPods: readonly Template[] = [],
  exitCode?: number,
): Template {
  const input = inputExample(spec);
  const status = { containerStatuses: [{ name: 'node', lastState: { terminated: { exitCode } } }] };
  const workload = {
    statefulSet: live && object('demo', { spec: { template: live } }),
    pods: ofPods.map((template, ordinal) => object(`demo-${ordinal}`, { spec: template.spec, status })),
  };
  const { pods } = readPodsAndVolumes('demo', { ...workload, claims: [] });
  return podTemplate({ ...input, isOpenByDefault: isOpenByDefault(input.spec.image, workload, pods) });
}

test('a new cluster gets the variable only if its authentication is switched off, and never an option', () => {
  assert.deepEqual(variablesOf(nextTemplate(OPEN, undefined)), [VARIABLE]);
  assert.deepEqual(variablesOf(nextTemplate({}, undefined)), []);
  assert.doesNotMatch(JSON.stringify(nextTemplate(OPEN, undefined)), /--no-authentication/);
});

test('a cluster gets the variable when its authentication is switched off, and loses it again', () => {
  const guarded = nextTemplate({}, undefined);
  const open = nextTemplate(OPEN, guarded, [guarded]);
  assert.deepEqual(variablesOf(open), [VARIABLE]);
  assert.deepEqual(nextTemplate({}, open, [open]), guarded);
});

test('an upgrade of the operator leaves the template unchanged, also while no pod runs', () => {
  const earlier = earlierTemplate(EARLIER);
  for (const pods of [[earlier], []])
    assert.deepEqual(nextTemplate({ ...OPEN, image: EARLIER }, earlier, pods), earlier);
});

test('a new image gets the variable, and a rollback spares the pods that have not restarted yet', () => {
  const earlier = earlierTemplate(EARLIER);
  const later = nextTemplate({ ...OPEN, image: LATER }, earlier, [earlier, earlier]);
  assert.deepEqual(variablesOf(later), [VARIABLE]);
  assert.deepEqual(nextTemplate({ ...OPEN, image: LATER }, later, [earlier, later]), later);
  assert.deepEqual(nextTemplate({ ...OPEN, image: EARLIER }, later, [earlier, later]), earlier);
});

test('an image that refuses to start without the variable gets it, and keeps it', () => {
  const spec = { ...OPEN, image: LATER };
  const without = earlierTemplate(LATER);
  assert.deepEqual(nextTemplate(spec, without, [without], 137), without);
  const repaired = nextTemplate(spec, without, [without], 2);
  assert.deepEqual(variablesOf(repaired), [VARIABLE]);
  assert.deepEqual(nextTemplate(spec, repaired, [without, repaired]), repaired);
});

test('the variable occurs once if the spec sets it too', () => {
  assert.deepEqual(variablesOf(nextTemplate({ ...OPEN, pod: { env: [VARIABLE] } }, undefined)), [VARIABLE]);
});
