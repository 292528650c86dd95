/** `XREADGROUP`: entries that no consumer of the group has got yet (`>`), or a consumer's own pending ones again. */
import type { Context } from '../../declaration/command.ts';
import { Stream, type StreamEntry } from '../../collections/stream/stream.ts';
import type { Consumer } from '../../collections/stream/stream-group.ts';
import { idAfter, idText, parseId, type StreamId } from '../../collections/stream/stream-id.ts';
import { COPIED_BYTES, STREAM_ENTRIES_DELIVERED_MAX, STRING_BYTES_MAX } from '../../limits.ts';
import { RefusedCommand } from '../../refused-command.ts';
import { ErrorReply, KeyedReply, limitError, NULL_ARRAY } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import type { GroupWaitPlan } from '../../keyspace/wait-plan.ts';
import {
  consumerNamed,
  DeliveryBudget,
  endDelivery,
  oneMoreDelivery,
  type OpenGroup,
  openGroup,
} from './delivery.ts';
import { positionAt } from './lag.ts';
import { entryReply, parseRead, type ReadRequest } from './reads.ts';
import { NOT_AN_ID } from './trim.ts';

const NO_GROUP_OPTION = new ErrorReply('ERR Missing GROUP option for XREADGROUP');
const ID_OF_END = new ErrorReply(
  'ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set.',
);

interface GroupRead extends ReadRequest {
  readonly groupName: string;
  readonly consumerName: string;
}

/** One stream's part of a read. */
interface Delivery extends OpenGroup {
  readonly consumer: Consumer;
  readonly count: number;
  readonly budget: DeliveryBudget;
  readonly nowMs: number;
}

/** With `BLOCK` it answers at once, too, as in a transaction. */
export function readGroup(keyspace: Keyspace, args: readonly string[], { nowMs }: Context): Reply {
  const request = parseGroupRead(args);
  if (request instanceof ErrorReply) return request;
  return deliver(keyspace, request, nowMs, () => 0) ?? NULL_ARRAY;
}

export function waiting(args: readonly string[]): GroupWaitPlan | ErrorReply | undefined {
  const request = parseGroupRead(args);
  if (request instanceof ErrorReply) return request;
  if (request.blockMs === undefined) return undefined;
  const { keys, groupName, count, blockMs } = request;
  return {
    type: 'stream',
    keys,
    end: groupName,
    count,
    timeoutMs: blockMs,
    length: (keyspace, key) => {
      const stream = keyspace.find(key)?.type === 'stream' ? new Stream(keyspace, key) : undefined;
      const group = stream?.group(groupName);
      if (stream === undefined || group === undefined) return Number.POSITIVE_INFINITY;
      return stream.length - stream.countThrough(group.position.lastId);
    },
    read: (keyspace, nowMs, offered) => deliver(keyspace, request, nowMs, offered),
  };
}

function parseGroupRead(args: readonly string[]): GroupRead | ErrorReply {
  const request = parseRead(args, 'xreadgroup');
  if (request instanceof ErrorReply) return request;
  if (request.member === undefined) return NO_GROUP_OPTION;
  const [groupName, consumerName] = request.member;
  // Each stream may get a new consumer, with a copy of the name.
  const nameBytes = groupName.length + consumerName.length;
  const streamsMax = Math.min(STREAM_ENTRIES_DELIVERED_MAX, Math.ceil(STRING_BYTES_MAX / nameBytes));
  if (request.keys.length > streamsMax)
    return limitError(`ERR too many streams: this consumer reads at most ${streamsMax} at a time`);
  const count = Math.min(request.count || Number.POSITIVE_INFINITY, STREAM_ENTRIES_DELIVERED_MAX);
  return { ...request, groupName, consumerName, count };
}

/** Undefined when there is nothing to deliver. */
function deliver(
  keyspace: Keyspace,
  request: GroupRead,
  nowMs: number,
  offered: (key: string) => number,
): Reply | undefined {
  const { keys, idTexts, groupName, consumerName, count, isAcknowledged } = request;
  // All that can fail comes before the first change.
  const starts = keys.map((key, index) => {
    openGroup(keyspace, key, groupName, ' in XREADGROUP with GROUP option');
    return parseStart(idTexts[index] as string);
  });
  keyspace.chargeWork(keys.length * (4 + (groupName.length + consumerName.length) / COPIED_BYTES));
  const budget = new DeliveryBudget(keyspace);
  const found: [string, Reply][] = [];
  for (const [index, key] of keys.entries()) {
    // Opened anew, since a key may be named twice.
    const open = openGroup(keyspace, key, groupName);
    const consumer = consumerNamed(open, consumerName, nowMs);
    const delivery = { stream: open.stream, group: open.group, consumer, count, budget, nowMs };
    const start = starts[index];
    const fresh = start === undefined ? deliverNew(delivery, offered(key), isAcknowledged) : [];
    if (start !== undefined) found.push([key, deliverAgain(delivery, start)]);
    else if (fresh.length > 0) found.push([key, fresh]);
    endDelivery(open, consumer, nowMs, isAcknowledged && fresh.length > 0);
  }
  return found.length === 0 ? undefined : new KeyedReply(found);
}

/** The lowest id among the pending entries that are asked for. Undefined for new entries: `>`, or the highest id, as in Redis. */
function parseStart(text: string): StreamId | undefined {
  if (text === '>') return undefined;
  const id = parseId(text);
  if (id === undefined) throw new RefusedCommand(text === '$' ? ID_OF_END : NOT_AN_ID);
  return idAfter(id);
}

/** Nothing while all new entries are offered to consumers that have waited longer. */
function deliverNew(delivery: Delivery, offered: number, isAcknowledged: boolean): Reply[] {
  const { stream, group, consumer, count, budget, nowMs } = delivery;
  let { position } = group;
  const first = stream.countThrough(position.lastId);
  if (stream.length - first <= offered || budget.entriesLeft === 0) return [];
  const entries: StreamEntry[] = [];
  for (const entry of stream.from(first, 1)) {
    entries.push(entry);
    budget.spend(entry);
    if (entries.length === count || budget.entriesLeft === 0) break;
  }
  for (const { id } of entries) {
    position = positionAt(stream, position, id);
    if (isAcknowledged) group.setPending({ id, owner: consumer.number, deliveredMs: nowMs, deliveries: 1 });
  }
  group.moveTo(position);
  return entries.map(entryReply);
}

/** An entry that was deleted from the stream comes without fields. */
function deliverAgain({ stream, group, consumer, count, budget, nowMs }: Delivery, start: StreamId): Reply[] {
  const replies: Reply[] = [];
  for (const pending of group
    .pendingFrom(start, consumer)
    .take(Math.min(count, budget.entriesLeft))
    .toArray()) {
    const entry = stream.entry(pending.id);
    replies.push([idText(pending.id), entry?.fields ?? NULL_ARRAY]);
    if (entry !== undefined)
      group.setPending({ ...pending, deliveredMs: nowMs, deliveries: oneMoreDelivery(pending) });
    budget.spend(entry);
    if (budget.entriesLeft === 0) break;
  }
  return replies;
}
