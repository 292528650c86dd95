/** Which shard serves which hash slots. Snapshots store these objects as JSON, so names must not change. */

/** Both ends are included. */
export interface SlotRange {
  readonly first: number;
  readonly last: number;
}

export const ALL_SLOTS: SlotRange = { first: 0, last: 16_383 };

/** A shard gives away only the upper part of its range, so its first hash slot never changes. */
export interface ShardStart {
  readonly shard: number;
  readonly firstSlot: number;
}

export interface KnownShard extends ShardStart {
  /** The admin addresses of its replicas. */
  readonly endpoints: readonly string[];
}

/** The part of a shard's replicated state that gives it the right to serve. */
export interface Ownership {
  readonly shard: number;
  /** It excludes a range from the moment at which that is given. */
  readonly slots: SlotRange;
  /** The shards that are known to have taken their range, including this one. Others may exist. */
  readonly shards: readonly KnownShard[];
  /** True while the keys of other shards are being deleted. The next split waits for that. */
  readonly isSweeping: boolean;
  /** True after a restore or a forced recovery. The shard serves no hash slot until it has logged `join`. */
  readonly needsJoin: boolean;
  /** Present if the shard needs to join because it has found that another one serves its hash slots. */
  readonly isFenced?: true;
  /** The number of fences that the shard has logged, if any. It keeps a late one from undoing a `join`. */
  readonly fences?: number;
  /** The first lineage of the data. From cluster version 6, `enable` and the `join` of a copy record it. */
  readonly origin?: string;
}

/** The shard that a handover creates. */
export interface Split {
  readonly shard: number;
  readonly slots: SlotRange;
  /** The admin addresses of its replicas. */
  readonly endpoints: readonly string[];
}

/** The one split that a new group may take. */
export interface SplitTarget extends Split {
  readonly number: number;
}

export function containsSlot({ first, last }: SlotRange, slot: number): boolean {
  return slot >= first && slot <= last;
}

export function slotCount({ first, last }: SlotRange): number {
  return last - first + 1;
}

export function rangeText({ first, last }: SlotRange): string {
  return `${first}-${last}`;
}
