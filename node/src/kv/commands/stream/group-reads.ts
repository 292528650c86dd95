/** `XREADGROUP` delivers entries that are new to the group, or a consumer's pending entries again. */
import { ErrorReply, KeyedReply, limitError, NULL_ARRAY, type Reply } from '../../../../lib/redis/reply.ts';
import type { Consumer } from '../../collections/stream/stream-group.ts';
import { idAfter, idText, type StreamId } from '../../collections/stream/stream-id.ts';
import { Stream, type StreamEntry } from '../../collections/stream/stream.ts';
import { refuse } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { streamKeys } from '../../declaration/key-specs.ts';
import { noNotifications } from '../../declaration/notifications.ts';
import { OVER_CEILING } from '../../error-replies.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import type { GroupWaitPlan } from '../../keyspace/wait-plan.ts';
import { COPIED_BYTES, GROUP_READ_STREAMS_MAX, STRING_BYTES_MAX } from '../../limits.ts';
import {
  consumerNamed,
  DeliveryBudget,
  endDelivery,
  oneMoreDelivery,
  type OpenGroup,
  openGroup,
} from './delivery.ts';
import { entryReply } from './entry-replies.ts';
import { pendingEntriesLeft, requireRoomForConsumer } from './group-room.ts';
import { idArgument } from './id-arguments.ts';
import { claimableAtMs, IdleClaims, isStalled } from './idle-entries.ts';
import { positionAt } from './lag.ts';
import { parseReadRequest, type ReadRequest } from './read-request.ts';

export const GROUP_READ_COMMANDS: readonly Command[] = [
  command({
    syntax:
      'XREADGROUP GROUP group consumer [COUNT count] [BLOCK milliseconds] [CLAIM min-idle-time] [NOACK] STREAMS key ... id ...',
    summary: 'Deliver entries to a consumer, or block until there are some',
    difference: 'CLAIM is from Redis 8.4',
    group: 'stream',
    code: 545,
    flags: ['write', 'blocking'],
    keys: [streamKeys(4, 'RO access')],
    notifications: noNotifications,
    scriptStepFactor: 2,
    blockingWrite: planWait,
    run: (keyspace, args, { nowMs }) =>
      deliver(keyspace, parseGroupRead(args, keyspace.rules.hasNewerStreams), nowMs, () => 0) ?? NULL_ARRAY,
  }),
];

const NO_GROUP_OPTION = new ErrorReply('ERR Missing GROUP option for XREADGROUP');
function meaninglessId(id: string): ErrorReply {
  return new ErrorReply(
    `ERR The ${id} ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The ${id} ID would just return an empty result set.`,
  );
}

/**
 * The most entries that are reserved for one blocked consumer. It may take more. The number is part of the
 * replicated state, so it may change only with the cluster version.
 */
const OFFERED_ENTRIES_MAX = 2_000;

interface GroupRead extends ReadRequest {
  readonly groupName: string;
  readonly consumerName: string;
}

/** The part of a read that concerns one stream. */
interface Delivery extends OpenGroup {
  readonly consumer: Consumer;
  readonly count: number;
  readonly budget: DeliveryBudget;
  readonly nowMs: number;
}

function parseGroupRead(args: readonly string[], acceptsClaim: boolean): GroupRead {
  const request = parseReadRequest(args, 'xreadgroup', acceptsClaim);
  const { groupName, consumerName } = request.member ?? refuse(NO_GROUP_OPTION);
  // Each stream may get a new consumer, with its own copy of the name.
  const nameBytes = groupName.length + consumerName.length;
  const streamsMax = Math.min(GROUP_READ_STREAMS_MAX, Math.ceil(STRING_BYTES_MAX / nameBytes));
  if (request.streams.length > streamsMax)
    refuse(limitError(`ERR too many streams: this consumer reads at most ${streamsMax} at a time`));
  return { ...request, groupName, consumerName, count: request.count || Number.POSITIVE_INFINITY };
}

function planWait(args: readonly string[]): GroupWaitPlan | undefined {
  // Only a request that has passed the version gate can block.
  const request = parseGroupRead(args, true);
  const { streams, groupName, count, blockMs, idleMsMin } = request;
  if (blockMs === undefined) return undefined;
  return {
    type: 'stream',
    keys: streams.map(({ key }) => key),
    end: groupName,
    count: Math.min(count, OFFERED_ENTRIES_MAX),
    timeoutMs: blockMs,
    length: (keyspace, key) => {
      const open = findGroup(keyspace, key, groupName);
      return open === undefined ? Number.POSITIVE_INFINITY : undeliveredCount(open);
    },
    claim:
      idleMsMin === undefined
        ? undefined
        : {
            idleMsMin,
            dueAtMs: (keyspace, key) => {
              const open = findGroup(keyspace, key, groupName);
              return open === undefined ? Number.POSITIVE_INFINITY : claimableAtMs(open.group, idleMsMin);
            },
          },
    read: (keyspace, nowMs, offered) => deliver(keyspace, request, nowMs, offered),
  };
}

function findGroup(keyspace: Keyspace, key: string, name: string): OpenGroup | undefined {
  const stream = keyspace.find(key)?.type === 'stream' ? new Stream(keyspace, key) : undefined;
  const group = stream?.group(name);
  return stream === undefined || group === undefined ? undefined : { stream, group };
}

