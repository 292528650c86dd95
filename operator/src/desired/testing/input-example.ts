/** Example input for tests: a healthy cluster of three replicas. */
import assert from 'node:assert/strict';
import { parsePaxosCluster } from '../../resource/paxos-cluster.ts';
import { faultText } from '../../resource/schema/parse.ts';
import type { OwnedObject } from '../owned-object.ts';
import { IMAGE_USER } from '../pod-user.ts';
import { NO_TLS, wantedTls } from '../tls-settings.ts';
import type { DesiredStateInput } from '../desired-state-input.ts';
import { DEFAULT_NETWORK } from '../cluster-network.ts';

export function inputExample(spec: object = {}, more: Partial<DesiredStateInput> = {}): DesiredStateInput {
  const metadata = { name: 'demo', namespace: 'shop', uid: 'u-1', generation: 1, resourceVersion: '1' };
  const parsed = parsePaxosCluster({ metadata, spec });
  if (parsed.kind === 'faulty') assert.fail(parsed.faults.map(faultText).join('\n'));
  const tls = wantedTls({ metadata: more.metadata ?? metadata, spec: parsed.cluster.spec });
  return {
    metadata,
    spec: parsed.cluster.spec,
    podCount: parsed.cluster.spec.replicas,
    surplusVolumesGo: false,
    voterCount: parsed.cluster.spec.replicas,
    lostVoterCount: 0,
    leaderKnown: true,
    followerKnown: true,
    tls: { ...NO_TLS, pods: tls, clients: tls, isRequired: tls?.allowPlaintext === false },
    orders: { removedReplicas: [] },
    clusterSecret: 'c'.repeat(43),
    password: 'open sesame',
    userPasswords: new Map(),
    templateStorage: undefined,
    network: DEFAULT_NETWORK,
    podUser: IMAGE_USER,
    operator: { namespace: 'paxoskv-system', labels: { 'app.kubernetes.io/name': 'paxoskv-operator' } },
    served: { serviceMonitor: true, podMonitor: true, certificate: true },
    gateways: { exist: false, rollout: { clusterId: 'c'.repeat(32), generation: 1 } },
    ...more,
  };
}

/** A spec with all optional fields. */
export const FULL_SPEC = {
  replicas: 5,
  image: 'registry.example/paxoskv/node:0.1.0',
  imagePullSecrets: [{ name: 'registry' }],
  storage: { size: '20Gi', storageClassName: 'standard' },
  resources: { requests: { cpu: 1, memory: '2Gi' }, limits: { memory: '4Gi' } },
  scheduling: {
    nodeSelector: { 'kubernetes.io/os': 'linux' },
    tolerations: [{ key: 'dedicated', value: 'databases', effect: 'NoSchedule' }],
    topologySpreadConstraints: [
      { maxSkew: 1, topologyKey: 'kubernetes.io/hostname', whenUnsatisfiable: 'DoNotSchedule' },
    ],
    affinity: {
      podAntiAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [
          { weight: 1, podAffinityTerm: { topologyKey: 'kubernetes.io/hostname', labelSelector: {} } },
        ],
      },
    },
    priorityClassName: 'system-cluster-critical',
  },
  service: { type: 'LoadBalancer', annotations: { 'example.com/internal': 'true' } },
  monitoring: { monitor: 'ServiceMonitor', labels: { release: 'prometheus' } },
  networkPolicy: { clients: [{ namespaceSelector: {} }], monitors: [] },
  tls: { certManager: { issuerRef: { name: 'ca' } }, clientAuthoritySecretName: 'clients' },
  pod: {
    labels: { 'example.com/team': 'a' },
    annotations: { note: 'b' },
    env: [{ name: 'NODE_OPTIONS', value: '--no-warnings' }],
  },
  engine: { dataQuota: '1Gi', leaseReads: true },
} as const;

/** Returns the `spec` of an object, loosely typed for convenience. */
// oxlint-disable-next-line typescript/no-explicit-any -- a test names the fields that it expects
export function specOf(object: OwnedObject | undefined): any {
  assert.ok(object);
  return object['spec'];
}
