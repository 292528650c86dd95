import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parsePaxosCluster } from '../resource/paxos-cluster.ts';
import { clusterSummary } from './cluster-summary.ts';
import { seedSource } from './live-standby.ts';

const metadata = { name: 'demo', namespace: 'shop', uid: 'u', resourceVersion: '1' };
const source = { archive: { volume: { claimName: 'backups' } } };

function seeds(changes: object): boolean {
  const parsed = parsePaxosCluster({ metadata, spec: { standby: { source } }, ...changes });
  assert.ok(parsed.kind === 'parsed');
  return seedSource(parsed.cluster) !== undefined;
}

test('only a cluster that has no data and no other way to get it is seeded', () => {
  assert.ok(seeds({}));
  for (const changes of [
    { status: { clusterId: 'c' } },
    { status: { bootstrap: { clusterId: 'c', seed: 's' } } },
    { spec: { standby: { source, seed: false } } },
    { spec: { standby: { source }, bootstrap: { recovery: { source: source.archive } } } },
    { metadata: { ...metadata, annotations: { 'paxoskv.dev/await-restore': 'yes' } } },
  ])
    assert.ok(!seeds(changes), JSON.stringify(changes));
});

test('the metrics do not report a standby as a cluster that refuses writes', () => {
  const writable = ['NotPrimary', 'DiskFull'].map((reason) => {
    const status = { conditions: [{ type: 'Writable', status: 'False', reason }] };
    return clusterSummary({ apiVersion: '', kind: '', metadata, status }).conditions.Writable;
  });
  assert.deepEqual(writable, [undefined, false]);
});
