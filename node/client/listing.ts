/** Combines the pages of a listing, which may come from several shards. */
import { type Entry, parseEntry } from './entry.ts';
import { firstSlotOf, isInRange } from './hash-slots.ts';
import type { KeyPage } from './key-api.ts';
import type { Position } from './watch.ts';

export interface Listing {
  readonly entries: Entry[];
  /** No entry is older than this. Of several shards, it is the lowest revision. */
  readonly revision: number;
  /** A watch from here misses no change. Without shards, it is `revision + 1`. */
  readonly position: Position;
}

export async function collectPages(pages: AsyncIterable<KeyPage>): Promise<Listing> {
  const entries: Entry[] = [];
  let whole: number | undefined;
  const ranges: Record<string, number> = {};
  for await (const { items, revision, slots } of pages) {
    entries.push(...items.map(parseEntry));
    // The first page of a range counts, even if the range is divided afterwards.
    if (slots === undefined) whole ??= revision + 1;
    else if (!Object.keys(ranges).some((range) => isInRange(firstSlotOf(slots), range)))
      ranges[slots] = revision + 1;
  }
  const revisions = Object.values(ranges);
  if (revisions.length > 0) entries.sort(byKey);
  return { entries, revision: (whole ?? Math.min(...revisions)) - 1, position: whole ?? ranges };
}

function byKey({ keyBytes: one }: Entry, { keyBytes: other }: Entry): number {
  const index = one.findIndex((byte, at) => byte !== other[at]);
  return index < 0 ? one.length - other.length : (one[index] as number) - (other[index] ?? -1);
}
