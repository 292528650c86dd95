/** Finds out where a request belongs in a sharded cluster. */
import { keysOfCommand } from '../../kv/acl/catalog.ts';
import { CROSS_SLOT } from '../../kv/sharding/refusals.ts';
import { slotOfRequest } from '../../kv/sharding/request-slot.ts';
import { databaseCountOf } from '../../kv/state/settings.ts';
import { inDatabase } from '../../kv/wrappers/in-database.ts';
import { keySlot } from '../../redis/key-slot.ts';
import type { ErrorReply } from '../../redis/reply.ts';
import type { CommandEntry } from '../dispatch/command-entry.ts';
import type { ConnectionParts } from '../dispatch/connection-parts.ts';

/**
 * A request belongs to a hash slot, to the part of database 0 that the receiving shard holds, or to the
 * databases that are not sharded. It has no place if it uses no data, and an error if no shard may serve it.
 */
export type Place = number | 'thisShard' | 'otherDatabase' | ErrorReply | undefined;

/** The number of arguments must fit the command. */
export function placeOf(entry: CommandEntry, args: readonly string[], database: number): Place {
  const { name, data, reach } = entry;
  if (reach === 'nothing') return undefined;
  if (reach === 'channels') return commonSlot(name === 'spublish' ? args.slice(0, 1) : args);
  if (name === 'flushall') return 'thisShard';
  if (data === undefined) {
    const keys = keysOfCommand(name, args).map(({ key }) => key);
    return database === 0 || keys.length === 0 ? commonSlot(keys) : 'otherDatabase';
  }
  if (reach === 'key') return database === 0 ? keySlot(args[0] as string) : 'otherDatabase';
  const sent = inDatabase(database, data.access, data.code, args);
  const usesFirst = name === 'swapdb' ? args.includes('0') : database === 0;
  return slotOfRequest(sent.code, sent.args) ?? (usesFirst ? 'thisShard' : 'otherDatabase');
}

/** A queued `SELECT` has not been validated. One that will fail may leave its transaction in database 0. */
export function currentDatabase({ connection, server, transaction }: ConnectionParts): number {
  const { selected } = transaction;
  if (selected === undefined) return connection.client.database;
  const exists =
    Number.isInteger(selected) && selected > 0 && selected < databaseCountOf(server.replica.definitions);
  return exists ? selected : 0;
}

function commonSlot(names: readonly string[]): number | ErrorReply | undefined {
  if (names[0] === undefined) return undefined;
  const slot = keySlot(names[0]);
  return names.every((name) => keySlot(name) === slot) ? slot : CROSS_SLOT;
}

/** Whether a channel or a pattern names keyspace notifications of database 0. */
export function namesShardedEvents(name: string): boolean {
  return name.startsWith('__keyspace@0__') || name.startsWith('__keyevent@0__');
}

export function subscribesToShardedEvents({ name }: CommandEntry, args: readonly string[]): boolean {
  return (name === 'subscribe' || name === 'psubscribe') && args.some(namesShardedEvents);
}
