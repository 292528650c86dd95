import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LooseObject } from './cluster-objects.ts';
import { clusterSummary } from './cluster-summary.ts';

function resource(fields: object): LooseObject {
  const metadata = { name: 'orders', namespace: 'shop', uid: 'u', resourceVersion: '1' };
  return { apiVersion: 'paxoskv.dev/v1alpha1', kind: 'PaxosCluster', metadata, ...fields };
}

function condition(type: string, status: string): object {
  const lastTransitionTime = '2026-01-01T00:00:00Z';
  return { type, status, reason: 'Because', message: '', lastTransitionTime };
}

test('clusterSummary() summarizes the status', () => {
  const conditions = [
    condition('Available', 'True'),
    condition('Degraded', 'False'),
    condition('StorageReady', 'Unknown'),
  ];
  const summary = clusterSummary(
    resource({ spec: { replicas: 5 }, status: { readyReplicas: 4, leader: 'orders-2', conditions } }),
  );
  assert.equal(summary.namespace, 'shop');
  assert.equal(summary.name, 'orders');
  assert.equal(summary.replicasWanted, 5);
  assert.equal(summary.replicasReady, 4);
  assert.equal(summary.hasLeader, true);
  assert.equal(summary.conditions.Available, true);
  assert.equal(summary.conditions.Degraded, false);
  assert.equal(summary.conditions.StorageReady, undefined);
});

test('clusterSummary() of an empty status knows nothing', () => {
  const summary = clusterSummary(resource({ spec: { replicas: 3 } }));
  assert.equal(summary.replicasReady, 0);
  assert.equal(summary.hasLeader, false);
  assert.deepEqual(new Set(Object.values(summary.conditions)), new Set([undefined]));
});

test('clusterSummary() summarizes the status although the spec is invalid', () => {
  const conditions = [condition('Available', 'True'), condition('SpecValid', 'False')];
  const summary = clusterSummary(resource({ spec: { replicas: 'many' }, status: { conditions } }));
  assert.equal(summary.replicasWanted, undefined);
  assert.equal(summary.conditions.Available, true);
  assert.equal(summary.conditions.SpecValid, false);
});

test('an archiver that reports a failure is up, and one that should not run is neither up nor down', () => {
  const found = ['BackupFailed', 'NoAnswer', 'ArchiverFailing', 'Hibernated', 'NotAskedFor'].map((reason) => {
    const conditions = [{ ...condition('BackupsReady', 'Unknown'), reason }];
    return clusterSummary(resource({ status: { conditions } })).archiverUp;
  });
  assert.deepEqual(found, [true, false, false, undefined, undefined]);
});

test('a protection that the spec does not ask for counts as unknown, so that no alert fires', () => {
  const conditions = ['GatewaysReady', 'Hibernated'].map((type) => ({
    ...condition(type, 'False'),
    reason: 'NotAskedFor',
  }));
  const found = clusterSummary(resource({ status: { conditions } })).conditions;
  assert.deepEqual([found.GatewaysReady, found.Hibernated], [undefined, false]);
});

test('the problem of another shard does not count for shard 0', () => {
  const conditions = [
    { ...condition('Available', 'False'), reason: 'ShardUnavailable' },
    { ...condition('Degraded', 'True'), reason: 'ShardDegraded' },
  ];
  const { Available, Degraded } = clusterSummary(resource({ status: { conditions } })).conditions;
  assert.deepEqual([Available, Degraded], [true, false]);
});
