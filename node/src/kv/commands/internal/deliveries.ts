/** Creates the deliveries of blocking pops, and applies the verdicts on them: see `state/deliveries.ts`. */
import { OK, type Reply } from '../../../../lib/redis/reply.ts';
import { ListElements } from '../../collections/list.ts';
import type { Command } from '../../declaration/command.ts';
import { noNotifications } from '../../declaration/notifications.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { isPast, type KeyRecord } from '../../heap/key-record.ts';
import { COPIED_BYTES, DELIVERIES_PER_WORK, PUSHES_PER_WORK } from '../../limits.ts';
import { detachedText } from '../../replies/detached-reply.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';
import type { Delivery, PoppedElements } from '../../state/deliveries.ts';
import { returnsUnconfirmedPops } from '../../state/unconfirmed-pops.ts';
import type { Wait } from '../../state/waits.ts';
import { inDatabase } from '../../wrappers/in-database.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { parseRange } from '../../wrappers/number-ranges.ts';

const VERDICT = {
  group: 'internal',
  flags: ['write'],
  notifications: noNotifications,
} as const;

export const DELIVERY_COMMANDS: readonly Command[] = [
  storeCommand({
    ...VERDICT,
    syntax: 'kv.delivery.settle process written-count [range ...]',
    summary: 'Report which replies to blocking pops a process has written, and which it never will',
    code: INTERNAL.settleDeliveries,
    run: settle,
  }),
  storeCommand({
    ...VERDICT,
    syntax: 'kv.delivery.expire holder renewal',
    summary: 'Decide on the deliveries of a dead process, unless it has been renewed',
    code: INTERNAL.expireDeliveries,
    run(store, [name, renewal]) {
      const { deliveries } = store.state;
      if (renewal === '0' || deliveries.holder(name)?.renewal === Number(renewal))
        resolveDeliveries(store, [], deliveries.of(name), 'the process that served the client has ended');
      return OK;
    },
  }),
];

/** Records the elements that a blocking pop has just taken, unless the pop is rolled back. */
export function addDelivery(
  { state, rules, units, executor }: StoreScope,
  { process, number }: Pick<Wait, 'process' | 'number'>,
  { database, key, end, elements, expiresAtMs }: PoppedElements,
): void {
  if (rules.deliveriesBudgetShare === 0) return;
  const bytesMax = units.memoryBudgetBytes * rules.deliveriesBudgetShare;
  const request = executor.sessionRequest;
  const kept = { database, key: detachedText(key), end, elements: elements.map(detachedText), expiresAtMs };
  units.afterCommit(() =>
    state.deliveries.add(request?.holder ?? process, request?.position ?? Number(number), kept, bytesMax),
  );
}

/** The ranges of the written deliveries come first. A repetition of the command has no effect. */
function settle(store: StoreScope, args: Arguments<2>): Reply {
  const { deliveries } = store.state;
  const holder = deliveries.holder(args[0]);
  if (holder === undefined) return OK;
  const writtenEnd = 2 + Number(args[1]);
  deliveries.renew(holder);
  const abandoned = new Set<Delivery>();
  for (let index = 2; index < args.length; index += 1) {
    const { first, length } = parseRange(args[index] as string);
    store.work.charge(length / DELIVERIES_PER_WORK);
    for (let offset = 0; offset < length; offset += 1) {
      const delivery = holder.deliveries.get(first + offset);
      if (delivery === undefined) continue;
      if (index < writtenEnd) deliveries.settle(delivery, 'written');
      else abandoned.add(delivery);
    }
  }
  if (abandoned.size > 0) resolveDeliveries(store, [...abandoned]);
  return OK;
}

/**
 * Returns the `abandoned` deliveries, which no client has got. For the `doubtful` ones, of which that is unknown
 * for the given reason, the setting of their database decides. The newest goes first, which restores the order.
 */
export function resolveDeliveries(
  store: StoreScope,
  abandoned: readonly Delivery[],
  doubtful: readonly Delivery[] = [],
  reason?: string,
): void {
  const { deliveries } = store.state;
  const isAbandoned = new Set(abandoned);
  for (const delivery of [...abandoned, ...doubtful].toSorted(
    (one, other) => other.sequence - one.sequence,
  )) {
    store.work.charge(1);
    if (isAbandoned.has(delivery)) putBack(store, delivery, 'returned');
    else if (returnsUnconfirmedPops(store.state, delivery.database))
      putBack(store, delivery, 'requeued', reason);
    else deliveries.settle(delivery, 'dropped', reason);
  }
}

/** It acts like a push, but ignores the quota, because the elements were already stored. */
function putBack(
  store: StoreScope,
  delivery: Delivery,
  fate: 'returned' | 'requeued',
  reason?: string,
): void {
  const { deliveries, shard, timeMs } = store.state;
  const { database, key, end, elements, expiresAtMs } = delivery;
  if (database >= store.databases.count)
    return deliveries.settle(delivery, 'dropped', 'the database no longer exists');
  if (database === 0 && shard?.ownsKey(key) === false)
    return deliveries.settle(delivery, 'dropped', 'the hash slot of the list has moved to another shard');
  const keyspace = store.databases.keyspaceOf(database);
  const type = keyspace.find(key)?.type;
  if (type === undefined && isPast(expiresAtMs, timeMs)) return deliveries.settle(delivery, 'discarded');
  if ((type ?? 'list') !== 'list')
    return deliveries.settle(delivery, 'dropped', 'the key no longer holds a list');

  const pushed = elements.toReversed();
  const list = new ListElements(keyspace, key);
  store.work.charge(pushed.length / PUSHES_PER_WORK);
  for (const element of pushed) {
    store.work.charge(element.length / COPIED_BYTES);
    list.insert(end === 'LEFT' ? 0 : list.length, element);
  }
  list.save();
  if (type === undefined && expiresAtMs !== 0)
    keyspace.setExpiry(keyspace.find(key) as KeyRecord, expiresAtMs);
  const { code } = store.commands.byName(end === 'LEFT' ? 'LPUSH' : 'RPUSH') as Command;
  const push = inDatabase(database, 'write', code, [key].concat(pushed));
  store.executor.noteServed(push.code, push.args, list.length);
  deliveries.settle(delivery, fate, reason);
}
