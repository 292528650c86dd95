/** Valid specs, and changes of existing objects, for tests of the parser and of a real API server. */
import { ACCEPTED_EXPOSURE_UPDATES, REFUSED_EXPOSURE_UPDATES } from './external-specs.ts';
import { ACCEPTED_SHARD_UPDATES, ACCEPTED_SHARDS, REFUSED_SHARD_UPDATES } from './shard-specs.ts';
import { ACCEPTED_STANDBYS } from './standby-specs.ts';

const WORKERS = { key: 'pool', operator: 'In', values: ['workers'] };
const HOST = 'kubernetes.io/hostname';
const PREFERRED = 'preferredDuringSchedulingIgnoredDuringExecution';
const REQUIRED = 'requiredDuringSchedulingIgnoredDuringExecution';

export interface AcceptedSpec {
  readonly what: string;
  readonly spec: Readonly<Record<string, unknown>>;
}

const RESTORED = { bootstrap: { recovery: { source: { volume: { claimName: 'backups' } } } } };

export const POD_ADDITIONS = {
  terminationGracePeriodSeconds: 60,
  hostAliases: [{ ip: '192.0.2.1', hostnames: ['collector'] }],
  securityContext: { supplementalGroups: [7] },
  initContainers: [{ name: 'proxy', image: 'proxy:1', restartPolicy: 'Always' }],
  containers: [
    {
      name: 'side',
      image: 'side:1',
      resources: { limits: { memory: '32Mi' } },
      volumeMounts: [{ name: 'data', mountPath: '/data', readOnly: true }],
    },
    {
      name: 'node',
      env: [{ name: 'NODE_NAME', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } }],
      volumeMounts: [{ name: 'scratch', mountPath: '/database' }],
    },
  ],
  volumes: [{ name: 'scratch', emptyDir: {} }],
} as const;

export const EXTERNAL_SERVICES = {
  writeService: {
    type: 'LoadBalancer',
    loadBalancerSourceRanges: ['192.0.2.0/24'],
    external: { host: 'kv.example.com', redisPort: 443 },
  },
  readService: {
    type: 'NodePort',
    nodePorts: { http: 30_077, redis: 30_078, cluster: 30_079 },
    external: { host: '2001:db8::1' },
  },
} as const;

