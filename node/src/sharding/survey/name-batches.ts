/**
 * Combines the names that `PUBSUB NUMSUB` asks for in one turn of the event loop. A transaction or a crowd of
 * clients then needs a few queries instead of one round trip for each command.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { TopicKind } from '../../kv/keyspace/channel-message.ts';
import type { SubscriptionQuery } from '../../pubsub/subscription-query.ts';

/** This is far below the limit of a query, so that no caller fails because of the names of another. */
const BATCH_BYTES_MAX = 256 * 1024;

interface Batch<Answer> {
  readonly names: Set<string>;
  readonly answer: Promise<Answer>;
  bytes: number;
}

export class NameBatches<Answer> {
  readonly #send: (query: SubscriptionQuery) => Promise<Answer>;
  readonly #open = new Map<TopicKind, Batch<Answer>>();

  constructor(send: (query: SubscriptionQuery) => Promise<Answer>) {
    this.#send = send;
  }

  /** The answer may cover further names. */
  ask(kind: TopicKind, names: readonly string[]): Promise<Answer> {
    const bytes = names.reduce((sum, name) => sum + name.length + 1, 0);
    const open = this.#open.get(kind);
    const batch = open !== undefined && open.bytes + bytes <= BATCH_BYTES_MAX ? open : this.#begin(kind);
    batch.bytes += bytes;
    for (const name of names) batch.names.add(name);
    return batch.answer;
  }

  #begin(kind: TopicKind): Batch<Answer> {
    const names = new Set<string>();
    const answer = nextTurn().then(() => {
      this.#open.delete(kind);
      return this.#send({ kind, names: [...names] });
    });
    const batch = { names, answer, bytes: 0 };
    this.#open.set(kind, batch);
    return batch;
  }
}
