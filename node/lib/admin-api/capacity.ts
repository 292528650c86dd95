/** The part of a replica's status that tells how full it is, and whether it refuses writes. */
import {
  boolean,
  number,
  object,
  type ObjectOf,
  oneOf,
  optional,
  type Parsed,
  type Place,
  text,
} from './response-fields.ts';

const USAGE = object({
  /** The size of the data, as the quota counts it. */
  dataBytes: number,
  /** The smallest safe quota under which the data fits. Release 0.6.0 omits it, and needs `dataBytes`. */
  neededBytes: optional(number),
  /** The values that this replica keeps on disk. */
  coldBytes: optional(number),
  /** The memory that its keys and the other values take. */
  residentBytes: optional(number),
  /** How long it has waited for values on disk since it started. */
  coldWaitedMs: optional(number),
  /**
   * The largest `neededBytes` since the newest snapshot, which the replica must hold when it restarts. After the
   * replica starts, this field may be absent until the next snapshot.
   */
  peakDataBytes: optional(number),
  /** The data size that the smallest member can hold in memory, or 0 until the cluster has agreed on it. */
  safeQuotaBytes: number,
  /** The same for the smallest volume. It is 0 before cluster version 8, and in an exempt cluster. */
  volumeQuotaBytes: optional(number),
  /** The setting `maxmemory` or the leader's `--data-quota`, or 0 if there is neither. */
  configuredQuotaBytes: number,
  /** False in an upgraded cluster that is exempt from the safe quota. */
  budgetEnforced: boolean,
  /** The resident memory of the process, without the page cache. */
  memoryBytes: number,
  memoryLimitBytes: number,
  /** All space in the file system of the data directory that is not available to the replica. */
  diskUsedBytes: number,
  /** The size of that file system, or 0 if it has not reported one. */
  diskTotalBytes: number,
});
export type Usage = Parsed<typeof USAGE>;

const REFUSAL_CAUSES = ['quota', 'disk', 'memory'] as const;
export type RefusalCause = (typeof REFUSAL_CAUSES)[number];

const WRITES_REFUSED = object({
  cause: oneOf(REFUSAL_CAUSES),
  /** A complete sentence with the figures. */
  message: text,
});
export type WritesRefused = Parsed<typeof WRITES_REFUSED>;

/** A cause that a newer release has added is ignored, like a new field. It must not invalidate the status. */
function knownRefusal(value: unknown, place: Place): WritesRefused | undefined {
  const { cause } = object({ cause: text })(value, place);
  return REFUSAL_CAUSES.some((known) => known === cause) ? WRITES_REFUSED(value, place) : undefined;
}

export const CAPACITY_FIELDS = {
  usage: USAGE,
  /** Present while the replica refuses writes that add data, to any database. */
  writesRefused: optional(knownRefusal),
  /** Present while a live migration from Redis keeps clients from writing. It is a complete sentence. */
  unfinishedMigration: optional(text),
};
export type Capacity = ObjectOf<typeof CAPACITY_FIELDS>;

export const MIGRATION_ADVICE =
  'Finish it with paxosctl import --from URL --switch, or without the source with paxosctl import --keep.';

/** What to do about each cause of refused writes. */
export const REFUSAL_ADVICE: Readonly<Record<RefusalCause, string>> = {
  quota:
    'Delete keys, set an eviction policy for a cache, or raise the quota: maxmemory or --data-quota if one is set, and otherwise the volumes or the memory limit of all replicas.',
  disk: 'Enlarge the volume, remove other files from it, or delete keys. Writes then resume without a restart.',
  memory: 'Writes resume when the replica uses less memory. If this recurs, raise its memory limit.',
};
