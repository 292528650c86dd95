/** Ends what the clients of a port wait for in vain after the ownership of hash slots has changed. */
import { ALL_SLOTS, containsSlot, type SlotRange } from '../../../lib/sharding/ownership.ts';
import { keySlot } from '../../../lib/redis/key-slot.ts';
import type { OwnershipChange } from '../../replica/replica-api.ts';
import type { ClientHandle } from '../resp/client/client.ts';
import { followsChannelsByReconnecting } from '../resp/client/quirks/moved-channels.ts';
import type { Connection } from '../resp/connection/connection.ts';
import { encodePush } from '../resp/wire/encoder.ts';
import type { ServerContext } from '../resp/server-context.ts';
import { namesShardedEvents } from './request-place.ts';

export const CHANNEL_HAS_MOVED = 'one of its shard channels has moved to another shard';

interface Port extends ServerContext {
  readonly clients: ReadonlyMap<number, Connection>;
}

export function displaceClients(server: Port, { from, to }: OwnershipChange): void {
  if (to === null) return;
  const hasShrunk = to.slots.last < (from?.slots ?? ALL_SLOTS).last;
  const closesRedisPort = from === null && server.mode === 'plain';
  if (!hasShrunk && !closesRedisPort) return;
  for (const connection of server.clients.values()) {
    if (closesRedisPort && !connection.client.isResumable) leaveRedisPort(connection, server);
    if (hasShrunk) leaveRange(connection, to.slots, server);
  }
}

/** The messages from before the handover are already queued, and the broker delivers no later ones. */
function leaveRange(connection: Connection, kept: SlotRange, server: ServerContext): void {
  const { client } = connection;
  const { tracking, subscriber, resumableSubscriber } = client;
  tracking?.invalidate(null);
  if (resumableSubscriber !== undefined) {
    if (!resumableSubscriber.isDisplaced) return;
    // Its last position may still be queued, and the new shard may have been seeded after the one before.
    connection.work();
    if (connection.isClosed) return;
    if (resumableSubscriber.bookmark.isResumable) return connection.interrupt(CHANNEL_HAS_MOVED);
    return connection.disconnect('missed-messages', CHANNEL_HAS_MOVED);
  }
  if (subscriber === undefined) return;
  const moved = [...subscriber.names('shard')].filter((name) => !containsSlot(kept, keySlot(name)));
  if (moved.length === 0) return;
  if (followsChannelsByReconnecting(client)) return closeAfterMessages(connection, server);
  for (const name of moved) {
    subscriber.remove('shard', name);
    connection.push(encodePush(['sunsubscribe', name, subscriber.count('shard')], client.protocol));
  }
}

function closeAfterMessages(connection: Connection, { observer }: ServerContext): void {
  const text = `closed the connection of Redis client ${connection.client.remoteAddress}: ${CHANNEL_HAS_MOVED}`;
  observer?.({ kind: 'notice', name: 'closing-client', text });
  observer?.({ kind: 'clientCut', reason: 'missed-messages' });
  // Further messages would keep the connection open.
  connection.client.endPushes();
  connection.drain();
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
