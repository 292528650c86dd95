/** Conditions of a cluster. Their names must never change, since tools depend on them. */
import {
  choice,
  integer,
  optional,
  record,
  required,
  text,
  time,
  type ValueOf,
} from '../schema/description.ts';
import type { Reason } from './reasons.ts';

/** The status always has all of them, with the status `Unknown` if there is no evidence. */
export const CONDITION_TYPES = [
  /** The cluster is healthy and matches its spec. */
  'Ready',
  /** It will not become ready by itself. */
  'Stalled',
  /** There is a leader and a ready pod: clients are served. */
  'Available',
  /** The operator is changing the cluster or waiting to do so. */
  'Progressing',
  /** A voter is missing, or a person must act. */
  'Degraded',
  /** A quorum of the voters follows a leader. */
  'QuorumAvailable',
  /** The cluster has the members in the spec, all ready and caught up. */
  'MembersReady',
  /** All pods have the current settings. */
  'MembersUpdated',
  /** All volumes are bound and large enough. */
  'StorageReady',
  /** All Secrets exist and are complete. */
  'SecretsReady',
  /** The ServiceMonitor or PodMonitor exists. */
  'MonitoringReady',
  /** The cluster is bootstrapped and has an id, which never changes. */
  'Bootstrapped',
  /** The spec is valid. */
  'SpecValid',
  /** `spec.paused` is set: the operator changes nothing. */
  'Paused',
  /** The last backup succeeded and the log is being archived. */
  'BackupsReady',
  /** `spec.hibernated` is set, and all pods are gone. */
  'Hibernated',
  /** The cluster accepts writes that add data. No other condition depends on this one. */
  'Writable',
  /** The data, the quota and the memory limit fit together, and no pod has just run out of memory. */
  'MemorySufficient',
  /** No node or zone holds a quorum of the voters. No other condition depends on this one. */
  'MembersSpread',
  /** Every selected node has a ready and current gateway. If they are bound, the first `Ready` needs it. */
  'GatewaysReady',
  /** The replicator runs, and a standby follows its primary. No other condition depends on this one. */
  'StandbyReady',
  /** The cluster uses the newest version of its release. Until then, the previous release can take over. */
  'UpgradeFinished',
] as const;

/** Only a cluster with shards has `ShardsReady`, which says that all of them exist and are ready. */
export type ConditionType = (typeof CONDITION_TYPES)[number] | 'ShardsReady';

const NORMALLY_FALSE: ReadonlySet<string> = new Set<ConditionType>([
  'Stalled',
  'Degraded',
  'Progressing',
  'Paused',
  'Hibernated',
]);

/** The status of a condition in a cluster that serves and matches its spec. */
export function normalStatus(type: string): 'True' | 'False' {
  return NORMALLY_FALSE.has(type) ? 'False' : 'True';
}

/** The reasons of conditions that are False because the spec does not ask for their protection. */
const UNREQUESTED_REASONS: ReadonlySet<string> = new Set<Reason>([
  'NotAskedFor',
  'NoMemoryLimit',
  'SingleReplica',
]);

/** Whether a protection is absent by choice. That is no fault, so it causes no event and no alert. */
export function isUnrequested({ type, reason }: { readonly type: string; readonly reason: string }): boolean {
  return normalStatus(type) === 'True' && UNREQUESTED_REASONS.has(reason);
}

/** The reason of `Writable` on a standby, where refused writes are not a fault. */
export const NOT_PRIMARY = 'NotPrimary';

/** The reason of `ShardsReady` while the shards cannot proceed without a person. */
export const SHARDS_BLOCKED = 'ShardsBlocked';

/** The reasons of conditions that are normal for the replicas of shard 0, but not for the whole cluster. */
export const SHARD_REASONS: Readonly<Partial<Record<ConditionType, Reason>>> = {
  Available: 'ShardUnavailable',
  Writable: 'ShardNotWritable',
  BackupsReady: 'ShardBackupsNotReady',
  Degraded: 'ShardDegraded',
  Progressing: 'ShardProgressing',
  UpgradeFinished: 'ShardUpgradeUnfinished',
};

/** In the message of such a condition, it separates a problem of shard 0 from those of the other shards. */
export const OTHER_SHARDS = '. Other shards: ';

export function withoutOtherShards(message: string): string {
  return message.split(OTHER_SHARDS)[0] ?? '';
}

export function isShardReason(reason: string | undefined): boolean {
  return Object.values(SHARD_REASONS).some((each) => each === reason);
}

/** As in Kubernetes. */
const MESSAGE_CHARACTERS_MAX = 32_768;
const REASON_CHARACTERS_MAX = 1_024;

export const CONDITION = record('One condition.', {
  type: required(text('The type of the condition.', { charactersMax: 316 })),
  status: required(choice('Whether the condition holds.', ['True', 'False', 'Unknown'])),
  reason: required(
    text('A machine-readable reason.', { charactersMin: 1, charactersMax: REASON_CHARACTERS_MAX }),
  ),
  message: required(text('A human-readable message.', { charactersMax: MESSAGE_CHARACTERS_MAX })),
  lastTransitionTime: required(time("When the condition's status last changed.")),
  observedGeneration: optional(
    integer('The generation of the spec that this condition describes.', {
      min: 0,
      max: Number.MAX_SAFE_INTEGER,
    }),
  ),
});

export type Condition = ValueOf<typeof CONDITION> & { readonly type: ConditionType };
