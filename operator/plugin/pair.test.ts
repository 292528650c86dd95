import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PaxosCluster } from '../src/resource/paxos-cluster.ts';
import { parsePluginArguments } from './arguments.ts';
import { mayRead, peerAddress } from './pair.ts';

function clusterWith(endpoint: string, status: object = {}, hosts: string[] = []): PaxosCluster {
  const spec = { service: {}, standby: { source: { endpoints: [endpoint] }, access: { hosts } } };
  const cluster: unknown = { metadata: { name: 'demo', namespace: 'shop' }, spec, status };
  return cluster as PaxosCluster;
}

function addressOf(endpoint: string, ...options: string[]): string | undefined {
  const parsed = parsePluginArguments([
    'standby',
    'status',
    'demo',
    '--context=east',
    '--token=t',
    '--kubeconfig=k',
    ...options,
  ]);
  assert.ok(typeof parsed !== 'string');
  const address = peerAddress(parsed.line, clusterWith(endpoint));
  return (
    address &&
    [address.name, ...['namespace', 'context', 'kubeconfig', 'token'].flatMap(address.texts)].join(' ')
  );
}

test('a Service in the spec names the other cluster, and an external address does not', () => {
  assert.equal(addressOf('copy-replication.spare.svc:9379'), 'copy spare east k t');
  assert.equal(addressOf('copy-replication:9379'), 'copy shop east k t');
  assert.equal(addressOf('copy-replication.example.com:9379'), undefined);
});

test("another Kubernetes cluster does not get this one's credentials", () => {
  assert.equal(addressOf('kv.example.com:9379', '--peer-context=west'), 'demo shop west k');
  assert.equal(addressOf('kv.example.com:9379', '--peer-kubeconfig=w', '--peer=copy'), 'copy shop w');
});

test('a cluster is not paired with one that cannot be its source', () => {
  const other = clusterWith('', { clusterId: 'a' });
  assert.ok(mayRead(clusterWith('demo-replication.shop.svc:9379'), other));
  assert.ok(mayRead(clusterWith('kv.example.com:9379'), other));
  assert.ok(!mayRead(clusterWith('demo-replication.spare.svc:9379'), other));
  assert.ok(!mayRead(clusterWith('kv.example.com:9379', { standby: { primary: 'b' } }), other));
});

test('a primary is not paired with a further standby at another external address', () => {
  const north = clusterWith('east.example.com:9379', {}, ['north.example.com', '2001:db8::1']);
  assert.ok(!mayRead(clusterWith('west.example.com:9379'), north));
  assert.ok(mayRead(clusterWith('north.example.com:9379'), north));
  assert.ok(mayRead(clusterWith('[2001:db8::1]:9379'), north));
});
