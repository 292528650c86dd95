/** Tracks the subscriptions of this replica's clients, and the subscriber counts of its peers. */
import type { SubscriptionKind } from '../codec/pubsub-message.ts';
import { matchesChannel } from '../kv/commands/pubsub/channel-patterns.ts';
import type { ChannelMessage, TopicKind } from '../kv/keyspace/channel-message.ts';
import type { SubscriberCounts } from '../kv/state/subscriber-counts.ts';
import { Glob, globBytes } from '../../lib/redis/glob.ts';
import { ENTRY_BYTES } from './limits.ts';
import { isUnloggedChannel, mayMatchPrefix } from './unlogged-channels.ts';

/** These methods are called from within the replica, and must not re-enter it. */
export interface Subscriber {
  /** True behind a gateway, where a client expects the keyspace notifications of all shards. */
  readonly seesAllShards?: boolean;
  /** `pattern` is the one that has matched, if any. */
  receive(message: ChannelMessage, pattern: string | undefined): void;
  /** Invalidates keys for client-side caching. Null means all keys. */
  invalidate(keys: readonly string[] | null): void;
  /** Called when this replica has missed messages. */
  missedMessages(): void;
}

const ignore = (): void => undefined;

/** Returns a subscriber that stands for no client, and serves only to be counted. */
export function placeholder(): Subscriber {
  return { receive: ignore, invalidate: ignore, missedMessages: ignore };
}

interface Topic {
  /** Undefined until a client of this replica subscribes. */
  local: Set<Subscriber> | undefined;
  remote: number;
  readonly glob: Glob | undefined;
}

const NONE: ReadonlySet<Subscriber> = new Set();

