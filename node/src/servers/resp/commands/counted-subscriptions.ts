/** The subscriptions that `PUBSUB` and `INFO` report. Cluster clients add them up over all nodes. */
import type { TopicKind } from '../../../kv/keyspace/channel-message.ts';
import {
  type CountedSubscriptions,
  countSubscribers,
  type SubscriptionQuery,
} from '../../../pubsub/subscription-query.ts';
import type { Subscriptions } from '../../../pubsub/subscriptions.ts';
import { keySlot } from '../../../../lib/redis/key-slot.ts';
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import type { Caller } from '../client/caller.ts';
import type { Client } from '../client/client.ts';
import { takesNodeForMaster } from '../client/quirks/node-redis.ts';
import { servesSlot } from '../cluster/port-shards.ts';
import type { ServerContext } from '../server-context.ts';
import { type CommandResult, LaterReply } from '../wire/client-reply.ts';

const TOO_MANY_NAMES = new ErrorReply(
  'ERR the names exceed the limit of 8 MiB for one shard: ask for fewer channels, or use a narrower pattern',
);

const NONE: CountedSubscriptions = { names: () => [], nameCount: () => 0, count: () => 0 };

/** Makes a reply from the numbers of subscribers, which cover all shards for a client behind a gateway. */
export function replyFromCounts(
  { server, client }: Caller,
  query: SubscriptionQuery,
  reply: (counts: ReadonlyMap<string, number>) => Reply,
): CommandResult {
  const own = countSubscribers(countedSubscriptions(server, client), query);
  const survey = server.sharding?.surveyFor(client);
  if (survey === undefined || namesOwnShardChannels(server, query)) return reply(own);
  return new LaterReply((resolve) => {
    void survey
      .subscribers(query, own)
      .then((all) => resolve(all === 'tooLarge' ? TOO_MANY_NAMES : reply(all)));
  });
}

function namesOwnShardChannels({ sharding }: ServerContext, query: SubscriptionQuery): boolean {
  if (query.kind !== 'shard' || !('names' in query)) return false;
  return query.names.every((name) => servesSlot(sharding?.replication.ownership ?? null, keySlot(name)));
}

/** The master counts for its replicas, so the sum over the masters is right too. */
export function countedSubscriptions(
  server: ServerContext,
  client: Pick<Client, 'libraryName' | 'readOnly'>,
): CountedSubscriptions {
  const { subscriptions } = server.replica.broker;
  const role = server.topology.countingRole(server.loop.nowMs());
  if (takesNodeForMaster(client)) return subscriptions;
  if (role === 'replica') return NONE;
  return role === 'leaderless' ? localPart(subscriptions) : subscriptions;
}

function localPart(subscriptions: Subscriptions): CountedSubscriptions {
  const count = (kind: TopicKind, name: string): number => subscriptions.local(kind, name).size;
  const names = (kind: TopicKind): string[] =>
    subscriptions.names(kind).filter((name) => count(kind, name) > 0);
  return { names, nameCount: (kind) => names(kind).length, count };
}
