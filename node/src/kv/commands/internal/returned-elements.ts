/** Puts the elements of a delivery back into their key. */
import { ListElements } from '../../collections/list.ts';
import { openSet } from '../../collections/set.ts';
import { SortedSet } from '../../collections/sorted-set.ts';
import type { Command } from '../../declaration/command.ts';
import { isPast, type KeyRecord } from '../../heap/key-record.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { COPIED_BYTES, DELIVERIES_PER_WORK, PUSHES_PER_WORK } from '../../limits.ts';
import type { StoreScope } from '../../scope/store-scope.ts';
import { type Delivery, isFromList } from '../../state/deliveries.ts';
import { inDatabase } from '../../wrappers/in-database.ts';

/** The arguments after the key, and the reply, of the command that has the same effect. */
type Addition = readonly [args: readonly string[], reply: number];

const SOURCES = {
  LEFT: { type: 'list', command: 'LPUSH', add: addToList },
  RIGHT: { type: 'list', command: 'RPUSH', add: addToList },
  SET: { type: 'set', command: 'SADD', add: addToSet },
  ZSET: { type: 'zset', command: 'ZADD', add: addToSortedSet },
} as const;

/** It acts like the command that adds the elements, but ignores the quota, because they were already stored. */
export function putBack(
  store: StoreScope,
  delivery: Delivery,
  fate: 'returned' | 'requeued',
  reason?: string,
): void {
  const { deliveries, shard, timeMs, rules } = store.state;
  const { database, key, source, elements, expiresAtMs, sequence } = delivery;
  const { type, command, add } = SOURCES[source];
  if (database >= store.databases.count)
    return deliveries.settle(delivery, 'dropped', 'the database no longer exists');
  if (database === 0 && shard?.ownsKey(key) === false)
    return deliveries.settle(delivery, 'dropped', 'the hash slot of the key has moved to another shard');
  const keyspace = store.databases.keyspaceOf(database);
  const present = keyspace.find(key)?.type;
  if ((present === undefined || rules.protectsAllPops) && isPast(expiresAtMs, timeMs))
    return deliveries.settle(delivery, 'discarded');
  if ((present ?? type) !== type) return deliveries.settle(delivery, 'dropped', 'the key has another type');

  const keepsOrder = rules.protectsAllPops && isFromList(delivery);
  const ahead = keepsOrder ? deliveries.orderOf(delivery).putBack(sequence, elements.length) : 0;
  deliveries.settle(delivery, fate, reason);
  store.work.charge(elements.length / PUSHES_PER_WORK + ahead / DELIVERIES_PER_WORK);
  const [args, reply] = add(keyspace, delivery, ahead);
  if (present === undefined && expiresAtMs !== 0)
    keyspace.setExpiry(keyspace.find(key) as KeyRecord, expiresAtMs);
  const { code } = store.commands.byName(command) as Command;
  const served = inDatabase(database, 'write', code, [key].concat(args));
  store.executor.noteServed(served.code, served.args, reply);
}

function addToList(keyspace: Keyspace, { key, source, elements }: Delivery, ahead: number): Addition {
  const pushed = elements.toReversed();
  const list = new ListElements(keyspace, key);
  const depth = Math.min(ahead, list.length);
  for (const element of pushed) {
    keyspace.chargeWork(element.length / COPIED_BYTES);
    list.insert(source === 'LEFT' ? depth : list.length - depth, element);
  }
  list.save();
  return [pushed, list.length];
}

function addToSet(keyspace: Keyspace, { key, elements }: Delivery): Addition {
  const set = openSet(keyspace, key);
  const before = set.length;
  for (const member of elements) {
    keyspace.chargeWork(member.length / COPIED_BYTES);
    if (!set.has(member)) set.set(member);
  }
  const added = set.length - before;
  set.save();
  return [elements, added];
}

/** A member that has been added again keeps its newer score. */
function addToSortedSet(keyspace: Keyspace, { key, elements, scores = [] }: Delivery): Addition {
  const set = new SortedSet(keyspace, key);
  const args: string[] = [];
  for (const [index, member] of elements.entries()) {
    keyspace.chargeWork(member.length / COPIED_BYTES);
    if (set.scoreOf(member) !== undefined) continue;
    const score = scores[index] as number;
    set.put({ member, score }, undefined);
    args.push(String(score), member);
  }
  set.save();
  return [args, args.length / 2];
}
