/** Invalid specs, for tests of the parser and of a real API server, which must agree. */
import { REFUSED_EXPOSURES } from './external-specs.ts';
import { REFUSED_ADDITIONS } from './refused-additions.ts';
import { REFUSED_BACKUPS } from './refused-backups.ts';
import { REFUSED_GATEWAYS } from './refused-gateways.ts';
import { REFUSED_SHARDS } from './shard-specs.ts';
import { REFUSED_STANDBYS } from './standby-specs.ts';

/** An invalid spec, and the expected error. */
export interface RefusedSpec {
  readonly what: string;
  readonly spec: Readonly<Record<string, unknown>>;
  /** The name of the object, by default `case`. */
  readonly name?: string;
  /** The invalid field. */
  readonly path: string;
  /** The beginning of the message, if the error comes from a rule of the schema. */
  readonly must?: string;
  /** The message of the API server for other errors. */
  readonly server?: string;
  /** Only the API server reports this error, since the parser drops unknown fields and accepts stored specs. */
  readonly serverOnly?: true;
}

const WORKERS = { key: 'pool', operator: 'In', values: ['workers'] };
const HOST = 'kubernetes.io/hostname';

function nodeAffinity(...matchExpressions: readonly unknown[]) {
  const nodeSelectorTerms = [{ matchExpressions }];
  return {
    scheduling: {
      affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } },
    },
  };
}

const NODE_EXPRESSION =
  'spec.scheduling.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[0]';
const PREFERRED = 'preferredDuringSchedulingIgnoredDuringExecution';
const REQUIRED = 'requiredDuringSchedulingIgnoredDuringExecution';

const tolerating = (toleration: unknown) => ({ scheduling: { tolerations: [toleration] } });
const spread = (constraint: unknown) => ({ scheduling: { topologySpreadConstraints: [constraint] } });

const env = (...variables: readonly unknown[]) => ({ pod: { env: variables } });

