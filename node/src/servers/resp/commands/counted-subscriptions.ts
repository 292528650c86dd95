/** The subscriptions that `PUBSUB` and `INFO` report. Cluster clients add them up over all nodes. */
import type { TopicKind } from '../../../kv/keyspace/channel-message.ts';
import type { Subscriptions } from '../../../pubsub/subscriptions.ts';
import type { Client } from '../client/client.ts';
import { takesNodeForMaster } from '../client/quirks/node-redis.ts';
import type { ServerContext } from '../server-context.ts';

export interface CountedSubscriptions {
  names(kind: TopicKind): readonly string[];
  nameCount(kind: TopicKind): number;
  count(kind: TopicKind, name: string): number;
}

const NONE: CountedSubscriptions = { names: () => [], nameCount: () => 0, count: () => 0 };

/** The master counts for its replicas, so the sum over the masters is right too. */
export function countedSubscriptions(server: ServerContext, client: Client): CountedSubscriptions {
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