export class Subscriptions implements SubscriberCounts {
  /** Called after the count of a name in the whole cluster has changed by `change`. */
  onCountChange: ((kind: TopicKind, name: string, change: number) => void) | undefined;
  /** Likewise, for all kinds. */
  onAnyChange: ((kind: SubscriptionKind, name: string, change: number) => void) | undefined;
  /** Subscriptions of this replica's clients. */
  readonly localCounts: Record<SubscriptionKind, number> = {
    channel: 0,
    pattern: 0,
    shard: 0,
    redirect: 0,
    gateway: 0,
  };
  readonly #topics: Readonly<Record<SubscriptionKind, Map<string, Topic>>> = {
    channel: new Map(),
    pattern: new Map(),
    shard: new Map(),
    redirect: new Map(),
    gateway: new Map(),
  };
  #bytes = 0;

  /** The approximate memory of the names that have a subscriber anywhere in the cluster. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Returns by how much subscriptions to these names would raise `bytes` at most. */
  bytesToAdd(kind: SubscriptionKind, names: readonly string[]): number {
    return names.reduce(
      (sum, name) => (this.#topics[kind].has(name) ? sum : sum + topicBytes(kind, name)),
      0,
    );
  }

  /** The subscriber must not have this subscription yet. */
  add(kind: SubscriptionKind, name: string, subscriber: Subscriber): void {
    (this.#topic(kind, name).local ??= new Set()).add(subscriber);
    this.localCounts[kind] += 1;
    this.#changed(kind, name, 1);
  }

  /** The subscriber must have this subscription. */
  remove(kind: SubscriptionKind, name: string, subscriber: Subscriber): void {
    this.#topic(kind, name).local?.delete(subscriber);
    this.localCounts[kind] -= 1;
    this.#changed(kind, name, -1);
  }

  changeRemote(kind: SubscriptionKind, name: string, change: number): void {
    this.#topic(kind, name).remote += change;
    this.#changed(kind, name, change);
  }

  local(kind: SubscriptionKind, name: string): ReadonlySet<Subscriber> {
    return this.#topics[kind].get(name)?.local ?? NONE;
  }

  /** Returns undefined unless the name is a pattern that has a subscriber. */
  globOf(kind: SubscriptionKind, name: string): Glob | undefined {
    return this.#topics[kind].get(name)?.glob;
  }

  /** The clients of this replica with a subscription of one of these kinds. */
  allLocal(kinds: readonly SubscriptionKind[]): Set<Subscriber> {
    const topics = kinds.flatMap((kind) => Array.from(this.#topics[kind].values()));
    return new Set(topics.flatMap(({ local }) => Array.from(local ?? NONE)));
  }

  /** The clients of this replica that may receive the messages of a channel with one of these prefixes. */
  localWithPrefix(prefixes: readonly string[]): Set<Subscriber> {
    const matching = (kind: TopicKind): Subscriber[] =>
      this.names(kind).flatMap((name) =>
        mayMatchPrefix(kind, name, prefixes) ? Array.from(this.local(kind, name)) : [],
      );
    return new Set([...matching('channel'), ...matching('pattern')]);
  }

  /** Returns the names that have a subscriber anywhere in the cluster. */
  names(kind: SubscriptionKind): string[] {
    return [...this.#topics[kind].keys()];
  }

  nameCount(kind: SubscriptionKind): number {
    return this.#topics[kind].size;
  }

  /** Subscribers in the whole cluster. */
  count(kind: SubscriptionKind, name: string): number {
    return countOf(this.#topics[kind].get(name));
  }

  /** Returns the reply of `PUBLISH`, which is the number of matching subscriptions in the whole cluster. */
  receivers({ isSharded, channel }: ChannelMessage): number {
    if (isSharded) return this.count('shard', channel);
    let count = this.count('channel', channel);
    for (const topic of this.#topics.pattern.values()) {
      if (matchesChannel(topic.glob as Glob, channel)) count += countOf(topic);
    }
    return count;
  }

  /** The clients of this replica that subscribe to the channel of a message. */
  localReceivers({ isSharded, channel }: ChannelMessage): Set<Subscriber> {
    if (isSharded) return new Set(this.local('shard', channel));
    const patterns = this.#topics.pattern
      .values()
      .filter(({ local, glob }) => local !== undefined && matchesChannel(glob as Glob, channel));
    return new Set([...this.local('channel', channel), ...patterns.flatMap(({ local }) => local ?? NONE)]);
  }

  /** Delivers a message to this replica's subscribers, and returns the number of deliveries. */
  deliver(message: ChannelMessage): number {
    const direct = this.local(message.isSharded ? 'shard' : 'channel', message.channel);
    let count = deliverTo(direct, message, undefined);
    if (message.isSharded || this.localCounts.pattern === 0) return count;
    for (const [pattern, { local, glob }] of this.#topics.pattern) {
      if (local === undefined || !matchesChannel(glob as Glob, message.channel)) continue;
      count += deliverTo(local, message, pattern);
    }
    return count;
  }

  #topic(kind: SubscriptionKind, name: string): Topic {
    let topic = this.#topics[kind].get(name);
    if (topic === undefined) {
      topic = { local: undefined, remote: 0, glob: kind === 'pattern' ? new Glob(name) : undefined };
      this.#topics[kind].set(name, topic);
      this.#bytes += topicBytes(kind, name);
    }
    return topic;
  }

  #changed(kind: SubscriptionKind, name: string, change: number): void {
    if (this.count(kind, name) === 0 && this.#topics[kind].delete(name))
      this.#bytes -= topicBytes(kind, name);
    this.onAnyChange?.(kind, name, change);
    if (kind !== 'redirect' && kind !== 'gateway') this.onCountChange?.(kind, name, change);
  }
}

function deliverTo(
  subscribers: ReadonlySet<Subscriber>,
  message: ChannelMessage,
  pattern: string | undefined,
): number {
  // A cluster client subscribes to the keyspace notifications of each shard, and must not get them twice.
  const isForAll = message.isForeign !== true || !isUnloggedChannel(message.channel);
  let count = 0;
  for (const subscriber of subscribers) {
    if (!isForAll && subscriber.seesAllShards !== true) continue;
    subscriber.receive(message, pattern);
    count += 1;
  }
  return count;
}

/** The counts that scripts see hold a second copy of the name. */
function topicBytes(kind: SubscriptionKind, name: string): number {
  return ENTRY_BYTES + 2 * name.length + (kind === 'pattern' ? globBytes(name) : 0);
}

function countOf(topic: Topic | undefined): number {
  return topic === undefined ? 0 : topic.remote + (topic.local?.size ?? 0);
}
