/** The requests and responses of `/v1/replication`, through which a standby follows its primary. */
import type { KnownShard, SlotRange } from '../sharding/ownership.ts';
import { OWNERSHIP, SPLIT, SPLIT_TARGET } from './ownership-responses.ts';
import {
  boolean,
  flag,
  isPresent,
  nullable,
  number,
  object,
  oneOf,
  optional,
  type Parsed,
  type Place,
  text,
  textMatching,
  texts,
  textsMatching,
} from './response-fields.ts';

export const CLUSTER_ID = /^[0-9a-f]{32}$/;
const CLUSTER = textMatching(CLUSTER_ID);

/**
 * Only a `primary` accepts writes. A `giving` cluster has frozen its data for a switchover. A `fenced`
 * cluster has learned that its standby was promoted by force.
 */
export const CLUSTER_ROLES = ['primary', 'giving', 'standby', 'fenced'] as const;
export type ClusterRole = (typeof CLUSTER_ROLES)[number];

/** Why a standby does not follow. `digest` and `history` last until it is seeded again. */
export const PROBLEM_CAUSES = [
  'unreachable',
  'credentials',
  'cluster',
  'gap',
  'version',
  'memory',
  'disk',
  'digest',
  'history',
] as const;
export type ProblemCause = (typeof PROBLEM_CAUSES)[number];

const PROBLEM = object({
  cause: oneOf(PROBLEM_CAUSES),
  /** Says what failed, why, and what to do. */
  detail: text,
});
export type ReplicationProblem = Parsed<typeof PROBLEM>;

const TERM = object({
  promotions: number,
  /** The number of the last handover that was taken, or 0. */
  handover: number,
});

/** Orders the primaries of a lineage, first by `promotions` and then by `handover`. */
export type Term = Parsed<typeof TERM>;

export function compareTerms(left: Term, right: Term): number {
  return left.promotions - right.promotions || left.handover - right.handover;
}

export function isSameTerm(left: Term, right: Term): boolean {
  return compareTerms(left, right) === 0;
}

/** Formats a term as `paxosctl promote --term` expects it. */
export function termText({ promotions, handover }: Term): string {
  return `${promotions}.${handover}`;
}

/** Only a split may lack a recipient. */
function recipient(value: unknown, place: Place): string {
  return value === '' && isPresent(place.parent['split']) ? value : CLUSTER(value, place);
}

const HANDOVER = object({
  number,
  /** Cluster IDs. In a split, `to` is empty until the range is given. */
  from: CLUSTER,
  to: recipient,
  phase: oneOf(['open', 'given', 'completed', 'aborted', 'reclaimed']),
  /** Null for a switchover, which hands over the whole store. */
  split: nullable(SPLIT),
  openedAtMs: number,
  /** Why it was aborted or reclaimed. */
  reason: nullable(text),
});

/** The newest handover in the history of the data. A standby shows it as far as it has replayed it. */
export type Handover = Parsed<typeof HANDOVER>;

export function isInProgress(
  handover: Handover | null,
): handover is Handover & { readonly phase: 'open' | 'given' } {
  return handover?.phase === 'open' || handover?.phase === 'given';
}

/** Returns the newest handover, unless it is a split. */
export function switchoverOf({ handover }: Pick<ReplicationStatus, 'handover'>): Handover | null {
  return handover?.split === null ? handover : null;
}

/** Whether the cluster is a shard, or the target of a split. */
export function isSharded({ ownership, target }: Pick<ReplicationStatus, 'ownership' | 'target'>): boolean {
  return ownership !== null || target !== null;
}

/** Whether the shard has logged its fence, or the replica that reports this has stopped serving by itself. */
export function isFenced(status: Pick<ReplicationStatus, 'ownership' | 'isSuspended'> | undefined): boolean {
  return status?.isSuspended === true || status?.ownership?.isFenced === true;
}

const FOLLOWING = object({
  /** The primary's cluster ID. */
  primary: CLUSTER,
  slot: number,
  /** The checksum of the entry at `slot`, unless no entry has been replayed yet. */
  checksum: nullable(number),
  /** The rolling digest at `slot`. */
  digest: text,
  /** The newest slot at which both clusters were found to have the same rolling digest, or 0. */
  verifiedSlot: number,
  /** The newest slot that the primary is known to have. */
  primarySlot: number,
  /** The standby has every write that was acknowledged before this time. */
  completeThroughMs: number,
  /** The time that has passed since that moment. */
  lagMs: number,
});

/** How far a standby has followed. Slots are those of the primary's log. */
export type FollowingStatus = Parsed<typeof FOLLOWING>;

