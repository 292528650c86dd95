/** Makes the replies of reads that return many elements: at once if they are short, and otherwise lazily. */
import type { Reply } from '../../../lib/redis/reply.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import { STEP_COST } from '../limits.ts';
import { LazyList, type LazyReply, type ReplyPart } from '../keyspace/lazy-reply.ts';
import { COST, inBatches, LongWork, type ReadSteps, refuseCost, type Resources } from './long-work.ts';
import { mayStream, readTexts, refuseUnstreamed } from './reply-size.ts';

/** The size of one part of a lazy reply, which is what the connection of a slow client holds. */
export const PART_BYTES = 64 * 1024;
export const PART_COST = PART_BYTES * COST.byte;

/** Reads the elements of a reply in the range [from, to). */
type ReadPart = (from: number, to: number) => ReplyPart;

export interface RangeDetails {
  /** Measures the elements in a range of the reply, so that a run of long ones is split into more parts. */
  readonly bytesBetween?: (from: number, to: number) => number;
  /** The number of elements in the reply, if reading skips some of the positions. */
  readonly length?: number;
}

/** Replies with `count` elements of about `bytes` bytes in total, lazily if necessary. */
export function answerRange(
  keyspace: Keyspace,
  count: number,
  bytes: number,
  read: ReadPart,
  elementCost: number = COST.read,
  details?: RangeDetails,
): Reply | LongWork {
  const refusal = refuseUnstreamed(keyspace, bytes, 'elements');
  if (refusal !== undefined) return refusal;
  const cost = count * elementCost + bytes * COST.byte;
  if (cost <= STEP_COST) return refuseCost(keyspace, cost) ?? read(0, count);
  return answerLazily(cost, readInParts(count, cost, read, details));
}

/** Returns a read that needs no preparation, and holds no more than one part of its reply. */
export function answerLazily(cost: number, reply: LazyReply, resources?: Resources): LongWork {
  return new LongWork(cost, returning(reply), resources);
}

// oxlint-disable-next-line require-yield -- All the work is done while the reply is sent.
export function* returning(reply: LazyReply): ReadSteps {
  return reply;
}

/** Returns a lazy reply of `count` elements that have this cost in total. */
export function readInParts(
  count: number,
  cost: number,
  read: ReadPart,
  details: RangeDetails = {},
): LazyList {
  const perPart = Math.ceil((count * PART_COST) / Math.max(1, cost));
  return new LazyList(details.length ?? count, partsOf(count, perPart, read, details));
}

function* partsOf(
  count: number,
  perPart: number,
  read: ReadPart,
  { bytesBetween }: RangeDetails,
): Generator<ReplyPart> {
  let from = 0;
  do {
    let length = Math.min(perPart, count - from);
    while (length > 1 && (bytesBetween?.(from, from + length) ?? 0) > 2 * PART_BYTES) length >>= 1;
    yield read(from, from + length);
    from += length;
  } while (from < count);
}

/**
 * Replies with a string for each item. If the strings turn out to be long, the rest is read lazily, so `read`
 * must see the data of the command's moment, as an open collection does.
 */
export function answerEach<Item>(
  keyspace: Keyspace,
  items: readonly Item[],
  read: (item: Item) => string | null,
): Reply | LongWork {
  if (!mayStream(keyspace)) return readTexts(keyspace, items, read);
  const first: (string | null)[] = [];
  for (let bytes = 0; first.length < items.length; bytes += first.at(-1)?.length ?? 0) {
    if (bytes * COST.byte > STEP_COST) {
      // The strings read so far are dropped and read again later, so that a queued reply holds no memory.
      const parts = inBatches(items.values().map(read), lookupCost, PART_COST);
      return answerLazily(STEP_COST + items.length * COST.lookup, new LazyList(items.length, parts));
    }
    first.push(read(items[first.length] as Item));
  }
  return first;
}

export function lookupCost(text: string | null): number {
  return COST.lookup + (text?.length ?? 0) * COST.byte;
}
