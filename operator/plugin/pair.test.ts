import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PaxosCluster } from '../src/resource/paxos-cluster.ts';
import { parsePluginArguments } from './arguments.ts';
import { peerAddress } from './pair.ts';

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
  const cluster: unknown = {
    metadata: { name: 'demo', namespace: 'shop' },
    spec: { standby: { source: { endpoints: [endpoint] } } },
  };
  const address = peerAddress(parsed.line, cluster as PaxosCluster);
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
