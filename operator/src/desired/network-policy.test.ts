import assert from 'node:assert/strict';
import { test } from 'node:test';
import { podSelector } from './labels.ts';
import { networkPolicy } from './network-policy.ts';
import { CLIENT_PORTS, type PortName, PORTS } from './ports.ts';
import { specOf, inputExample } from './testing/input-example.ts';

interface IngressRule {
  readonly from?: readonly object[];
  readonly ports: readonly { readonly port: number }[];
}

/**
 * The peers that may reach a port, or `all`. Ports must be numbers, since some networks (OVN) block named
 * ones.
 */
function whoReaches(name: PortName, rules: readonly IngressRule[]): unknown {
  const rule = rules.filter(({ ports }) => ports.some(({ port }) => port === PORTS[name]));
  if (rule.some(({ from }) => from === undefined)) return 'all';
  return rule.flatMap(({ from }) => from ?? []);
}

const PEERS = { podSelector: { matchLabels: podSelector('demo') } };
const OPERATOR = {
  namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'paxoskv-system' } },
  podSelector: { matchLabels: { 'app.kubernetes.io/name': 'paxoskv-operator' } },
};
const SCRAPERS = {
  namespaceSelector: {},
  podSelector: {
    matchExpressions: [
      {
        key: 'app.kubernetes.io/name',
        operator: 'In',
        values: ['prometheus', 'prometheus-agent', 'vmagent', 'alloy', 'alloy-metrics'],
      },
    ],
  },
};

test('networkPolicy() opens peer ports to replicas, client ports to all, and the admin port to the operator and monitors', () => {
  const { ingress, podSelector: pods, policyTypes } = specOf(networkPolicy(inputExample()));
  assert.deepEqual(pods.matchLabels, podSelector('demo'));
  assert.deepEqual(policyTypes, ['Ingress']);
  assert.deepEqual(whoReaches('peer', ingress), [PEERS]);
  assert.deepEqual(whoReaches('admin', ingress), [PEERS, OPERATOR, SCRAPERS]);
  for (const port of CLIENT_PORTS) assert.equal(whoReaches(port, ingress), 'all');
});

test('networkPolicy() allows the peers in the spec, and only the replicas if the list is empty', () => {
  const shop = { podSelector: { matchLabels: { app: 'shop' } } };
  const named = specOf(networkPolicy(inputExample({ networkPolicy: { clients: [shop], monitors: [shop] } })));
  assert.deepEqual(whoReaches('redis', named.ingress), [PEERS, shop]);
  assert.deepEqual(whoReaches('admin', named.ingress), [PEERS, OPERATOR, shop]);
  const closed = specOf(networkPolicy(inputExample({ networkPolicy: { clients: [], monitors: [] } })));
  for (const port of CLIENT_PORTS) assert.deepEqual(whoReaches(port, closed.ingress), [PEERS]);
  assert.deepEqual(whoReaches('admin', closed.ingress), [PEERS, OPERATOR]);
});

test('networkPolicy() opens the admin port to all if the operator runs outside of Kubernetes, and can be turned off', () => {
  const outside = specOf(networkPolicy(inputExample({}, { operator: undefined })));
  assert.equal(whoReaches('admin', outside.ingress), 'all');
  assert.equal(networkPolicy(inputExample({ networkPolicy: { enabled: false } })), undefined);
});
