/**
 * Commands that transfer pending entries to another consumer. An entry that has been deleted from the stream
 * stops being pending instead.
 */
import type { Integer } from '../../../../lib/redis/integer.ts';
import { ErrorReply, limitError, type Reply } from '../../../../lib/redis/reply.ts';
import { FIRST_ID, idText, parseId, type StreamId } from '../../collections/stream/stream-id.ts';
import type { Stream } from '../../collections/stream/stream.ts';
import { ArgumentReader, flag, integerArgument, refuse } from '../../declaration/argument-reader.ts';
import type { Command, Context } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import { noNotifications } from '../../declaration/notifications.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { OVER_CEILING, quotable } from '../../error-replies.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { refuseChanges } from '../support/element-limits.ts';
import {
  consumerNamed,
  DeliveryBudget,
  endDelivery,
  idleMs,
  oneMoreDelivery,
  openGroup,
} from './delivery.ts';
import { entryReply } from './entry-replies.ts';
import { pendingEntriesLeft, requireRoomForConsumer } from './group-room.ts';
import { idArgument, startArgument } from './id-arguments.ts';

export const CLAIM_COMMANDS: readonly Command[] = [
  command({
    syntax:
      'XCLAIM key group consumer min-idle-time id ... [IDLE milliseconds] [TIME unix-milliseconds] [RETRYCOUNT count] [FORCE] [JUSTID] [LASTID id]',
    summary: 'Transfer pending entries to a consumer',
    group: 'stream',
    code: 548,
    flags: ['write', 'fast'],
    tips: ['nondeterministic_output'],
    takesJobs: true,
    keys: [keyAt(1, 'RW update')],
    notifications: noNotifications,
    returnsValues: true,
    run: claim,
  }),
  command({
    syntax: 'XAUTOCLAIM key group consumer min-idle-time start [COUNT count] [JUSTID]',
    summary: 'Find idle pending entries and transfer them to a consumer',
    group: 'stream',
    code: 549,
    flags: ['write', 'fast'],
    tips: ['nondeterministic_output'],
    takesJobs: true,
    keys: [keyAt(1, 'RW delete')],
    notifications: noNotifications,
    returnsValues: true,
    run: autoClaim,
  }),
];

/** These match Redis: the default and the exclusive maximum of `COUNT`, and the entries visited per count. */
const DEFAULT_COUNT = 100;
const COUNT_END = 2n ** 59n;
const VISITS_PER_ENTRY = 10;

const INVALID_COUNT = new ErrorReply('ERR COUNT must be > 0');
const TOO_MANY_CLAIMS = limitError(
  'ERR too many entries: the entries of XCLAIM exceed the memory budget or the size of a reply; claim them in parts',
);
const INVALID_CLAIM_IDLE = new ErrorReply('ERR Invalid min-idle-time argument for XCLAIM');
const INVALID_AUTOCLAIM_IDLE = new ErrorReply('ERR Invalid min-idle-time argument for XAUTOCLAIM');

const XAUTOCLAIM_OPTIONS = {
  COUNT(reader: ArgumentReader): number {
    const count = reader.integer(INVALID_COUNT);
    return count < 1 || count >= COUNT_END ? refuse(INVALID_COUNT) : Number(count);
  },
  JUSTID: flag,
};

interface ClaimOptions {
  /** Entries that are not pending are claimed too. */
  isForced: boolean;
  isIdOnly: boolean;
  deliveredMs: number;
  /** If this is negative, each entry keeps its own count of deliveries. */
  deliveries: Integer;
  lastId: StreamId;
}

function claim(keyspace: Keyspace, args: Arguments<5>, { nowMs }: Context): Reply {
  const [key, groupName, consumerName, minIdleTime] = args;
  const open = openGroup(keyspace, key, groupName);
  const { stream, group } = open;
  const idleMsMin = integerArgument(minIdleTime, INVALID_CLAIM_IDLE);
  const reader = new ArgumentReader(args, 4);
  const refusal = refuseChanges(keyspace, reader.remaining);
  if (refusal !== undefined) return refusal;
  const ids = readIds(reader);
  const options = readClaimOptions(reader, nowMs);
  const { isForced, isIdOnly, deliveredMs, lastId } = options;
  requireRoomForConsumer(keyspace, [open], consumerName);
  const forcedMax = isForced ? pendingEntriesLeft(keyspace, group.hasQueue) : Infinity;
  if (ids.length > forcedMax && ids.filter((id) => group.pending(id) === undefined).length > forcedMax)
    return OVER_CEILING;
  if (lastId > group.position.lastId) group.moveTo({ ...group.position, lastId });
  const consumer = consumerNamed(open, consumerName, nowMs);
  const budget = new DeliveryBudget(keyspace);
  const claimed: Reply[] = [];
  for (const id of ids) {
    if (budget.entriesLeft === 0) {
      // The commands that follow may rely on all entries having been claimed.
      if (keyspace.atomicUnit.rollsBackAtLimit) return TOO_MANY_CLAIMS;
      break;
    }
    const pending = group.pending(id);
    if (!stream.has(id)) group.acknowledge(id);
    else if (pending === undefined ? isForced : idleMs(pending.deliveredMs, nowMs) >= idleMsMin) {
      const previous = pending ?? { deliveries: 1 };
      const counted = isIdOnly ? previous.deliveries : oneMoreDelivery(previous);
      const deliveries = options.deliveries < 0 ? counted : options.deliveries;
      group.setPending({ id, owner: consumer.number, deliveredMs, deliveries });
      claimed.push(claimedReply(stream, id, isIdOnly, budget));
    }
  }
  endDelivery(open, consumer, nowMs, claimed.length > 0);
  return claimed;
}

