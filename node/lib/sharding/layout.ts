/** Divides the hash slots evenly between shards, and chooses the splits that lead to such a division. */
import { ALL_SLOTS, type ShardStart, slotCount, type SlotRange } from './ownership.ts';

/** Every replica polls every other shard, and a certificate lists the names of all possible shards. */
export const SHARDS_MAX = 16;

export interface PlannedSplit extends ShardStart {
  /** The shard that gives up the range. */
  readonly source: number;
}

/** Sorts shards by their hash slots. The ranges are complete and disjoint even if a new shard is missing. */
export function withRanges<Shard extends ShardStart>(
  shards: readonly Shard[],
): (Shard & { readonly slots: SlotRange })[] {
  return shards
    .toSorted((one, other) => one.firstSlot - other.firstSlot)
    .map((shard, index, sorted) => {
      const end = sorted[index + 1]?.firstSlot ?? slotCount(ALL_SLOTS);
      return { ...shard, slots: { first: shard.firstSlot, last: end - 1 } };
    });
}

/** Returns the numbers of shards that splits can lead to, beginning with the lowest. */
export function reachableCounts(shards: readonly ShardStart[]): number[] {
  return Array.from({ length: SHARDS_MAX }, (_, index) => index + 1).filter((count) =>
    shards.every(({ firstSlot }) => firstSlots(count).includes(firstSlot)),
  );
}

/**
 * Returns the next split towards `count` shards, which must be reachable, or undefined if there are that
 * many. The source does not depend on `count`, so one log decides between callers with different goals.
 */
export function nextSplit(shards: readonly ShardStart[], count: number): PlannedSplit | undefined {
  const { shard: source, slots } = withRanges(shards).reduce((widest, each) =>
    slotCount(each.slots) > slotCount(widest.slots) ? each : widest,
  );
  const inside = firstSlots(count).filter((slot) => slot > slots.first && slot <= slots.last);
  const firstSlot = inside[Math.floor(inside.length / 2)];
  return firstSlot === undefined ? undefined : { source, shard: shards.length, firstSlot };
}

function firstSlots(count: number): number[] {
  return Array.from({ length: count }, (_, index) => Math.floor((index * slotCount(ALL_SLOTS)) / count));
}
