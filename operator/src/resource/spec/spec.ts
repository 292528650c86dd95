/** The spec of a `PaxosCluster`. */
import {
  boolean,
  choice,
  defaulted,
  integer,
  optional,
  record,
  section,
  type ValueOf,
} from '../schema/description.ts';
import { parseQuantity } from '../quantity.ts';
import { AUTH } from './auth.ts';
import { BACKUP, BOOTSTRAP } from './backup.ts';
import { DATABASES } from './databases.ts';
import { ENGINE } from './engine.ts';
import { EXTERNAL_TLS_RULES } from './external-tls.ts';
import { GATEWAY, GATEWAY_RULES } from './gateway.ts';
import { IMAGE_FIELDS } from './image.ts';
import { INHERITED_METADATA } from './inherited-metadata.ts';
import { MESH } from './mesh.ts';
import { MONITORING } from './monitoring.ts';
import { NETWORK_POLICY } from './network-policy.ts';
import { POD } from './pod.ts';
import { POD_TEMPLATE } from './pod-template.ts';
import { REPLACEMENT } from './replacement.ts';
import { RESOURCES } from './resources.ts';
import { ROUTING } from './routing.ts';
import { SCHEDULING } from './scheduling.ts';
import { SENTINEL } from './sentinel.ts';
import { READ_SERVICE, SERVICE, WRITE_SERVICE } from './service.ts';
import { SHARD_OF, SHARD_RULES, SHARD_TRANSITIONS, SHARDS } from './shards.ts';
import { STANDBY, STANDBY_RULES } from './standby.ts';
import { STORAGE } from './storage.ts';
import { TLS, TLS_TRANSITIONS } from './tls.ts';
import { USERS } from './users.ts';

/** A volume holds the log, the current snapshot and the next one while it is written. */
const COPIES_ON_DISK = 3n;

export const SPEC = record(
  'The desired cluster.',
  {
    replicas: defaulted(
      integer(
        'The number of replicas: 1, 3, 5 or 7. These tolerate 0, 1, 2 and 3 failures, respectively. The operator adds or removes one replica at a time.',
        {
          // A rule rejects 0, because the error for a minimum cannot give advice.
          min: 0,
          max: 7,
          rules: [
            {
              cel: 'self != 0',
              holds: (replicas) => replicas !== 0,
              must: 'must not be 0: to stop all pods and keep the data, set spec.hibernated to true',
            },
            {
              cel: 'self == 0 || self % 2 == 1',
              holds: (replicas) => replicas === 0 || replicas % 2 === 1,
              must: 'must be 1, 3, 5 or 7: an even number tolerates no more failures than the odd number below it',
            },
          ],
        },
      ),
      3,
    ),
    shards: optional(SHARDS),
    routing: optional(ROUTING),
    ...IMAGE_FIELDS,
    storage: section(STORAGE),
    resources: defaulted(RESOURCES, { requests: { cpu: '100m' }, limits: { memory: '1Gi' } }),
    scheduling: section(SCHEDULING),
    replacement: optional(REPLACEMENT),
    updateStrategy: section(
      record('How a new image or other changes are rolled out to the pods.', {
        type: defaulted(
          choice(
            'LeaderLast restarts one pod at a time, with the leader last, and preserves the quorum. OnDelete restarts a pod only when you delete it.',
            ['LeaderLast', 'OnDelete'],
          ),
          'LeaderLast',
        ),
      }),
    ),
    paused: defaulted(
      boolean(
        'If true, the operator makes no changes to the cluster. The replicas keep serving, and the status stays up to date.',
      ),
      false,
    ),
    // Without a default, so that the chart does not claim the field and undo a hibernation at its next
    // upgrade.
    hibernated: optional(
      boolean(
        'If true, the operator stops all pods. Volumes, Secrets and Services are kept, so the cluster resumes with all its data.',
      ),
    ),
    podDisruptionBudget: section(
      record('The PodDisruptionBudget, which preserves a quorum while nodes are drained.', {
        enabled: defaulted(boolean('Whether the operator creates a PodDisruptionBudget.'), true),
      }),
    ),
    service: section(SERVICE),
    writeService: optional(WRITE_SERVICE),
    readService: optional(READ_SERVICE),
    sentinel: optional(SENTINEL),
    // The API server would also give a default to existing clusters: see `default-gateways.ts`.
    gateway: optional(GATEWAY),
    monitoring: section(MONITORING),
    mesh: optional(MESH),
    networkPolicy: section(NETWORK_POLICY),
    auth: section(AUTH),
    users: optional(USERS),
    tls: optional(TLS),
    inheritedMetadata: optional(INHERITED_METADATA),
    pod: section(POD),
    podTemplate: optional(POD_TEMPLATE),
    engine: section(ENGINE),
    databases: optional(DATABASES),
    backup: optional(BACKUP),
    bootstrap: optional(BOOTSTRAP),
    standby: optional(STANDBY),
    shardOf: optional(SHARD_OF),
  },
  {
    rules: [
      {
        cel:
          '!has(self.engine.dataQuota) || !isQuantity(self.engine.dataQuota) || !isQuantity(self.storage.size) || ' +
          'quantity(self.engine.dataQuota).add(quantity(self.engine.dataQuota)).add(quantity(self.engine.dataQuota))' +
          '.compareTo(quantity(self.storage.size)) <= 0',
        holds: ({ engine, storage }) =>
          engine.dataQuota === undefined ||
          COPIES_ON_DISK * (parseQuantity(engine.dataQuota) ?? 0n) <= (parseQuantity(storage.size) ?? 0n),
        must: 'must be at most a third of storage.size, since a volume holds the log and up to two snapshots: lower the quota or enlarge the volume',
        field: 'engine.dataQuota',
      },
      {
        cel: 'self.auth.enabled || !has(self.users) || size(self.users) == 0',
        holds: ({ auth, users = [] }) => auth.enabled || users.length === 0,
        must: 'must be empty while auth is not enabled, since every client then has full access: set auth.enabled to true',
        field: 'users',
      },
      ...EXTERNAL_TLS_RULES,
      ...GATEWAY_RULES,
      ...STANDBY_RULES,
      ...SHARD_RULES,
    ],
    transitions: [
      {
        cel: '!has(self.bootstrap) || has(oldSelf.bootstrap)',
        must: 'must not be added, since a restore never replaces the data of a cluster: create a new PaxosCluster with it',
        field: 'bootstrap',
      },
      ...TLS_TRANSITIONS,
      ...SHARD_TRANSITIONS,
    ],
  },
);

export type PaxosClusterSpec = ValueOf<typeof SPEC>;