export const REFUSED_SPECS: readonly RefusedSpec[] = [
  ...REFUSED_ADDITIONS,
  // --- Size and image ---
  {
    what: 'an even number of replicas',
    spec: { replicas: 2 },
    path: 'spec.replicas',
    must: 'must be 1, 3, 5 or 7',
  },
  {
    what: 'no replica',
    spec: { replicas: 0 },
    path: 'spec.replicas',
    must: 'must not be 0: to stop all pods and keep the data, set spec.hibernated to true',
  },
  {
    what: 'a key without its Secret',
    spec: { auth: { secretKey: 'redis' } },
    path: 'spec.auth.secretKey',
    must: 'must be absent without secretName',
  },
  {
    what: 'a path as the key of a Secret',
    spec: { auth: { secretName: 'vault', secretKey: '../redis' } },
    path: 'spec.auth.secretKey',
    must: 'must be a key of a Secret',
  },
  {
    what: 'too many replicas',
    spec: { replicas: 9 },
    path: 'spec.replicas',
    server: 'less than or equal to 7',
  },
  {
    what: 'replicas in words',
    spec: { replicas: 'three' },
    path: 'spec.replicas',
    server: 'must be of type integer',
  },
  {
    what: 'an image without a version',
    spec: { image: 'paxoskv/node' },
    path: 'spec.image',
    must: 'must be an image with a tag or a digest',
  },
  {
    what: 'the latest image',
    spec: { image: 'registry.example:5000/paxoskv/node:latest' },
    path: 'spec.image',
    must: 'must name a version',
  },
  {
    what: 'an image with a blank',
    spec: { image: 'paxoskv/node: 0.1.0' },
    path: 'spec.image',
    must: 'must be an image with a tag or a digest',
  },
  {
    what: 'an image with half a digest',
    spec: { image: 'paxoskv/node@sha256:abcd' },
    path: 'spec.image',
    must: 'must be an image with a tag or a digest',
  },
  {
    what: 'a pull policy of its own',
    spec: { imagePullPolicy: 'Sometimes' },
    path: 'spec.imagePullPolicy',
    server: 'supported values: "Always", "IfNotPresent", "Never"',
  },
  {
    what: 'a pull secret that is no name',
    spec: { imagePullSecrets: [{ name: 'My Secret' }] },
    path: 'spec.imagePullSecrets[0].name',
    must: 'must be an object name',
  },
  {
    what: 'a pull secret twice',
    spec: { imagePullSecrets: [{ name: 'one' }, { name: 'one' }] },
    path: 'spec.imagePullSecrets',
    server: 'Duplicate value',
  },

  // --- Storage ---
  {
    what: 'a size in words',
    spec: { storage: { size: 'ten' } },
    path: 'spec.storage.size',
    must: 'must be a quantity',
  },
  {
    what: 'a size without a unit',
    spec: { storage: { size: 10 } },
    path: 'spec.storage.size',
    server: 'must be of type string',
  },
  {
    what: 'a size too small',
    spec: { storage: { size: '100Mi' } },
    path: 'spec.storage.size',
    must: 'must be at least 256Mi',
  },
  {
    what: 'a negative size',
    spec: { storage: { size: '-1Gi' } },
    path: 'spec.storage.size',
    must: 'must be a quantity',
  },
  {
    what: 'a maximum size below the size',
    spec: { storage: { size: '2Gi', maxSize: '2000Mi' } },
    path: 'spec.storage.maxSize',
    must: 'must not be less than size',
  },
  {
    what: 'a maximum size in words',
    spec: { storage: { maxSize: '1 TB' } },
    path: 'spec.storage.maxSize',
    must: 'must be a quantity',
  },
  {
    what: 'a class that is no name',
    spec: { storage: { storageClassName: 'Fast_SSD' } },
    path: 'spec.storage.storageClassName',
    must: 'must be an object name',
  },
  {
    what: 'a policy of its own for deletion',
    spec: { storage: { retentionPolicy: { whenDeleted: 'Keep' } } },
    path: 'spec.storage.retentionPolicy.whenDeleted',
    server: 'supported values: "Retain", "Delete"',
  },
  {
    what: 'a policy of its own for scaling',
    spec: { storage: { retentionPolicy: { whenScaled: 'retain' } } },
    path: 'spec.storage.retentionPolicy.whenScaled',
    server: 'supported values: "Retain", "Delete"',
  },

  // --- Resources ---
  {
    what: 'an amount in words',
    spec: { resources: { limits: { cpu: 'lots' } } },
    path: 'spec.resources.limits.cpu',
    server: 'should match',
  },
  {
    what: 'a negative number of processors',
    spec: { resources: { requests: { cpu: -0.5 } } },
    path: 'spec.resources.requests.cpu',
    server: 'greater than or equal to 0',
  },
  ...['1GB', '-1Gi', -1].map((memory) => ({
    what: `${memory} as an amount of memory`,
    spec: { resources: { requests: { memory } } },
    path: 'spec.resources.requests.memory',
    must: 'must be a quantity',
  })),
  {
    what: 'more memory asked for than allowed',
    spec: { resources: { requests: { memory: '2Gi' }, limits: { memory: '2G' } } },
    path: 'spec.resources',
    must: 'must not set the memory request above the memory limit',
  },
  {
    what: 'more disk asked for than allowed',
    spec: { resources: { requests: { 'ephemeral-storage': '2Gi' }, limits: { 'ephemeral-storage': '1Gi' } } },
    path: 'spec.resources',
    must: 'must not set the ephemeral-storage request above the ephemeral-storage limit',
  },
  {
    what: 'too little memory',
    spec: { resources: { limits: { memory: '64Mi' } } },
    path: 'spec.resources.limits.memory',
    must: 'must be at least 128Mi',
  },
  {
    what: 'a resource that a replica has no use for',
    spec: { resources: { limits: { gpu: 1 } } },
    path: 'spec.resources.limits.gpu',
    server: 'unknown field',
    serverOnly: true,
  },

  {
    what: 'a node label that is no key',
    spec: { scheduling: { nodeSelector: { 'my pool': 'a' } } },
    path: 'spec.scheduling.nodeSelector',
    must: 'must have keys of at most 63 letters',
  },
  {
    what: 'a node label with a value that is none',
    spec: { scheduling: { nodeSelector: { pool: 'a b' } } },
    path: 'spec.scheduling.nodeSelector[pool]',
    must: 'must be a label value',
  },
  {
    what: 'a toleration that compares nothing',
    spec: tolerating({ key: 'a', operator: 'Exists', value: 'b' }),
    path: 'spec.scheduling.tolerations[0].value',
    must: 'must be absent with the operator Exists',
  },
  {
    what: 'a toleration of nothing',
    spec: tolerating({ value: 'b' }),
    path: 'spec.scheduling.tolerations[0].operator',
    must: 'must be Exists if there is no key',
  },
  {
    what: 'tolerationSeconds without the effect NoExecute',
    spec: tolerating({ key: 'a', operator: 'Exists', tolerationSeconds: 5 }),
    path: 'spec.scheduling.tolerations[0].tolerationSeconds',
    must: 'must be absent unless the effect is NoExecute',
  },
  {
    what: 'a taint without such an effect',
    spec: tolerating({ key: 'a', operator: 'Exists', effect: 'NoRun' }),
    path: 'spec.scheduling.tolerations[0].effect',
    server: 'supported values: "NoSchedule", "PreferNoSchedule", "NoExecute"',
  },
  {
    what: 'a skew of none',
    spec: spread({ maxSkew: 0, topologyKey: HOST, whenUnsatisfiable: 'DoNotSchedule' }),
    path: 'spec.scheduling.topologySpreadConstraints[0].maxSkew',
    server: 'greater than or equal to 1',
  },
  {
    what: 'a spread over nothing',
    spec: spread({ maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule' }),
    path: 'spec.scheduling.topologySpreadConstraints[0].topologyKey',
    server: 'Required value',
  },
  {
    what: 'a spread that does not know what it wants',
    spec: spread({ maxSkew: 1, topologyKey: HOST, whenUnsatisfiable: 'Never' }),
    path: 'spec.scheduling.topologySpreadConstraints[0].whenUnsatisfiable',
    server: 'supported values: "DoNotSchedule", "ScheduleAnyway"',
  },
  {
    what: 'places that need not be there',
    spec: spread({ maxSkew: 1, topologyKey: HOST, whenUnsatisfiable: 'ScheduleAnyway', minDomains: 3 }),
    path: 'spec.scheduling.topologySpreadConstraints[0].minDomains',
    must: 'must be absent unless whenUnsatisfiable is DoNotSchedule',
  },
  {
    what: 'affinity to no value',
    spec: nodeAffinity({ key: 'pool', operator: 'In' }),
    path: `${NODE_EXPRESSION}.values`,
    must: 'must be set with In',
  },
  {
    what: 'affinity to a value that is not compared',
    spec: nodeAffinity({ ...WORKERS, operator: 'Exists' }),
    path: `${NODE_EXPRESSION}.values`,
    must: 'must be set with In',
  },
  {
    what: 'affinity to more than two numbers',
    spec: nodeAffinity({ key: 'cores', operator: 'Gt', values: ['1', '2'] }),
    path: `${NODE_EXPRESSION}.values`,
    must: 'must have exactly one value with Gt and Lt',
  },
  {
    what: 'affinity by an operator of its own',
    spec: nodeAffinity({ ...WORKERS, operator: 'Like' }),
    path: `${NODE_EXPRESSION}.operator`,
    server: 'supported values',
  },
  {
    what: 'affinity to no term',
    spec: { scheduling: { affinity: { nodeAffinity: { [REQUIRED]: { nodeSelectorTerms: [] } } } } },
    path: `spec.scheduling.affinity.nodeAffinity.${REQUIRED}.nodeSelectorTerms`,
    server: 'at least 1 items',
  },
  {
    what: 'a wish without weight',
    spec: {
      scheduling: {
        affinity: {
          podAntiAffinity: { [PREFERRED]: [{ weight: 0, podAffinityTerm: { topologyKey: HOST } }] },
        },
      },
    },
    path: `spec.scheduling.affinity.podAntiAffinity.${PREFERRED}[0].weight`,
    server: 'greater than or equal to 1',
  },
  {
    what: 'nearness without a place',
    spec: { scheduling: { affinity: { podAffinity: { [REQUIRED]: [{}] } } } },
    path: `spec.scheduling.affinity.podAffinity.${REQUIRED}[0].topologyKey`,
    server: 'Required value',
  },
  {
    what: 'a node affinity with an invalid label key',
    spec: nodeAffinity({ ...WORKERS, key: 'node pool' }),
    path: 'spec.scheduling.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[0].key',
    server: 'should match',
  },
  {
    what: 'a selector with an invalid label value',
    spec: { networkPolicy: { clients: [{ podSelector: { matchLabels: { app: 'my shop' } } }] } },
    path: 'spec.networkPolicy.clients[0].podSelector.matchLabels[app]',
    server: 'should match',
  },
  {
    what: 'a priority class that is no name',
    spec: { scheduling: { priorityClassName: 'Very High' } },
    path: 'spec.scheduling.priorityClassName',
    must: 'must be an object name',
  },

  // --- Lifecycle ---
  {
    what: 'an update strategy of its own',
    spec: { updateStrategy: { type: 'RollingUpdate' } },
    path: 'spec.updateStrategy.type',
    server: 'supported values: "LeaderLast", "OnDelete"',
  },
  {
    what: 'a pause in words',
    spec: { paused: 'yes' },
    path: 'spec.paused',
    server: 'must be of type boolean',
  },
  {
    what: 'a budget in numbers',
    spec: { podDisruptionBudget: { enabled: 1 } },
    path: 'spec.podDisruptionBudget.enabled',
    server: 'must be of type boolean',
  },

  // --- Services and monitoring ---
  {
    what: 'a Service without pods',
    spec: { service: { type: 'ExternalName' } },
    path: 'spec.service.type',
    server: 'supported values: "ClusterIP", "NodePort", "LoadBalancer"',
  },
  {
    what: 'an annotation that is no key',
    spec: { service: { annotations: { 'a b': 'c' } } },
    path: 'spec.service.annotations',
    must: 'must have keys of at most 63 letters',
  },
  {
    what: "the operator's own annotation",
    spec: { service: { annotations: { 'paxoskv.dev/cluster-id': 'x' } } },
    path: 'spec.service.annotations',
    must: 'must not use the reserved prefixes app.kubernetes.io/ and paxoskv.dev/',
  },
  {
    what: 'an endless annotation',
    spec: { service: { annotations: { note: 'x'.repeat(5_000) } } },
    path: 'spec.service.annotations[note]',
    server: 'Too long',
  },
  {
    what: 'two monitors',
    spec: { monitoring: { monitor: 'Both' } },
    path: 'spec.monitoring.monitor',
    server: 'supported values: "None", "ServiceMonitor", "PodMonitor"',
  },
  {
    what: 'an interval in words',
    spec: { monitoring: { interval: 'often' } },
    path: 'spec.monitoring.interval',
    must: 'must be a duration in seconds or minutes',
  },
  {
    what: 'a label of a monitor that is none',
    spec: { monitoring: { labels: { release: 'my prometheus' } } },
    path: 'spec.monitoring.labels[release]',
    must: 'must be a label value',
  },

  // --- Network policy ---
  {
    what: 'a peer of both sorts',
    spec: { networkPolicy: { clients: [{ podSelector: {}, ipBlock: { cidr: '10.0.0.0/8' } }] } },
    path: 'spec.networkPolicy.clients[0]',
    must: 'must have either an ipBlock',
  },
  {
    what: 'a peer of no sort',
    spec: { networkPolicy: { monitors: [{}] } },
    path: 'spec.networkPolicy.monitors[0]',
    must: 'must have either an ipBlock',
  },
  {
    what: 'a range that is none',
    spec: { networkPolicy: { clients: [{ ipBlock: { cidr: '10.0.0.0' } }] } },
    path: 'spec.networkPolicy.clients[0].ipBlock.cidr',
    must: 'must be a CIDR range',
  },
  {
    what: 'a Secret for the password while auth is off',
    spec: { auth: { enabled: false, secretName: 'mine' } },
    path: 'spec.auth.secretName',
    must: 'must be absent while auth is not enabled',
  },
  {
    what: 'users while auth is off',
    spec: { auth: { enabled: false }, users: [{ name: 'a', rules: '+get' }] },
    path: 'spec.users',
    must: 'must be empty while auth is not enabled',
  },
  {
    what: 'a user named default',
    spec: { users: [{ name: 'default', rules: '+get' }] },
    path: 'spec.users[0].name',
    must: 'must not be default',
  },
  {
    what: 'a user whose name fits no Secret',
    spec: { users: [{ name: 'A_b', rules: '+get' }] },
    path: 'spec.users[0].name',
    must: 'must consist of lower-case letters',
  },
  {
    what: 'a password among the rules',
    spec: { users: [{ name: 'a', rules: '+get >secret' }] },
    path: 'spec.users[0].rules',
    must: 'must not contain password rules',
  },
  {
    what: 'rules that disable the user default',
    spec: { auth: { rules: '-flushall off' } },
    path: 'spec.auth.rules',
    must: 'must only change permissions',
  },
  {
    what: 'a Secret that is no name',
    spec: { auth: { secretName: 'mine/theirs' } },
    path: 'spec.auth.secretName',
    must: 'must be an object name',
  },
  {
    what: 'TLS without a certificate',
    spec: { tls: {} },
    path: 'spec.tls',
    must: 'must have exactly one certificate source',
  },
  {
    what: 'a managed certificate and one of its own',
    spec: { tls: { secretName: 'mine', managed: true } },
    path: 'spec.tls',
    must: 'must have exactly one certificate source: set secretName, set certManager, or set managed to true',
  },
  {
    what: 'two certificates',
    spec: { tls: { secretName: 'mine', certManager: { issuerRef: { name: 'ca' } } } },
    path: 'spec.tls',
    must: 'must have exactly one certificate source',
  },
  {
    what: 'TLS without a certificate',
    spec: { tls: { certManager: {} } },
    path: 'spec.tls.certManager.issuerRef',
    server: 'Required value',
  },
  {
    what: 'an external issuer without its group',
    spec: { tls: { certManager: { issuerRef: { name: 'ca', kind: 'Vault' } } } },
    path: 'spec.tls.certManager.issuerRef.kind',
    must: 'must be Issuer or ClusterIssuer',
  },
  {
    what: 'an issuer of no group',
    spec: { tls: { certManager: { issuerRef: { name: 'ca', group: 'cert manager' } } } },
    path: 'spec.tls.certManager.issuerRef.group',
    must: 'must be an API group',
  },

  // --- Pods and the program ---
  {
    what: "the operator's own label",
    spec: { pod: { labels: { 'app.kubernetes.io/name': 'mine' } } },
    path: 'spec.pod.labels',
    must: 'must not use the reserved prefixes app.kubernetes.io/ and paxoskv.dev/',
  },
  {
    what: 'a label that is no key',
    spec: { pod: { labels: { '-team': 'a' } } },
    path: 'spec.pod.labels',
    must: 'must have keys of at most 63 letters',
  },
  {
    what: 'too many labels',
    spec: {
      pod: { labels: Object.fromEntries(Array.from({ length: 33 }, (_, index) => [`label-${index}`, 'x'])) },
    },
    path: 'spec.pod.labels',
    server: 'must have at most 32',
  },
  {
    what: 'a variable with a dash',
    spec: env({ name: 'MY-NAME', value: '1' }),
    path: 'spec.pod.env[0].name',
    must: 'must have only letters, digits and "_"',
  },
  {
    what: "the operator's own variable",
    spec: env({ name: 'POD_NAME', value: '1' }),
    path: 'spec.pod.env[0].name',
    must: 'must not be POD_NAME',
  },
  {
    what: "a variable of the operator's paxosctl",
    spec: env({ name: 'PAXOSCTL_ENDPOINTS', value: '1' }),
    path: 'spec.pod.env[0].name',
    must: 'must not be POD_NAME or begin with PAXOSCTL_',
  },
  {
    what: 'a variable twice',
    spec: env({ name: 'A', value: '1' }, { name: 'A', value: '2' }),
    path: 'spec.pod.env',
    server: 'Duplicate value',
  },
  {
    what: 'a variable without a value',
    spec: env({ name: 'A' }),
    path: 'spec.pod.env[0].value',
    server: 'Required value',
  },
  {
    what: 'too many variables',
    spec: env(...Array.from({ length: 33 }, (_, index) => ({ name: `A${index}`, value: '' }))),
    path: 'spec.pod.env',
    server: 'must have at most 32',
  },
  {
    what: 'a quota of nothing',
    spec: { engine: { dataQuota: '0' } },
    path: 'spec.engine.dataQuota',
    must: 'must be at least 1Mi: to derive the quota from the memory limit, omit the field',
  },
  {
    what: 'a quota in words',
    spec: { engine: { dataQuota: 'all' } },
    path: 'spec.engine.dataQuota',
    must: 'must be a quantity',
  },
  {
    what: 'a quota that no volume holds',
    spec: { engine: { dataQuota: '4Gi' } },
    path: 'spec.engine.dataQuota',
    must: 'must be at most a third of storage.size',
  },
  {
    what: 'an unknown order of pipelines',
    spec: { routing: { pipelineOrder: 'none' } },
    path: 'spec.routing.pipelineOrder',
    server: 'Unsupported value',
  },
  {
    what: 'a policy that Redis does not have',
    spec: { databases: { evictionPolicy: 'lru' } },
    path: 'spec.databases.evictionPolicy',
    server: 'Unsupported value',
  },
  {
    what: 'a quota for a database that does not exist',
    spec: { databases: { count: 2, overrides: [{ index: 2, quota: '1Mi' }] } },
    path: 'spec.databases.overrides',
    must: 'must use only indexes lower than count',
  },
  {
    what: 'a lease in words',
    spec: { engine: { leaseReads: 'on' } },
    path: 'spec.engine.leaseReads',
    server: 'must be of type boolean',
  },
  {
    what: 'a mistyped field',
    spec: { replica: 3 },
    path: 'spec.replica',
    server: 'unknown field',
    serverOnly: true,
  },

  ...REFUSED_BACKUPS,
  ...REFUSED_EXPOSURES,
  ...REFUSED_GATEWAYS,
  ...REFUSED_STANDBYS,
  ...REFUSED_SHARDS,

  // --- Names ---
  {
    what: 'a name too long',
    spec: {},
    name: 'x'.repeat(41),
    path: 'metadata.name',
    must: 'must have at most 40 characters',
  },
  {
    what: 'a name with a dot',
    spec: {},
    name: 'my.cluster',
    path: 'metadata.name',
    must: 'must have only lower-case letters, digits and "-"',
  },
  {
    what: 'a name that begins with a digit',
    spec: {},
    name: '3nodes',
    path: 'metadata.name',
    must: 'must have only lower-case letters, digits and "-"',
  },
];