function autoClaim(keyspace: Keyspace, args: Arguments<5>, { nowMs }: Context): Reply {
  const [key, groupName, consumerName, minIdleTime, startText] = args;
  const idleMsMin = integerArgument(minIdleTime, INVALID_AUTOCLAIM_IDLE);
  const start = startArgument(startText);
  const { COUNT: count = DEFAULT_COUNT, JUSTID: isIdOnly = false } = new ArgumentReader(args, 5).options(
    XAUTOCLAIM_OPTIONS,
  );
  const open = openGroup(keyspace, key, groupName);
  const { stream, group } = open;
  requireRoomForConsumer(keyspace, [open], consumerName);
  const consumer = consumerNamed(open, consumerName, nowMs);
  const visitedMax = Math.min(count * VISITS_PER_ENTRY, keyspace.rules.deliveredEntriesMax(keyspace));
  // The additional entry is the cursor for the next call.
  const candidates = group
    .pendingFrom(start)
    .take(visitedMax + 1)
    .toArray();
  keyspace.chargeWork(candidates.length / 2);
  const budget = new DeliveryBudget(keyspace);
  const claimed: Reply[] = [];
  const deleted: Reply[] = [];
  let visited = 0;
  for (const pending of candidates) {
    if (visited === visitedMax || claimed.length + deleted.length === count || budget.entriesLeft === 0)
      break;
    visited += 1;
    const { id } = pending;
    if (!stream.has(id)) {
      group.acknowledge(id);
      deleted.push(idText(id));
    } else if (idleMs(pending.deliveredMs, nowMs) >= idleMsMin) {
      const deliveries = isIdOnly ? pending.deliveries : oneMoreDelivery(pending);
      group.setPending({ id, owner: consumer.number, deliveredMs: nowMs, deliveries });
      claimed.push(claimedReply(stream, id, isIdOnly, budget));
    }
  }
  endDelivery(open, consumer, nowMs, claimed.length > 0);
  return [idText(candidates[visited]?.id ?? FIRST_ID), claimed, deleted];
}

function claimedReply(stream: Stream, id: StreamId, isIdOnly: boolean, budget: DeliveryBudget): Reply {
  const entry = isIdOnly ? undefined : stream.entry(id);
  budget.spend(entry);
  return entry === undefined ? idText(id) : entryReply(entry);
}

/** Stops at the first argument that is not an ID. */
function readIds(reader: ArgumentReader): StreamId[] {
  const ids: StreamId[] = [];
  for (let text = reader.peek(); text !== undefined; text = reader.peek()) {
    const id = parseId(text);
    if (id === undefined) break;
    ids.push(id);
    reader.next();
  }
  return ids;
}

/** Of `IDLE` and `TIME` the last one counts, and an option without its value is reported as unknown. */
function readClaimOptions(reader: ArgumentReader, nowMs: number): ClaimOptions {
  const options: ClaimOptions = {
    isForced: false,
    isIdOnly: false,
    deliveredMs: nowMs,
    deliveries: -1,
    lastId: FIRST_ID,
  };
  const readValue = (keyword: string): Integer =>
    reader.integer(new ErrorReply(`ERR Invalid ${keyword} option argument for XCLAIM`));
  while (reader.remaining > 0) {
    const hasValue = reader.remaining > 1;
    if (reader.accept('FORCE')) options.isForced = true;
    else if (reader.accept('JUSTID')) options.isIdOnly = true;
    else if (hasValue && reader.accept('LASTID')) options.lastId = idArgument(reader.next());
    else if (hasValue && reader.accept('IDLE')) options.deliveredMs = nowMs - Number(readValue('IDLE'));
    else if (hasValue && reader.accept('TIME')) options.deliveredMs = Number(readValue('TIME'));
    else if (hasValue && reader.accept('RETRYCOUNT')) options.deliveries = readValue('RETRYCOUNT');
    else refuse(new ErrorReply(`ERR Unrecognized XCLAIM option '${quotable(reader.next())}'`));
  }
  // The client's clock may be wrong, so an impossible time is not an error.
  if (options.deliveredMs < 0 || options.deliveredMs > nowMs) options.deliveredMs = nowMs;
  return options;
}
