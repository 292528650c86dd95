/** The log does not know the subscribers, so the connection counts the receivers of a message. */
import type { ChannelMessage } from '../../../kv/keyspace/channel-message.ts';
import type { Broker } from '../../../pubsub/broker.ts';
import { LaterReply } from '../wire/client-reply.ts';

/** The reply waits while a subscriber that may get the message is moving between replicas. */
export function publishReply({ moves, subscriptions }: Broker, message: ChannelMessage): number | LaterReply {
  if (moves.isCounted(message)) return subscriptions.receivers(message);
  return new LaterReply((resolve) =>
    moves.whenCounted(message, () => resolve(subscriptions.receivers(message))),
  );
}
