/** The CustomResourceDefinition. `npm run generate` writes it to `manifests/crd.yaml`. */
import { API_VERSION_NAME, GROUP, KIND, PLURAL } from './release.ts';
import { NAME_RULES } from './cluster-name.ts';
import { section } from './schema/description.ts';
import { type Schema, structuralSchema, validation } from './schema/structural-schema.ts';
import { SHARDED_RESOURCE_RULES } from './spec/shards.ts';
import { SPEC } from './spec/spec.ts';
import { STATUS } from './status/status.ts';

/**
 * The default status until the operator writes one. Flux and Helm treat an object without a status as ready.
 */
export const UNOBSERVED_STATUS = { observedGeneration: 0 };

/** Columns of `kubectl get pxkv`; those with a priority only with `-o wide`. */
const COLUMNS: readonly Schema[] = [
  { name: 'Ready', type: 'string', jsonPath: '.status.ready', description: 'Ready and desired pods' },
  conditionColumn('Available', 'status', 'Whether clients are served'),
  { name: 'Leader', type: 'string', jsonPath: '.status.leader', description: 'The leader' },
  textColumn('Reason', 'reason', 'Serving, or the impact on clients and its cause'),
  { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' },
  // These are empty for most clusters, and come last so that the other columns keep their positions.
  textColumn('Role', 'standby.role', 'Whether the cluster is the primary or the standby of a pair'),
  textColumn('Lag', 'standby.lag.text', 'How far a standby is behind its primary'),
  textColumn('Shards', 'shards.text', 'Ready and desired shards, and the first one with a problem'),
  {
    ...conditionColumn('QuorumAvailable', 'status', 'Whether a quorum responds'),
    name: 'Quorum',
    priority: 1,
  },
  { ...conditionColumn('Progressing', 'reason', 'What the operator is doing'), priority: 1 },
  { ...conditionColumn('Degraded', 'reason', 'What needs your action'), priority: 1 },
  { name: 'Updated', type: 'integer', jsonPath: '.status.updatedReplicas', priority: 1 },
  { name: 'Image', type: 'string', jsonPath: '.spec.image', priority: 1 },
  { name: 'Cluster-Id', type: 'string', jsonPath: '.status.clusterId', priority: 1 },
  { name: 'Last-Backup', type: 'date', jsonPath: '.status.backup.lastBackup.time', priority: 1 },
  { ...conditionColumn('Writable', 'status', 'Whether writes that add data are accepted'), priority: 1 },
  { ...textColumn('Data', 'usage.data', 'The size of the data'), priority: 1 },
  { ...textColumn('Quota', 'dataQuota', 'The data quota in effect'), priority: 1 },
  { ...textColumn('Memory', 'usage.memory', 'Used and allowed memory of the fullest replica'), priority: 1 },
  { ...textColumn('Disk', 'usage.disk', 'Used and total space of the fullest volume'), priority: 1 },
];

function textColumn(name: string, field: string, description: string): Schema {
  return { name, type: 'string', jsonPath: `.status.${field}`, description };
}

function conditionColumn(type: string, field: 'status' | 'reason', description: string): Schema {
  return textColumn(type, `conditions[?(@.type=="${type}")].${field}`, description);
}

export function customResourceDefinition(): Schema {
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${PLURAL}.${GROUP}`, labels: { 'servicebinding.io/provisioned-service': 'true' } },
    spec: {
      group: GROUP,
      scope: 'Namespaced',
      names: {
        kind: KIND,
        listKind: `${KIND}List`,
        plural: PLURAL,
        singular: 'paxoscluster',
        shortNames: ['pxkv'],
        categories: ['all'],
      },
      versions: [version()],
    },
  };
}

function version(): Schema {
  return {
    name: API_VERSION_NAME,
    served: true,
    storage: true,
    additionalPrinterColumns: COLUMNS,
    subresources: {
      status: {},
      scale: {
        specReplicasPath: '.spec.replicas',
        statusReplicasPath: '.status.replicas',
        labelSelectorPath: '.status.selector',
      },
    },
    schema: {
      openAPIV3Schema: {
        description: 'A PaxosKV cluster: a linearizable key-value store for Redis clients.',
        type: 'object',
        properties: {
          apiVersion: { type: 'string' },
          kind: { type: 'string' },
          metadata: { type: 'object' },
          spec: structuralSchemaOfSpec(),
          status: { ...structuralSchema(STATUS), default: UNOBSERVED_STATUS },
        },
        'x-kubernetes-validations': [...NAME_RULES, ...SHARDED_RESOURCE_RULES].map((rule) =>
          validation(rule),
        ),
      },
    },
  };
}

/** All fields have defaults: a PaxosCluster needs only a name. */
function structuralSchemaOfSpec(): Schema {
  return { ...structuralSchema(SPEC), default: section(SPEC).fallback };
}
