/**
 * The numbers of pub/sub subscribers as scripts see them. A script runs on every replica, so it cannot use
 * the live counts, which each replica learns at a different time. Before it proposes a script, the leader
 * logs the counts that have changed (`replica/proposals/subscriber-count-proposer.ts`). They are stored as
 * definitions, so they are part of the digest and of snapshots. Between scripts they may be out of date.
 */
import type { TopicKind } from '../keyspace/channel-message.ts';
import type { Definitions } from './definitions.ts';

/** The subscribers of the whole cluster. */
export interface SubscriberCounts {
  count(kind: TopicKind, name: string): number;
  /** Returns the names that have at least one subscriber. */
  names(kind: TopicKind): Iterable<string>;
  nameCount(kind: TopicKind): number;
}

export class LoggedSubscriberCounts implements SubscriberCounts {
  readonly #definitions: Definitions;

  constructor(definitions: Definitions) {
    this.#definitions = definitions;
  }

  count(kind: TopicKind, name: string): number {
    return Number(this.#definitions.get(kind, name) ?? 0);
  }

  names(kind: TopicKind): Iterable<string> {
    return this.#definitions.all(kind).keys();
  }

  nameCount(kind: TopicKind): number {
    return this.#definitions.all(kind).size;
  }

  set(kind: TopicKind, name: string, count: number): void {
    if (count === 0) this.#definitions.delete(kind, name);
    else this.#definitions.set(kind, name, String(count));
  }
}
