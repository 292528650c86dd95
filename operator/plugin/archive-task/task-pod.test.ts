import assert from 'node:assert/strict';
import { test } from 'node:test';
import { archiverDeployment } from '../../src/desired/archive/archiver.ts';
import type { DesiredStateInput } from '../../src/desired/desired-state-input.ts';
import { networkPolicy } from '../../src/desired/network-policy.ts';
import { inputExample } from '../../src/desired/testing/input-example.ts';
import type { PaxosCluster } from '../../src/resource/paxos-cluster.ts';
import { type TaskName, type TaskPod, taskPod } from './task-pod.ts';

const SPEC = {
  backup: { destination: { volume: { claimName: 'backups', path: 'shop' } } },
  resources: { limits: { cpu: '2', memory: '4Gi' } },
  networkPolicy: { clients: [] },
};

function podOf(task: TaskName, memory?: string, input = inputExample(SPEC)): TaskPod {
  const backup = input.spec.backup ?? assert.fail();
  const archiver = archiverDeployment(input, backup, { overlaps: true });
  const cluster = { metadata: input.metadata, spec: input.spec } as PaxosCluster;
  return taskPod(cluster, archiver, { task, podName: 'demo-task', memory });
}

function openPorts(input: DesiredStateInput, { manifest }: TaskPod): unknown[] {
  const admits = (labels: object | undefined): boolean =>
    labels !== undefined &&
    Object.entries(labels).every(([key, value]) => manifest.metadata.labels?.[key] === value);
  return (networkPolicy(input)?.spec?.ingress ?? [])
    .filter(({ from }) => from?.some(({ podSelector }) => admits(podSelector?.matchLabels)))
    .flatMap(({ ports = [] }) => ports.map(({ port }) => port));
}

test("the pod of restore-keys has the secrets, the archive and a replica's memory, but no data volume", () => {
  const { manifest, options } = podOf('restore-keys');
  const [container] = manifest.spec.containers ?? [];
  assert.deepEqual(
    container?.volumeMounts?.map(({ name, readOnly }) => [name, readOnly]),
    [...['archive', 'cluster-secret', 'auth'].map((name) => [name, true]), ['scratch', undefined]],
  );
  assert.equal(container?.resources?.limits?.['memory'], '4Gi');
  assert.deepEqual(
    options.map((option) => option.replace(/=.*/, '')),
    ['--from', '--endpoints', '--cluster-secret-file', '--password-file'],
  );
  assert.equal(options[0], '--from=/archive/shop');
});

test('the pod of archive events has only the archive, and the memory that the user chooses', () => {
  const { manifest, options } = podOf('archive-events', '8Gi');
  assert.deepEqual(options, ['--from=/archive/shop']);
  assert.deepEqual(manifest.spec.containers[0]?.resources, {
    requests: { memory: '8Gi' },
    limits: { cpu: '2', memory: '8Gi' },
  });
  assert.deepEqual(openPorts(inputExample(SPEC), podOf('archive-events')), []);
});

test('the NetworkPolicy of every shard admits the pod of restore-keys, even if it admits no client', () => {
  const first = inputExample({ ...SPEC, shards: 2 });
  const second = inputExample({ ...SPEC, shardOf: { name: 'demo', shard: 1 } });
  const pod = podOf('restore-keys', undefined, first);
  for (const input of [first, { ...second, metadata: { ...second.metadata, name: 'demo-s1' } }])
    assert.deepEqual(openPorts(input, pod), [9379, 6379, 8379, 5379]);
});
