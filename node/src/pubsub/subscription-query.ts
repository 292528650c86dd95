/** What `PUBSUB` needs to know. A shard answers such a query for its own clients, and for other shards. */
import { Glob } from '../../lib/redis/glob.ts';
import { matchesChannel } from '../kv/commands/pubsub/channel-patterns.ts';
import type { TopicKind } from '../kv/keyspace/channel-message.ts';

export type SubscriptionQuery = { readonly kind: TopicKind } & (
  | { readonly names: readonly string[] }
  | { readonly pattern: string }
);

export interface CountedSubscriptions {
  names(kind: TopicKind): readonly string[];
  nameCount(kind: TopicKind): number;
  count(kind: TopicKind, name: string): number;
}

/**
 * Returns the number of subscribers for each of the names that the query lists or matches. `elsewhere` is the
 * answer of the other shards, which is added.
 */
export function countSubscribers(
  subscriptions: CountedSubscriptions,
  query: SubscriptionQuery,
  elsewhere: ReadonlyMap<string, number> = new Map(),
): Map<string, number> {
  const { kind } = query;
  const names =
    'names' in query
      ? query.names
      : [...matching(subscriptions.names(kind), query.pattern), ...elsewhere.keys()];
  return new Map(names.map((name) => [name, subscriptions.count(kind, name) + (elsewhere.get(name) ?? 0)]));
}

function matching(names: readonly string[], pattern: string): string[] {
  const glob = new Glob(pattern);
  return names.filter((name) => matchesChannel(glob, name));
}
