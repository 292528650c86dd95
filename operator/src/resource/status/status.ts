/** The status of a `PaxosCluster`. */
import {
  boolean,
  choice,
  integer,
  list,
  optional,
  record,
  required,
  text,
  time,
  type ValueOf,
} from '../schema/description.ts';
import { IMAGE_CHARACTERS_MAX } from '../spec/image.ts';
import { BACKUP_STATUS, RESTORE_STATUS } from './backup.ts';
import { CONDITION, type Condition } from './conditions.ts';
import { GATEWAY_STATUS } from './gateway.ts';
import { POD_FAILURES } from './pod-failures.ts';
import { REPLACEMENT_STATUS, SPREAD_ATTEMPTS } from './replacement.ts';
import { SETTINGS_STATUS } from './settings.ts';
import { SHARD_RESTORE_STATUS } from './shard-restore.ts';
import { SHARDS_STATUS } from './shards.ts';
import { STANDBY_STATUS } from './standby.ts';
import { STORAGE_STATUS } from './storage.ts';
import { TLS_STATUS } from './tls.ts';
import { USAGE_STATUS } from './usage.ts';
import { USER_STATUSES } from './users.ts';

const CONDITIONS_MAX = 32;
/** The maximum size of a configuration. */
const MEMBERS_MAX = 64;
const COUNT = { min: 0, max: 2 ** 31 - 1 };
const SLOTS = { min: 0, max: Number.MAX_SAFE_INTEGER };

const clusterId = (meaning: string) => text(meaning, { charactersMax: 32 });
const replicaId = text('The id of a replica: 12 hexadecimal digits.', { charactersMax: 12 });
const image = (meaning: string) => text(meaning, { charactersMax: IMAGE_CHARACTERS_MAX });
const podName = (meaning: string) => text(meaning, { charactersMax: 253 });

const MEMBER = record('One member of the cluster.', {
  id: required(replicaId),
  pod: optional(podName('The pod of the member.')),
  node: optional(text('The node on which the member last ran.', { charactersMax: 253 })),
  unreachableSince: optional(time('Since when a healthy quorum has been unable to reach the member.')),
  diverged: optional(
    boolean(
      'True if the member is disconnected because it has other data than its peers. It is replaced only on request.',
    ),
  ),
  role: required(
    choice('The Leader and Voters vote. A Learner receives all data but does not vote yet.', [
      'Leader',
      'Voter',
      'Learner',
    ]),
  ),
  lag: optional(integer('How many log entries (slots) the member is behind the leader.', SLOTS)),
  version: optional(text('The release that the member runs.', { charactersMax: 128 })),
  ready: required(boolean('Whether the pod of the member is ready and not cut off from the quorum.')),
});

export type MemberStatus = ValueOf<typeof MEMBER>;