export const ACCEPTED_SPECS: readonly AcceptedSpec[] = [
  ...ACCEPTED_STANDBYS,
  ...ACCEPTED_SHARDS,
  { what: 'nothing at all', spec: {} },
  { what: 'a pod template', spec: { podTemplate: { spec: POD_ADDITIONS } } },
  { what: 'external addresses', spec: { ...EXTERNAL_SERVICES, tls: { managed: true } } },
  {
    what: 'backups in office hours',
    spec: {
      backup: {
        schedule: '*/30 8-12,14-18/2 * * 1-5',
        destination: {
          s3: { endpoint: 'http://[fd00::1]:9000', bucket: 'backups', serviceAccountName: 'a' },
        },
      },
    },
  },
  {
    what: 'backups in Azure',
    spec: {
      backup: {
        destination: {
          azure: {
            account: 'shop',
            container: 'my-backups',
            endpoint: 'http://azurite:10000/shop',
            secretName: 'key',
          },
        },
      },
    },
  },
  {
    what: 'a cache beside a queue',
    spec: {
      routing: { pipelineOrder: 'slot', crossSlotCommands: 'refuse' },
      databases: { count: 2, overrides: [{ index: 1, quota: '256Mi', evictionPolicy: 'allkeys-lru' }] },
    },
  },
  { what: 'a Sentinel port', spec: { sentinel: { masterName: 'orders_1', secretName: 'sentinel' } } },
  { what: 'gateways', spec: { gateway: {} } },
  {
    what: 'no gateways, which then need no certificates',
    spec: {
      gateway: { enabled: false },
      tls: { secretName: 'replicas', clientAuthoritySecretName: 'clients' },
    },
  },
  {
    what: 'gateways on some nodes, with certificates of the user',
    spec: {
      tls: { secretName: 'replicas', clientAuthoritySecretName: 'clients' },
      gateway: {
        nodeSelector: { pool: 'workers' },
        prefer: 'Leader',
        tolerations: [{ operator: 'Exists' }],
        pod: { labels: { team: 'orders' } },
        externalService: { type: 'LoadBalancer', host: 'kv.example.com' },
        tlsSecretName: 'gateways',
        clientCertificateSecretName: 'gateway-client',
      },
    },
  },
  { what: 'one replica', spec: { replicas: 1 } },
  {
    what: 'an image by digest',
    spec: { image: `registry.example:5000/a/paxoskv-node:1.2.3@sha256:${'0123456789abcdef'.repeat(4)}` },
  },
  { what: 'the smallest volume', spec: { storage: { size: '256Mi', storageClassName: 'standard' } } },
  {
    what: 'a quota of exactly a third',
    spec: { storage: { size: '3Gi' }, engine: { dataQuota: '1Gi', leaseReads: true } },
  },
  {
    what: 'processors as a number',
    spec: {
      resources: {
        requests: { cpu: 1, memory: '1Gi' },
        limits: { cpu: '1', memory: '1024Mi', 'ephemeral-storage': '1Gi' },
      },
    },
  },
  {
    what: 'the smallest amounts of memory and disk space',
    spec: { resources: { requests: { cpu: '1', memory: 1_000_000, 'ephemeral-storage': '0' } } },
  },
  {
    what: 'half a processor',
    spec: { resources: { requests: { cpu: 0.5, memory: '512M' }, limits: { cpu: '1.5' } } },
  },
  {
    what: 'everything about scheduling',
    spec: {
      scheduling: {
        nodeSelector: { 'node.example.com/pool': 'databases' },
        tolerations: [
          { operator: 'Exists' },
          { key: 'dedicated', value: 'databases', effect: 'NoSchedule' },
          {
            key: 'node.kubernetes.io/not-ready',
            operator: 'Exists',
            effect: 'NoExecute',
            tolerationSeconds: 30,
          },
        ],
        topologySpreadConstraints: [
          {
            maxSkew: 1,
            topologyKey: HOST,
            whenUnsatisfiable: 'DoNotSchedule',
            minDomains: 3,
            nodeTaintsPolicy: 'Honor',
          },
        ],
        priorityClassName: 'high',
        affinity: {
          nodeAffinity: {
            [REQUIRED]: {
              nodeSelectorTerms: [
                { matchExpressions: [WORKERS, { key: 'cores', operator: 'Gt', values: ['3'] }] },
              ],
            },
            [PREFERRED]: [
              {
                weight: 5,
                preference: { matchFields: [{ key: 'metadata.name', operator: 'NotIn', values: ['old'] }] },
              },
            ],
          },
          podAntiAffinity: {
            [PREFERRED]: [
              {
                weight: 100,
                podAffinityTerm: {
                  topologyKey: HOST,
                  labelSelector: { matchLabels: { app: 'noisy' } },
                  namespaceSelector: {},
                },
              },
            ],
          },
        },
      },
    },
  },
  { what: 'no spread at all', spec: { scheduling: { topologySpreadConstraints: [] } } },
  {
    what: 'a Service that prefers the zone of the client',
    spec: { service: { trafficDistribution: 'PreferSameZone' } },
  },
  {
    what: 'an internal load balancer without TLS',
    spec: {
      service: {
        type: 'LoadBalancer',
        allowWithoutTls: true,
        annotations: { 'example.com/internal': 'true' },
      },
    },
  },
  {
    what: 'a ServiceMonitor',
    spec: { monitoring: { monitor: 'ServiceMonitor', labels: { release: 'prometheus' }, interval: '15s' } },
  },
  {
    what: 'a closed network',
    spec: {
      networkPolicy: {
        clients: [
          {
            podSelector: { matchExpressions: [{ key: 'app', operator: 'In', values: ['shop'] }] },
            namespaceSelector: {},
          },
          { ipBlock: { cidr: '10.0.0.0/8', except: ['10.1.0.0/16'] } },
          { ipBlock: { cidr: 'fd00::/8' } },
        ],
        monitors: [],
      },
    },
  },
  {
    what: 'open doors',
    spec: {
      networkPolicy: { enabled: false },
      auth: { enabled: false },
      podDisruptionBudget: { enabled: false },
    },
  },
  { what: 'a service mesh', spec: { mesh: 'IstioAmbient' } },
  {
    what: 'users',
    spec: {
      users: [
        { name: 'shop', rules: '~a#* +@all' },
        { name: 'b', rules: '', secretName: 'mine' },
      ],
    },
  },
  { what: 'a password of its own', spec: { auth: { secretName: 'mine' } } },
  {
    what: 'a certificate of its own',
    spec: { tls: { secretName: 'mine', clientAuthoritySecretName: 'theirs' } },
  },
  { what: 'managed TLS beside plaintext', spec: { tls: { managed: true, allowPlaintext: true } } },
  {
    what: 'a certificate from cert-manager',
    spec: { tls: { certManager: { issuerRef: { name: 'ca', kind: 'ClusterIssuer' } } } },
  },
  {
    what: 'a certificate from an external issuer',
    spec: {
      tls: {
        certManager: {
          issuerRef: { name: 'ca', kind: 'AWSPCAClusterIssuer', group: 'awspca.cert-manager.io' },
        },
      },
    },
  },
  {
    what: 'labels and variables',
    spec: {
      pod: {
        labels: { 'example.com/team': 'a' },
        annotations: { note: 'Ä "quoted" note' },
        env: [{ name: 'NODE_OPTIONS', value: '--no-warnings' }],
      },
    },
  },
  { what: 'hands off', spec: { paused: true, updateStrategy: { type: 'OnDelete' } } },
];