export const REPLICATION_STATUS = object({
  cluster: CLUSTER,
  role: oneOf(CLUSTER_ROLES),
  /** The ID of the cluster in which the data originated. A primary and its standbys share it. */
  lineage: CLUSTER,
  term: TERM,
  /** The cluster version of this cluster's own members. */
  version: number,
  /** The log time at which this status was read. */
  timeMs: number,
  /** The admin addresses of the other cluster, as they were given to the seed or to the last `open`. */
  peerEndpoints: texts,
  /** Null unless the role is `standby`. */
  following: nullable(FOLLOWING),
  problem: nullable(PROBLEM),
  handover: nullable(HANDOVER),
  /** Null unless the cluster is sharded. The target of a split shows that of its source until `take`. */
  ownership: nullable(OWNERSHIP),
  /** Null unless this cluster was seeded for a split and has not taken it. */
  target: nullable(SPLIT_TARGET),
  /** The cluster IDs of the standbys that this primary has recorded. It is absent until the first one. */
  standbys: optional(textsMatching(CLUSTER_ID)),
  /** Present while this replica holds or refuses writes after a restart, with the standbys of which it has no news. */
  awaitedStandbys: optional(textsMatching(CLUSTER_ID)),
  /** Present while this replica refuses its clients, because another group serves the shard's hash slots. */
  isSuspended: flag,
  /** The highest number of a handover that this cluster has declined, or 0. */
  declined: number,
  /** Whether any key or hash field has an expiry time. */
  hasTtls: optional(boolean),
  /** On a standby, the age of a handover in progress, whose `openedAtMs` is a log time of the primary. */
  handoverAgeMs: optional(number),
  /** The last handover that this cluster has taken. The former primary needs the receipt for `drop`. */
  taken: nullable(object({ number, receipt: text })),
  /** The last forced promotion of this cluster. */
  promotion: nullable(object({ atMs: number, completeThroughMs: number })),
});
export type ReplicationStatus = Parsed<typeof REPLICATION_STATUS>;

/** Adds a standby to those that a primary has recorded, or removes it. Neither changes a role. */
export type RosterStep =
  | { readonly step: 'enlist'; readonly standby: string }
  | { readonly step: 'dismiss'; readonly standby: string };

export type SubmittedStep = ReplicationStep | RosterStep;

export function isRosterStep(step: { readonly step: string }): step is RosterStep {
  return step.step === 'enlist' || step.step === 'dismiss';
}

/** The steps that only shards log. `split` opens a handover, which then continues like a switchover. */
export type ShardStep =
  | { readonly step: 'enable'; readonly endpoints: readonly string[] }
  | { readonly step: 'disable' }
  | { readonly step: 'sweep' }
  | { readonly step: 'fenceShard'; readonly number: number }
  | ({ readonly step: 'split'; readonly number: number } & KnownShard)
  | { readonly step: 'learn'; readonly shards: readonly KnownShard[] }
  | {
      readonly step: 'join';
      readonly lineage: string;
      readonly slots: SlotRange;
      readonly shards: readonly KnownShard[];
    };

/** A change of the replication state. It has no effect unless its condition holds when it is applied. */
export type ReplicationStep =
  | ShardStep
  | {
      readonly step: 'open';
      readonly number: number;
      readonly to: string;
      readonly endpoints: readonly string[];
      /** The wall clock of the replica that receives the step, which sets this field itself. */
      readonly clockMs?: number | undefined;
    }
  | { readonly step: 'abort'; readonly number: number; readonly reason: string }
  | {
      readonly step: 'give';
      readonly number: number;
      readonly to: string;
      /** If it is true, the step is refused while any key or hash field has an expiry time. */
      readonly withoutTtls?: boolean | undefined;
      /** As in `open`. */
      readonly clockMs?: number | undefined;
    }
  | {
      readonly step: 'take';
      readonly number: number;
      /** A log time that the primary has reached. The standby's own log time continues from there. */
      readonly primaryTimeMs?: number | undefined;
    }
  | { readonly step: 'decline'; readonly number: number }
  | { readonly step: 'drop'; readonly number: number; readonly to: string; readonly receipt: string }
  | { readonly step: 'reclaim'; readonly number: number; readonly to: string; readonly reason: string }
  | { readonly step: 'promote'; readonly term: Term }
  | {
      readonly step: 'fence';
      readonly lineage: string;
      readonly promotions: number;
      /** The promoted cluster acknowledged no write before this time. It is 0 if that is unknown. */
      readonly completeThroughMs?: number | undefined;
    }
  | { readonly step: 'report'; readonly term: Term; readonly problem: ReplicationProblem | null };

/** A moment at which a standby had every acknowledged write, without reference to the primary's clock. */
export interface CurrentAt {
  /** The standby's own log time, which measures the lag. */
  readonly logTimeMs: number;
  /** The wall clock of the replicator, which is right even if a log time has run ahead. */
  readonly clockMs: number;
}

/**
 * Consecutive chosen entries of the primary. A run without entries only shows that the standby is current.
 */
export interface FollowedRun {
  /** The primary's cluster ID. */
  readonly primary: string;
  /** Log records, as `/v1/log/entries` returns them. */
  readonly records: Uint8Array;
  /** The slot of the last entry. A run without entries names the slot that the other fields describe. */
  readonly through: number;
  /** The primary's rolling digest at `through`, if it is known. */
  readonly digest: string | undefined;
  /** Every write that was acknowledged before this time is in a slot up to `through`. 0 if it is unknown. */
  readonly completeThroughMs: number;
  /** The moment of `completeThroughMs`, which is a log time of the primary, if the replicator knows it. */
  readonly currentAt?: CurrentAt | undefined;
  /** The newest slot that the primary is known to have. */
  readonly primarySlot: number;
}

export const STEP_OUTCOME = object({
  /** Why the step or the run had no effect, or null if it had. */
  refusal: nullable(text),
  /** The status after its slot was applied. */
  status: REPLICATION_STATUS,
});
export type StepOutcome = Parsed<typeof STEP_OUTCOME>;
