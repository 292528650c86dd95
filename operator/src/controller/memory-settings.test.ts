import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inputExample } from '../desired/testing/input-example.ts';
import type { LooseObject } from './cluster-objects.ts';
import { readMemorySettings, withTemplateMemory } from './memory-settings.ts';

const statefulSet = (resources: object): LooseObject => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'demo', uid: 'u', resourceVersion: '1' },
  spec: {
    template: {
      spec: {
        containers: [
          { name: 'sidecar', resources: { limits: { memory: '1Mi' } } },
          { name: 'node', resources },
        ],
      },
    },
  },
});
const { spec } = inputExample({
  resources: { requests: { cpu: '2', memory: '200M' }, limits: { memory: '256Mi' } },
});

test('a held template keeps its memory, and gets all other resources of the spec', () => {
  const limited = statefulSet({ requests: { cpu: '1', memory: '1Gi' }, limits: { cpu: '1', memory: '1Gi' } });
  assert.equal(readMemorySettings(spec, { statefulSet: limited, pods: [] }).templateLimit, 2 ** 30);
  assert.deepEqual(withTemplateMemory(spec, { statefulSet: limited, pods: [] }).resources, {
    requests: { cpu: '2', memory: '1Gi' },
    limits: { memory: '1Gi' },
  });
});

test('a template without a limit allows any amount, and keeps none', () => {
  assert.deepEqual(readMemorySettings(spec, { statefulSet: statefulSet({}), pods: [] }), {
    request: 200_000_000,
    limit: 2 ** 28,
    quota: undefined,
    templateLimit: Infinity,
    readyLimit: Infinity,
  });
  assert.deepEqual(withTemplateMemory(spec, { statefulSet: statefulSet({}), pods: [] }).resources, {
    requests: { cpu: '2' },
  });
});

const pod = (memory: string, status: string): LooseObject => ({
  ...statefulSet({}),
  spec: { containers: [{ name: 'node', resources: { limits: { memory } } }] },
  status: { conditions: [{ type: 'Ready', status }] },
});

test('a limit stays held while the StatefulSet is being replaced', () => {
  const workload = { statefulSet: undefined, pods: [pod('1Gi', 'True')] };
  assert.equal(readMemorySettings(spec, workload).templateLimit, 2 ** 30);
  assert.deepEqual(withTemplateMemory(spec, workload).resources.limits, { memory: '1Gi' });
});

test('only a ready pod proves that its limit is enough', () => {
  const pods = [pod('1Gi', 'True'), pod('2Gi', 'True'), pod('256Mi', 'False')];
  assert.equal(readMemorySettings(spec, { statefulSet: undefined, pods }).readyLimit, 2 ** 30);
});
