/**
 * Carries pub/sub messages between shards. The leader that has ordered a message sends it to the admin port
 * of each other shard, which publishes it as a foreign message. Keyspace notifications go only to shard 0,
 * which has the subscribers of the gateways.
 */
import { LogThrottle } from '../../lib/logging/log-throttle.ts';
import type { Observer } from '../events/replica-events.ts';
import type { ChannelMessage } from '../kv/keyspace/channel-message.ts';
import type { Broker, MessageOutlet } from '../pubsub/broker.ts';
import { isUnloggedChannel } from '../pubsub/unlogged-channels.ts';
import { Failure, NotPrimary, type Outcome, type ReplicaApi } from '../replica/replica-api.ts';
import { MessageOutbox } from './message-outbox.ts';
import type { PollingDirectory } from './polling-directory.ts';
import { encodeMessage } from './relayed-messages.ts';

/** A replica responds within 1.8 s even without a quorum, and the largest message needs time to arrive. */
const TIMEOUT_MS = 5_000;

/** Gives the broker an outlet whenever this replica's shard has siblings. */
export function relayMessages(broker: Broker, directory: PollingDirectory, observe: Observer): void {
  const outboxes = new Map<number, MessageOutbox>();
  const outboxOf = (shard: number): MessageOutbox => {
    const outbox = outboxes.get(shard) ?? openOutbox(shard, directory, observe);
    outboxes.set(shard, outbox);
    return outbox;
  };
  const outlet = (): MessageOutlet | undefined => {
    const { ownership, target } = directory.own?.replication ?? {};
    if (ownership?.needsJoin !== false || target !== null || directory.shards.length < 2) return undefined;
    const others = directory.shards.filter(({ shard }) => shard !== ownership.shard);
    const first = others.filter(({ shard }) => shard === 0);
    return {
      wantsKeyEvents: first.length > 0,
      send: (message) => {
        let bytes: Buffer | undefined;
        for (const { shard } of isUnloggedChannel(message.channel) ? first : others)
          outboxOf(shard).add((bytes ??= encodeMessage(message)));
      },
    };
  };
  directory.onChange(() => broker.setOutlet(outlet()));
  broker.setOutlet(outlet());
}

function openOutbox(shard: number, directory: PollingDirectory, observe: Observer): MessageOutbox {
  let lastReason = '';
  const losses = new LogThrottle({
    onSuppressed: (_key, count) => {
      const text = `pub/sub messages that may not have reached shard ${shard}: ${count} (${lastReason}). Check that shard with paxosctl shards status`;
      observe({ kind: 'notice', name: 'shard-messages-lost', text });
    },
  });
  return new MessageOutbox({
    isConnected: () => directory.linkTo(shard)?.isConnected === true,
    send: async (body) =>
      await directory
        .linkTo(shard)
        ?.send({ method: 'POST', path: '/v1/shard/messages', body, timeoutMs: TIMEOUT_MS }),
    lost: (count, reason) => {
      lastReason = reason;
      losses.count('', count);
    },
  });
}

/** Publishes the messages of another shard, and calls `done` when all are delivered or have failed. */
export function publishForeign(
  replica: Pick<ReplicaApi, 'broker' | 'publish'>,
  messages: readonly ChannelMessage[],
  done: (failure: Failure | undefined) => void,
): void {
  const { logged, subscriptions } = replica.broker;
  // A subscriber behind a gateway may be between two replicas, and will then read the history.
  const wanted = messages.filter(
    (message) => (logged.isOn && !isUnloggedChannel(message.channel)) || subscriptions.receivers(message) > 0,
  );
  let pending = wanted.length;
  let failure: Failure | undefined;
  const settle = (_token: number, outcome: Outcome): void => {
    // The target of a split has no subscribers before it takes its range.
    if (outcome instanceof Failure && !(outcome instanceof NotPrimary)) failure = outcome;
    pending -= 1;
    if (pending === 0) done(failure);
  };
  if (pending === 0) done(undefined);
  for (const message of wanted) replica.publish(message, { settle }, 0);
}
