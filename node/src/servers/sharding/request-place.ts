/** Finds out where a request belongs in a sharded cluster. */
import { keysOfCommand } from '../../kv/acl/catalog.ts';
import { RequestReach } from '../../kv/execution/request-slot.ts';
import { databaseCountOf } from '../../kv/state/settings.ts';
import { keySlot } from '../../../lib/redis/key-slot.ts';
import type { ErrorReply } from '../../../lib/redis/reply.ts';
import type { CommandEntry } from '../resp/commands/command-entry.ts';
import type { ConnectionParts } from '../resp/dispatch/connection-parts.ts';

/**
 * A request belongs to a hash slot, to the part of database 0 that the receiving shard holds, or to the
 * databases that are not sharded. It has no place if it uses no data, and an error if no shard may serve it.
 */
export type Place = number | 'thisShard' | 'otherDatabase' | ErrorReply | undefined;

/** The number of arguments must fit the command. */
export function placeOf(entry: CommandEntry, args: readonly string[], database: number): Place {
  const { name, data, reach } = entry;
  if (reach === 'nothing') return undefined;
  if (reach === 'key') return database === 0 ? keySlot(args[0] as string) : 'otherDatabase';
  const used = new RequestReach();
  // Channels belong to no database, so they have a hash slot in all of them.
  const selected = reach === 'channels' || name === 'flushall' ? 0 : database;
  if (data !== undefined) used.add(data.code, args, selected);
  else if (reach === 'channels') for (const channel of args) used.addKey(channel, selected);
  else for (const { key } of keysOfCommand(name, args)) used.addKey(key, selected);
  if (used.place !== undefined || data === undefined) return used.place;
  return selected === 0 ? 'thisShard' : 'otherDatabase';
}

/** A queued `SELECT` has not been validated. One that will fail may leave its transaction in database 0. */
export function currentDatabase({ connection, server, transaction }: ConnectionParts): number {
  const { selected } = transaction;
  if (selected === undefined) return connection.client.database;
  const exists =
    Number.isInteger(selected) && selected > 0 && selected < databaseCountOf(server.replica.definitions);
  return exists ? selected : 0;
}

/** Whether a channel or a pattern names keyspace notifications of database 0. */
export function namesShardedEvents(name: string): boolean {
  return name.startsWith('__keyspace@0__') || name.startsWith('__keyevent@0__');
}

export function subscribesToShardedEvents({ name }: CommandEntry, args: readonly string[]): boolean {
  return (name === 'subscribe' || name === 'psubscribe') && args.some(namesShardedEvents);
}
