/** `XCLAIM` and `XAUTOCLAIM`: a consumer takes over pending entries. Those that were deleted from the stream stop being pending. */
import type { Context } from '../../declaration/command.ts';
import type { Stream } from '../../collections/stream/stream.ts';
import { FIRST_ID, idText, parseId, type StreamId } from '../../collections/stream/stream-id.ts';
import { quotable, SYNTAX_ERROR } from '../../error-replies.ts';
import { type Integer, parseInteger } from '../../../redis/integer.ts';
import { REPLY_BYTES_MAX, STREAM_ENTRIES_DELIVERED_MAX } from '../../limits.ts';
import { RefusedCommand } from '../../refused-command.ts';
import { ErrorReply, limitError } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { refuseChanges } from '../support/element-limits.ts';
import { consumerNamed, DeliveryBudget, endDelivery, oneMoreDelivery, openGroup } from './delivery.ts';
import { idleMs } from './pending.ts';
import { entryReply, parseBound } from './reads.ts';
import { NOT_AN_ID } from './trim.ts';

/** As in Redis, `XAUTOCLAIM` claims so many entries without `COUNT`, looks at ten for each, and refuses a count from 2^59 on. */
const DEFAULT_COUNT = 100;
const LOOKS_PER_ENTRY = 10;
const COUNT_END = 2n ** 59n;

const BAD_COUNT = new ErrorReply('ERR COUNT must be > 0');

interface ClaimOptions {
  /** Entries that are not pending are claimed, too. */
  isForced: boolean;
  isIdOnly: boolean;
  deliveredMs: number;
  /** Negative to count on. */
  deliveries: Integer;
  lastId: StreamId;
}

const TOO_MANY_CLAIMS = limitError(
  `ERR too many entries: XCLAIM claims at most ${STREAM_ENTRIES_DELIVERED_MAX} entries or ${REPLY_BYTES_MAX / 2} bytes at a time`,
);

export function claim(keyspace: Keyspace, args: readonly string[], { nowMs }: Context): Reply {
  const [key = '', groupName = '', consumerName = '', idleText = ''] = args;
  const open = openGroup(keyspace, key, groupName);
  const { stream, group } = open;
  const idleMsMin = integerArgument(idleText, 'min-idle-time argument for XCLAIM');
  const refusal = refuseChanges(keyspace, args.length - 4);
  if (refusal !== undefined) return refusal;
  const ids = leadingIds(args.slice(4));
  const options = parseClaimOptions(args.slice(4 + ids.length), nowMs);
  if (options instanceof ErrorReply) return options;
  const { isForced, isIdOnly, deliveredMs, lastId } = options;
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
      const before = pending ?? { deliveries: 1 };
      const counted = isIdOnly ? before.deliveries : oneMoreDelivery(before);
      const deliveries = options.deliveries < 0 ? counted : options.deliveries;
      group.setPending({ id, owner: consumer.number, deliveredMs, deliveries });
      claimed.push(claimedReply(stream, id, isIdOnly, budget));
    }
  }
  endDelivery(open, consumer, nowMs, claimed.length > 0);
  return claimed;
}

export function claimIdle(keyspace: Keyspace, args: readonly string[], { nowMs }: Context): Reply {
  const [key = '', groupName = '', consumerName = '', idleText = '', startText = ''] = args;
  const idleMsMin = integerArgument(idleText, 'min-idle-time argument for XAUTOCLAIM');
  const start = parseBound(startText, FIRST_ID);
  if (start instanceof ErrorReply) return start;
  const options = parseScanOptions(args.slice(5));
  if (options instanceof ErrorReply) return options;
  const { count, isIdOnly } = options;
  const open = openGroup(keyspace, key, groupName);
  const { stream, group } = open;
  const consumer = consumerNamed(open, consumerName, nowMs);
  const looksMax = Math.min(count * LOOKS_PER_ENTRY, STREAM_ENTRIES_DELIVERED_MAX);
  // One more, for the cursor.
  const candidates = group
    .pendingFrom(start)
    .take(looksMax + 1)
    .toArray();
  keyspace.chargeWork(candidates.length / 2);
  const budget = new DeliveryBudget(keyspace);
  const claimed: Reply[] = [];
  const deleted: Reply[] = [];
  let looks = 0;
  for (const pending of candidates) {
    if (looks === looksMax || claimed.length + deleted.length === count || budget.entriesLeft === 0) break;
    looks += 1;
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
  return [idText(candidates[looks]?.id ?? FIRST_ID), claimed, deleted];
}

function claimedReply(stream: Stream, id: StreamId, isIdOnly: boolean, budget: DeliveryBudget): Reply {
  const entry = isIdOnly ? undefined : stream.entry(id);
  budget.spend(entry);
  return entry === undefined ? idText(id) : entryReply(entry);
}

/** The options begin at the first word that is no id. */
function leadingIds(words: readonly string[]): StreamId[] {
  const ids: StreamId[] = [];
  for (const word of words) {
    const id = parseId(word);
    if (id === undefined) break;
    ids.push(id);
  }
  return ids;
}

function parseClaimOptions(words: readonly string[], nowMs: number): ClaimOptions | ErrorReply {
  const options: ClaimOptions = {
    isForced: false,
    isIdOnly: false,
    deliveredMs: nowMs,
    deliveries: -1,
    lastId: FIRST_ID,
  };
  for (let index = 0; index < words.length; index += 1) {
    const word = words[index] as string;
    const name = word.toUpperCase();
    const value = words[index + 1];
    if (name === 'FORCE') options.isForced = true;
    else if (name === 'JUSTID') options.isIdOnly = true;
    else if (name === 'LASTID' && value !== undefined) {
      const id = parseId(value);
      if (id === undefined) return NOT_AN_ID;
      options.lastId = id;
      index += 1;
    } else if (['IDLE', 'TIME', 'RETRYCOUNT'].includes(name) && value !== undefined) {
      const integer = integerArgument(value, `${name} option argument for XCLAIM`);
      if (name === 'RETRYCOUNT') options.deliveries = integer;
      else options.deliveredMs = name === 'TIME' ? Number(integer) : nowMs - Number(integer);
      index += 1;
    } else return new ErrorReply(`ERR Unrecognized XCLAIM option '${quotable(word)}'`);
  }
  // A client's clock may be wrong: that is no error.
  if (options.deliveredMs < 0 || options.deliveredMs > nowMs) options.deliveredMs = nowMs;
  return options;
}

function parseScanOptions(
  words: readonly string[],
): { readonly count: number; readonly isIdOnly: boolean } | ErrorReply {
  let count = DEFAULT_COUNT;
  let isIdOnly = false;
  for (let index = 0; index < words.length; index += 1) {
    const name = (words[index] as string).toUpperCase();
    if (name === 'JUSTID') isIdOnly = true;
    else if (name === 'COUNT' && index + 1 < words.length) {
      index += 1;
      const given = parseInteger(words[index] as string);
      if (given === undefined || given < 1 || given >= COUNT_END) return BAD_COUNT;
      count = Number(given);
    } else return SYNTAX_ERROR;
  }
  return { count, isIdOnly };
}

function integerArgument(text: string, what: string): Integer {
  const integer = parseInteger(text);
  if (integer === undefined) throw new RefusedCommand(new ErrorReply(`ERR Invalid ${what}`));
  return integer;
}
