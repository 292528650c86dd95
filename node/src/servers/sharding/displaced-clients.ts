/** Ends what the clients of a port wait for in vain after the ownership of hash slots has changed. */
import { ALL_SLOTS, containsSlot, type SlotRange } from '../../../lib/sharding/ownership.ts';
import { keySlot } from '../../../lib/redis/key-slot.ts';
import type { OwnershipChange } from '../../replica/replica-api.ts';
import type { ClientHandle } from '../resp/client/client.ts';
import type { ServerContext } from '../resp/server-context.ts';
import { namesShardedEvents } from './request-place.ts';

export function displaceClients(server: ServerContext, { from, to }: OwnershipChange): void {
  if (to === null) return;
  const hasShrunk = to.slots.last < (from?.slots ?? ALL_SLOTS).last;
  const closesRedisPort = from === null && server.mode === 'plain';
  if (!hasShrunk && !closesRedisPort) return;
  for (const connection of server.clients.values()) {
    if (hasShrunk) leaveRange(connection, to.slots);
    if (closesRedisPort && !connection.client.isResumable) leaveRedisPort(connection, server);
  }
}

/** Subscribers are disconnected, because clients mishandle a `sunsubscribe` that they have not asked for. */
function leaveRange(connection: ClientHandle, kept: SlotRange): void {
  const { tracking, subscriber } = connection.client;
  tracking?.invalidate(null);
  if ([...(subscriber?.names('shard') ?? [])].some((name) => !containsSlot(kept, keySlot(name))))
    connection.disconnect('missed-messages', 'one of its shard channels has moved to another shard');
}

/** Applications that are not ready must fail when sharding is enabled, which can still be undone. */
function leaveRedisPort(connection: ClientHandle, { sharding }: ServerContext): void {
  const { subscriber, database } = connection.client;
  if (sharding !== undefined && database === 0) connection.unblock(sharding.redisPortRefusal());
  if (subscriber === undefined) return;
  const hasEvents = [...subscriber.names('channel'), ...subscriber.names('pattern')].some(namesShardedEvents);
  if (hasEvents || subscriber.count('shard') > 0)
    connection.disconnect(
      'missed-messages',
      'the cluster is now sharded, so it must subscribe on the cluster port',
    );
}