export const STATUS = record(
  'The observed cluster.',
  {
    observedGeneration: optional(integer('The generation of the spec that this status describes.', SLOTS)),
    reason: optional(
      text(
        'The REASON column of kubectl get pxkv. It is Serving for a healthy cluster. Otherwise, it lists ' +
          "the effect on clients, if any, and then the cause or the operator's current action, as in " +
          'QuorumLost,OOMKilled.',
        {
          charactersMax: 1_024,
        },
      ),
    ),
    message: optional(text('A human-readable explanation of `reason`.', { charactersMax: 32_768 })),
    conditions: optional(
      list('Conditions of the cluster.', CONDITION, { itemsMax: CONDITIONS_MAX, keys: ['type'] }),
    ),
    clusterId: optional(clusterId('The id of the cluster: 32 hexadecimal digits.')),
    clusterVersion: optional(integer('The cluster version that the members have agreed on.', COUNT)),
    rollbackUntil: optional(
      time('When the upgrade finishes by itself. Until then, the previous release can take over.'),
    ),
    workingImage: optional(image('The image with which the leader last ran.')),
    refusedImage: optional(
      image('A spec.image that is too old for the data. The pods get workingImage instead.'),
    ),
    bootstrap: optional(
      record(
        'The replica that bootstraps the cluster. The operator chooses this replica and records it here ' +
          'before the bootstrap starts.',
        {
          clusterId: required(clusterId('The id that the cluster gets.')),
          seed: required({ ...replicaId, meaning: 'The id of the chosen replica: 12 hexadecimal digits.' }),
        },
        {
          transitions: [{ cel: 'self == oldSelf', must: 'must not change: a cluster bootstraps only once' }],
        },
      ),
    ),
    recovery: optional(
      record('The recovery from a lost quorum, or the detachment of a copy, if you requested one.', {
        request: required(
          text('The value of the paxoskv.dev/recover annotation that started the recovery.', {
            charactersMax: 1_024,
          }),
        ),
        fromCluster: required(clusterId('The id of the cluster that lost its quorum.')),
        toCluster: required(clusterId('The id of the new cluster.')),
        seedPod: required(podName('The pod of the first replica of the new cluster.')),
        survivors: required(
          list('The surviving pods that the request lists.', podName('The name of a pod.'), {
            itemsMax: MEMBERS_MAX,
          }),
        ),
        done: required(boolean('Whether the new cluster has responded.')),
        startedAt: required(time('When the recovery started.')),
      }),
    ),
    copyOf: optional(
      text(
        'The namespace from which the volumes were copied. While it is present, the fields of the spec that lead to the original are ignored.',
        {
          charactersMax: 63,
        },
      ),
    ),
    refusedRecovery: optional(
      record(
        'The last recovery request that the operator rejected. The operator does not retry the request ' +
          'until you change the paxoskv.dev/recover annotation.',
        {
          request: required(text("The annotation's value, possibly truncated.", { charactersMax: 1_025 })),
          message: required(text('A human-readable message.', { charactersMax: 32_768 })),
        },
      ),
    ),
    replacement: optional(REPLACEMENT_STATUS),
    spreadAttempts: optional(SPREAD_ATTEMPTS),
    replacesByDefault: optional(
      boolean('Whether spec.replacement.automatic defaults to true for this cluster.'),
    ),
    gatewaysByDefault: optional(
      boolean(
        'Whether the cluster has gateways by default. A cluster from before release 0.7.0 does from its next image on.',
      ),
    ),
    replicas: optional(integer('The number of pods.', COUNT)),
    readyReplicas: optional(integer('The number of ready pods that are not cut off from the quorum.', COUNT)),
    updatedReplicas: optional(integer('The number of pods with the current settings.', COUNT)),
    ready: optional(text('Ready and desired pods, such as 3/3.', { charactersMax: 16 })),
    selector: optional(text('The label selector of the pods, for autoscalers.', { charactersMax: 1_024 })),
    leader: optional(podName("The leader's pod.")),
    members: optional(
      list('All members, both voters and learners.', MEMBER, { itemsMax: MEMBERS_MAX, keys: ['id'] }),
    ),
    dataQuota: optional(
      text(
        'The data quota in effect. It is the lower of two values: the configured quota, and the amount ' +
          'of data that fits on the member with the least memory.',
        { charactersMax: 32 },
      ),
    ),
    usage: optional(USAGE_STATUS),
    storage: optional(STORAGE_STATUS),
    podFailures: optional(POD_FAILURES),
    settings: optional(SETTINGS_STATUS),
    users: optional(USER_STATUSES),
    tls: optional(TLS_STATUS),
    gateway: optional(GATEWAY_STATUS),
    backup: optional(BACKUP_STATUS),
    restore: optional(RESTORE_STATUS),
    standby: optional(STANDBY_STATUS),
    shards: optional(SHARDS_STATUS),
    slowedPipelines: optional(
      text('Present while gateways report that spec.routing.pipelineOrder slows pipelines down.', {
        charactersMax: 1_024,
      }),
    ),
    shardRestore: optional(SHARD_RESTORE_STATUS),
    binding: optional(
      record('The Secret with everything that a client needs to connect (servicebinding.io).', {
        name: required(text('The name of the Secret.', { charactersMax: 253 })),
      }),
    ),
  },
  {
    transitions: [
      {
        cel: '!has(oldSelf.bootstrap) || has(self.bootstrap)',
        must: 'must not be removed: a cluster bootstraps only once',
        field: 'bootstrap',
      },
    ],
  },
);

export type PaxosClusterStatus = Omit<ValueOf<typeof STATUS>, 'conditions'> & {
  readonly conditions?: readonly Condition[];
};
