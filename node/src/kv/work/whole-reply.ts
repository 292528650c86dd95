/** Turns a lazy reply into an ordinary one, for callers that cannot stream it. */
import { noteProgress } from '../../../lib/progress-counter.ts';
import {
  type ErrorReply,
  KeyedReply,
  MapReply,
  PairsReply,
  ProtocolReply,
  type Reply,
  SetReply,
} from '../../../lib/redis/reply.ts';
import { TOO_LONG_TO_READ_WHOLE } from '../error-replies.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import { LONG_STRING_BYTES_MAX } from '../limits.ts';
import { HEAP_BYTES, refuseMemory } from './budgets.ts';
import {
  elementsOf,
  isLazy,
  LazyByProtocol,
  LazyList,
  type LazyPart,
  type LazyReply,
  LazyText,
  type ReplyPart,
} from '../keyspace/lazy-reply.ts';
import { textBytes } from './reply-size.ts';

/** Builds a reply as a whole. Returns an error as soon as it exceeds the memory budget. */
export function buildWhole(keyspace: Keyspace, reply: LazyReply): Reply {
  const builder = new WholeBuilder(keyspace);
  const whole = builder.build(reply);
  return builder.refusal ?? whole;
}

class WholeBuilder {
  refusal: ErrorReply | undefined;
  readonly #keyspace: Keyspace;
  #bytes = 0;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  build(reply: Reply | LazyReply): Reply {
    if (!isLazy(reply)) {
      this.#bytes += textBytes(reply) + (typeof reply === 'object' ? HEAP_BYTES.pair : HEAP_BYTES.text);
      return reply;
    }
    if (reply instanceof LazyText) {
      this.#bytes += reply.length;
      if (reply.length > LONG_STRING_BYTES_MAX) this.refusal ??= TOO_LONG_TO_READ_WHOLE;
    }
    if (!this.#fits()) return null;
    if (reply instanceof LazyText) return [...reply.pieces].join('');
    if (reply instanceof LazyList) return this.#buildList(reply);
    if (reply instanceof LazyByProtocol)
      return new ProtocolReply(this.build(reply.in(2)), this.build(reply.in(3)));
    return new KeyedReply(reply.entries.map(([key, list]) => [key, this.build(list)]));
  }

  #fits(): boolean {
    this.refusal ??= refuseMemory(this.#keyspace, this.#bytes);
    return this.refusal === undefined;
  }

  #buildList({ parts }: LazyList): Reply {
    const elements: Reply[] = [];
    let first: ReplyPart | LazyPart | undefined;
    for (const part of parts) {
      first ??= part;
      for (const element of elementsOf(part)) elements.push(this.build(element));
      noteProgress();
      if (!this.#fits()) return null;
    }
    if (first instanceof SetReply) return new SetReply(elements);
    if (first instanceof MapReply) return new MapReply(elements as [Reply, Reply][]);
    return first instanceof PairsReply ? new PairsReply(elements as [Reply, Reply][]) : elements;
  }
}