export interface Update {
  readonly what: string;
  readonly before: Readonly<Record<string, unknown>>;
  readonly after: Readonly<Record<string, unknown>>;
}

export interface RefusedUpdate extends Update {
  readonly path: string;
  readonly must: string;
}

const TLS_OF_ITS_OWN = { tls: { secretName: 'mine' } };
const TLS_AND_PLAINTEXT = { tls: { managed: true, allowPlaintext: true } };

export const REFUSED_UPDATES: readonly RefusedUpdate[] = [
  ...REFUSED_SHARD_UPDATES,
  ...REFUSED_EXPOSURE_UPDATES,
  {
    what: 'a restore into an existing cluster',
    before: {},
    after: RESTORED,
    path: 'spec.bootstrap',
    must: 'must not be added',
  },
  {
    what: 'TLS switched on',
    before: {},
    after: TLS_OF_ITS_OWN,
    path: 'spec.tls',
    must: 'must be added with allowPlaintext: true',
  },
  {
    what: 'TLS switched off',
    before: TLS_OF_ITS_OWN,
    after: {},
    path: 'spec.tls',
    must: 'must have allowPlaintext: true before it is removed',
  },
  {
    what: 'an even number of replicas',
    before: { replicas: 3 },
    after: { replicas: 4 },
    path: 'spec.replicas',
    must: 'must be 1, 3, 5 or 7',
  },
  {
    what: 'a volume that its quota has outgrown',
    before: { storage: { size: '3Gi' } },
    after: { storage: { size: '3Gi' }, engine: { dataQuota: '1025Mi' } },
    path: 'spec.engine.dataQuota',
    must: 'must be at most a third',
  },
];

export const ACCEPTED_UPDATES: readonly Update[] = [
  ...ACCEPTED_SHARD_UPDATES,
  ...ACCEPTED_EXPOSURE_UPDATES,
  {
    what: 'a volume that grows',
    before: { storage: { size: '1Gi' } },
    after: { storage: { size: '1.5Gi' } },
  },
  {
    what: 'a size said otherwise',
    before: { storage: { size: '1Gi' } },
    after: { storage: { size: '1024Mi' } },
  },
  { what: 'a restore that leaves the spec', before: RESTORED, after: {} },
  { what: 'more replicas', before: { replicas: 1 }, after: { replicas: 5 } },
  { what: 'fewer replicas', before: { replicas: 7 }, after: { replicas: 3 } },
  { what: 'another image', before: { image: 'paxoskv/node:0.1.0' }, after: { image: 'paxoskv/node:0.2.0' } },
  {
    what: 'another source of the certificate',
    before: TLS_OF_ITS_OWN,
    after: { tls: { certManager: { issuerRef: { name: 'ca' } } } },
  },
  {
    what: 'another policy',
    before: {},
    after: { storage: { retentionPolicy: { whenDeleted: 'Delete', whenScaled: 'Retain' } } },
  },
  { what: 'TLS added beside plaintext', before: {}, after: TLS_AND_PLAINTEXT },
  { what: 'plaintext switched off', before: TLS_AND_PLAINTEXT, after: { tls: { managed: true } } },
  {
    what: 'a managed certificate in place of its own',
    before: TLS_OF_ITS_OWN,
    after: { tls: { managed: true } },
  },
  { what: 'TLS removed while plaintext is allowed', before: TLS_AND_PLAINTEXT, after: {} },
  { what: 'a password switched off', before: {}, after: { auth: { enabled: false } } },
];
