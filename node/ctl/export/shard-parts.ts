/** Combines the data of several shards into one sequence of items, in which each key comes from its owner. */
import { refused } from '../../lib/cli/failure.ts';
import { containsSlot, type SlotRange } from '../../lib/sharding/ownership.ts';
import { keySlot } from '../../lib/redis/key-slot.ts';
import type { FileItem } from '../../lib/redis/rdb/encoder/file.ts';
import { givenSplit, type ShardState } from '../cluster/cluster-shards.ts';

/** The items of a batch may become unreadable when the next batch is requested. */
export type Batches = AsyncIterable<Iterable<FileItem>> | Iterable<Iterable<FileItem>>;

/** The data of one shard, or of a cluster without shards. */
export interface Part {
  readonly state: ShardState | undefined;
  readonly batches: Batches;
}

/**
 * `parts` must be in descending order of their shards. A target thus comes before its source, which may still
 * have older copies of its keys. The functions are those of the last part.
 */
export async function* ownedItems(
  parts: readonly (() => Promise<Part>)[],
): AsyncGenerator<Iterable<FileItem>> {
  for await (const { part, isOwned } of ownedParts(parts))
    for await (const items of part.batches) yield Iterator.from(items).filter(isOwned);
}

/** Like `ownedItems`, for a caller that reads the parts itself. It must finish each before it takes the next. */
export async function* ownedParts<Opened extends Pick<Part, 'state'>>(
  parts: readonly (() => Promise<Opened>)[],
): AsyncGenerator<{ readonly part: Opened; readonly isOwned: (item: FileItem) => boolean }> {
  const taken: SlotRange[] = [];
  const lineages = new Set<string | undefined>();
  for (const open of parts) {
    const part = await open();
    const { state } = part;
    const isLast = open === parts.at(-1);
    if (lineages.add(state?.lineage).size > 1) throw refused('the shards belong to different clusters');
    if (state === undefined || state.ownership === null) {
      yield { part, isOwned: () => true };
      continue;
    }
    if (state.target !== null && !isLast) continue;
    const { ownership } = state;
    const held = { first: ownership.slots.first, last: (givenSplit(state) ?? ownership).slots.last };
    const isOwned = (item: FileItem): boolean => {
      if (item === undefined || 'library' in item) return isLast;
      if (item.database !== 0) return ownership.shard === 0;
      const slot = keySlot(item.key);
      return containsSlot(held, slot) && !taken.some((range) => containsSlot(range, slot));
    };
    yield { part, isOwned };
    taken.push(held);
  }
}
