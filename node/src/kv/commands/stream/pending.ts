/** Entries that a group has delivered and that are not acknowledged yet: `XACK`, `XPENDING`. */
import type { Context } from '../../declaration/command.ts';
import { Stream } from '../../collections/stream/stream.ts';
import type { StreamGroup } from '../../collections/stream/stream-group.ts';
import { FIRST_ID, idText, LAST_ID, parseId, type StreamId } from '../../collections/stream/stream-id.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../error-replies.ts';
import { type Integer, parseInteger } from '../../../redis/integer.ts';
import { COPIED_BYTES, COST_AT_ONCE_MAX, REPLY_BYTES_MAX, STREAM_ENTRIES_READ_MAX } from '../../limits.ts';
import { ErrorReply, limitError, NULL_ARRAY } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { refuseChanges } from '../support/element-limits.ts';
import { openGroup } from './delivery.ts';
import { parseBound, TOO_MANY_BYTES, TOO_MANY_ENTRIES } from './reads.ts';
import { NOT_AN_ID } from './trim.ts';

interface PendingRange {
  readonly first: StreamId;
  readonly last: StreamId;
  readonly count: Integer;
  readonly idleMsMin: Integer;
  readonly consumerName: string | undefined;
}

/** Counts the groups, consumers and pending entries that a read lists, and ends it with an error when they are too many or too long. */
export class ListingBudget {
  readonly #keyspace: Keyspace;
  #items = 0;
  #bytes = 0;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  /** Accounts for an item by its name, and returns the name. */
  listed(name: string): string {
    this.#items += 1;
    this.#bytes += name.length;
    this.#keyspace.chargeWork(1 + name.length / COPIED_BYTES);
    if (this.#items > STREAM_ENTRIES_READ_MAX) throw TOO_MANY_ENTRIES;
    if (this.#bytes > REPLY_BYTES_MAX) throw TOO_MANY_BYTES;
    return name;
  }
}

/** A reader's clock may be a little behind that of the log. */
export function idleMs(sinceMs: number, nowMs: number): number {
  return Math.max(0, nowMs - sinceMs);
}

export function acknowledge(keyspace: Keyspace, [key = '', name = '', ...idTexts]: readonly string[]): Reply {
  const stream = new Stream(keyspace, key);
  const group = stream.group(name);
  if (group === undefined) return 0;
  const refusal = refuseChanges(keyspace, idTexts.length);
  if (refusal !== undefined) return refusal;
  const ids = idTexts.map((text) => parseId(text));
  if (ids.includes(undefined)) return NOT_AN_ID;
  const count = ids.filter((id) => group.acknowledge(id as StreamId)).length;
  keyspace.chargeWork(count);
  if (count > 0) stream.save();
  return count;
}

export function listPending(
  keyspace: Keyspace,
  [key = '', name = '', ...words]: readonly string[],
  { nowMs }: Context,
): Reply {
  const range = words.length === 0 ? undefined : parseRange(words);
  if (range instanceof ErrorReply) return range;
  const { group } = openGroup(keyspace, key, name);
  return range === undefined ? summary(keyspace, group) : listRange(keyspace, group, range, nowMs);
}

function summary(keyspace: Keyspace, group: StreamGroup): Reply {
  const [first] = group.pendingFrom(FIRST_ID);
  if (first === undefined) return [0, null, null, NULL_ARRAY];
  const budget = new ListingBudget(keyspace);
  const owners: Reply[] = [];
  for (const consumer of group.consumers()) {
    const name = budget.listed(consumer.name);
    const count = group.pendingCount(consumer);
    if (count > 0) owners.push([name, String(count)]);
  }
  return [group.pendingCount(), idText(first.id), idText(group.lastPendingId as StreamId), owners];
}

function listRange(keyspace: Keyspace, group: StreamGroup, range: PendingRange, nowMs: number): Reply {
  const { first, last, count, idleMsMin, consumerName } = range;
  const consumer = consumerName === undefined ? undefined : group.consumer(consumerName);
  if (consumer === undefined && consumerName !== undefined) return [];
  const budget = new ListingBudget(keyspace);
  // Those of one consumer are looked up one by one.
  const looksMax = consumer === undefined ? COST_AT_ONCE_MAX / 2 : STREAM_ENTRIES_READ_MAX;
  const found: Reply[] = [];
  let looks = 0;
  for (const pending of group.pendingFrom(first, consumer)) {
    if (found.length >= count || pending.id > last) break;
    looks += 1;
    keyspace.chargeWork(STREAM_ENTRIES_READ_MAX / looksMax);
    if (looks > looksMax)
      return limitError(
        `ERR too many entries: XPENDING looks at ${looksMax} at most, use a narrower range or XAUTOCLAIM`,
      );
    const idle = idleMs(pending.deliveredMs, nowMs);
    if (idle >= idleMsMin)
      found.push([idText(pending.id), budget.listed(group.ownerName(pending)), idle, pending.deliveries]);
  }
  return found;
}

/** [IDLE ms] start end count [consumer] */
function parseRange(words: readonly string[]): PendingRange | ErrorReply {
  if (words.length < 3 || words.length > 6) return SYNTAX_ERROR;
  const hasIdle = (words[0] as string).toUpperCase() === 'IDLE';
  const idleMsMin = hasIdle ? parseInteger(words[1] as string) : 0;
  if (idleMsMin === undefined) return NOT_AN_INTEGER;
  const [start = '', end = '', countText, consumerName] = words.slice(hasIdle ? 2 : 0);
  if (countText === undefined) return SYNTAX_ERROR;
  const count = parseInteger(countText);
  if (count === undefined) return NOT_AN_INTEGER;
  const first = parseBound(start, FIRST_ID);
  if (first instanceof ErrorReply) return first;
  const last = parseBound(end, LAST_ID);
  return last instanceof ErrorReply ? last : { first, last, count, idleMsMin, consumerName };
}
