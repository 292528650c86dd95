/** Commands about pending entries, which a group has delivered and which have not been acknowledged yet. */
import type { Integer } from '../../../../lib/redis/integer.ts';
import { NULL_ARRAY, type Reply } from '../../../../lib/redis/reply.ts';
import { NOBODY, type StreamGroup } from '../../collections/stream/stream-group.ts';
import { FIRST_ID, idText, type StreamId } from '../../collections/stream/stream-id.ts';
import { Stream } from '../../collections/stream/stream.ts';
import { ArgumentReader, refuse } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import { noNotifications } from '../../declaration/notifications.ts';
import { SYNTAX_ERROR } from '../../error-replies.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { overWorkBudget, refuseCount } from '../../work/budgets.ts';
import { COST_OF_WORK, fitsBudget } from '../../work/long-work.ts';
import { refuseChanges } from '../support/element-limits.ts';
import { idleMs, openGroup } from './delivery.ts';
import { ListingBudget } from './entry-replies.ts';
import { endArgument, idArgument, startArgument } from './id-arguments.ts';

export const PENDING_ENTRY_COMMANDS: readonly Command[] = [
  command({
    syntax: 'XACK key group id ...',
    summary: 'Acknowledge pending entries',
    group: 'stream',
    code: 546,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW update')],
    notifications: noNotifications,
    run(keyspace, [key, groupName, ...idTexts]) {
      const stream = new Stream(keyspace, key);
      const group = stream.group(groupName);
      if (group === undefined) return 0;
      const refusal = refuseChanges(keyspace, idTexts.length);
      if (refusal !== undefined) return refusal;
      const ids = idTexts.map((text) => idArgument(text));
      const count = ids.filter((id) => group.acknowledge(id)).length;
      keyspace.chargeWork(count);
      if (count > 0) stream.save();
      return count;
    },
  }),
  command({
    syntax: 'XPENDING key group [[IDLE milliseconds] start end count [consumer]]',
    summary: 'List or summarize the pending entries',
    group: 'stream',
    code: 547,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    tips: ['nondeterministic_output'],
    run(keyspace, args, { nowMs }) {
      const [key, groupName] = args;
      const range = args.length === 2 ? undefined : readRange(new ArgumentReader(args, 2));
      const { group } = openGroup(keyspace, key, groupName);
      return range === undefined ? summarize(keyspace, group) : listRange(keyspace, group, range, nowMs);
    },
  }),
];

interface PendingRange {
  readonly first: StreamId;
  readonly last: StreamId;
  readonly count: Integer;
  readonly idleMsMin: Integer;
  readonly consumerName: string | undefined;
}

/**
 * Reads `[IDLE milliseconds] start end count [consumer]`. Without `IDLE`, up to two extra arguments are
 * ignored.
 */
function readRange(reader: ArgumentReader): PendingRange {
  if (reader.remaining < 3 || reader.remaining > 6) refuse(SYNTAX_ERROR);
  const idleMsMin = reader.accept('IDLE') ? reader.integer() : 0;
  const [start, end] = reader.take(2);
  const count = reader.integer();
  return {
    first: startArgument(start),
    last: endArgument(end),
    count,
    idleMsMin,
    consumerName: reader.peek(),
  };
}

function summarize(keyspace: Keyspace, group: StreamGroup): Reply {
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
  // The entries of one consumer need a lookup each.
  const visitWork = consumer === undefined ? 1 / 8 : 1;
  const { pendingOfGroup, pendingOfConsumer } = keyspace.rules.fixedLimits;
  const found: Reply[] = [];
  let visited = 0;
  for (const pending of group.pendingFrom(first, consumer)) {
    if (found.length >= count || pending.id > last) break;
    visited += 1;
    keyspace.chargeWork(visitWork);
    if (!fitsBudget(keyspace, visited * visitWork * COST_OF_WORK)) return overWorkBudget(keyspace);
    const refusal = refuseCount(visited, consumer === undefined ? pendingOfGroup : pendingOfConsumer);
    if (refusal !== undefined) return refusal;
    const isReleased = pending.owner === NOBODY;
    const idle = isReleased ? -1 : idleMs(pending.deliveredMs, nowMs);
    if (isReleased || idle >= idleMsMin)
      found.push([idText(pending.id), budget.listed(group.ownerName(pending)), idle, pending.deliveries]);
  }
  return found;
}