function undeliveredCount({ stream, group }: OpenGroup): number {
  return stream.length - stream.countThrough(group.position.lastId);
}

/**
 * Returns undefined if there is nothing to deliver. `offered` is how many entries of a stream are reserved
 * for consumers that have been blocked for longer.
 */
function deliver(
  keyspace: Keyspace,
  request: GroupRead,
  nowMs: number,
  offered: (key: string) => number,
): Reply | undefined {
  const { streams, groupName, consumerName, needsAcknowledgment, idleMsMin } = request;
  // Everything that can refuse the command comes before the first change.
  const starts = streams.map(({ key, after }) => {
    const { stream, group } = openGroup(keyspace, key, groupName, ' in XREADGROUP with GROUP option');
    return { key, stream, group, start: parseStart(keyspace, after) };
  });
  requireRoomForConsumer(keyspace, starts, consumerName);
  requireRoomForEntries(
    keyspace,
    request,
    starts.filter(({ start }) => start === undefined),
    nowMs,
  );
  keyspace.chargeWork(streams.length * (4 + (groupName.length + consumerName.length) / COPIED_BYTES));
  const budget = new DeliveryBudget(keyspace);
  const claims = idleMsMin === undefined ? undefined : new IdleClaims(keyspace, idleMsMin, budget, nowMs);
  const found: [string, Reply][] = [];
  for (const { key, start } of starts) {
    // The group is opened again, because a key may be named twice.
    const open = openGroup(keyspace, key, groupName);
    const consumer = consumerNamed(open, consumerName, nowMs);
    const addsPending = needsAcknowledgment && start === undefined;
    const taken = start === undefined ? claims?.take(open, consumer, request.count) : undefined;
    const claimed = taken?.replies;
    const wanted = request.count - (claimed?.length ?? 0);
    const count = addsPending
      ? Math.min(wanted, pendingEntriesLeft(keyspace, open.group.hasQueue, taken?.queued))
      : wanted;
    const delivery = { stream: open.stream, group: open.group, consumer, count, budget, nowMs };
    const fresh = start === undefined ? deliverNew(delivery, offered(key), needsAcknowledgment) : [];
    if (start !== undefined) found.push([key, deliverAgain(delivery, start)]);
    else {
      const replies =
        claimed === undefined ? fresh.map(entryReply) : [...claimed, ...fresh.map(unclaimedReply)];
      if (replies.length > 0) found.push([key, replies]);
    }
    endDelivery(
      open,
      consumer,
      nowMs,
      (needsAcknowledgment && fresh.length > 0) || (claimed?.length ?? 0) > 0,
    );
  }
  return found.length === 0 ? undefined : new KeyedReply(found);
}

/** Refuses a read of new entries that a ceiling keeps from delivering anything. */
function requireRoomForEntries(
  keyspace: Keyspace,
  { needsAcknowledgment, idleMsMin }: GroupRead,
  groups: readonly OpenGroup[],
  nowMs: number,
): void {
  const lacksRoom = (open: OpenGroup): boolean =>
    pendingEntriesLeft(keyspace, idleMsMin !== undefined || open.group.hasQueue) === 0 &&
    undeliveredCount(open) > 0;
  const cannotDeliver = needsAcknowledgment && groups.some(lacksRoom);
  if (idleMsMin === undefined) return cannotDeliver ? refuse(OVER_CEILING) : undefined;
  // Claimed entries are pending already, and finishing them makes room.
  const mayClaim = groups.some(({ group }) => claimableAtMs(group, idleMsMin) <= nowMs);
  if (cannotDeliver && !mayClaim) refuse(OVER_CEILING);
  // A blocked consumer would otherwise try again without a pause.
  if (groups.some(({ group }) => isStalled(keyspace, group, idleMsMin, nowMs))) refuse(OVER_CEILING);
}

/** With `CLAIM`, a new entry has an idle time and a number of earlier deliveries too. */
function unclaimedReply({ id, fields }: StreamEntry): Reply {
  return [idText(id), fields, 0, 0];
}

/**
 * Returns the lowest ID of the pending entries that are requested, or undefined if new entries are. As in
 * Redis, the highest possible ID means the same as `>`.
 */
function parseStart({ rules }: Keyspace, text: string): StreamId | undefined {
  if (text === '$' || (text === '+' && rules.knowsLastEntryId)) refuse(meaninglessId(text));
  return text === '>' ? undefined : idAfter(idArgument(text));
}

/** Delivers nothing while all new entries are offered to consumers that have been blocked for longer. */
function deliverNew(delivery: Delivery, offered: number, needsAcknowledgment: boolean): StreamEntry[] {
  const { stream, group, consumer, count, budget, nowMs } = delivery;
  let { position } = group;
  const first = stream.countThrough(position.lastId);
  if (stream.length - first <= offered || count === 0 || budget.entriesLeft === 0) return [];
  const entries: StreamEntry[] = [];
  for (const entry of stream.from(first, 1)) {
    entries.push(entry);
    budget.spend(entry);
    if (entries.length === count || budget.entriesLeft === 0) break;
  }
  for (const { id } of entries) {
    position = positionAt(stream, position, id);
    if (needsAcknowledgment)
      group.setPending({ id, owner: consumer.number, deliveredMs: nowMs, deliveries: 1 });
  }
  group.moveTo(position);
  return entries;
}

/** An entry that has been deleted from the stream is returned without fields. */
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
