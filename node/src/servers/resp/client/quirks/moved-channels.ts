import type { Client } from '../client.ts';

/**
 * These libraries follow a shard channel to another shard only if their connection closes.
 *
 * - ioredis 5 takes a `sunsubscribe` that it has not asked for as the reply to its next command.
 * - ioredis 6 reads the map once, from any node, and gives up if that node has not heard of the split yet.
 * - redis-py passes the `sunsubscribe` to the application, and does nothing else.
 *
 * Older releases of ioredis send no library name, but they name the connections of their subscribers.
 */
export function followsChannelsByReconnecting(client: Pick<Client, 'libraryName' | 'name'>): boolean {
  return /^(?:ioredis|redis-py)/.test(client.libraryName) || client.name.startsWith('ioredis-cluster(');
}
