/** Turns a lazy reply into a complete one, which may be packed, for callers that cannot stream it. */
import { noteProgress } from '../../../lib/progress-counter.ts';
import { type ErrorReply, KeyedReply, ProtocolReply, type Reply } from '../../../lib/redis/reply.ts';
import { TOO_LONG_TO_READ_WHOLE } from '../error-replies.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import { LONG_STRING_BYTES_MAX } from '../limits.ts';
import { HEAP_BYTES, refuseMemory } from './budgets.ts';
import {
  elementsOf,
  isLazy,
  LazyByProtocol,
  type LazyKeyed,
  LazyList,
  type LazyReply,
  LazyText,
  type ReplyPart,
} from '../keyspace/lazy-reply.ts';
import { ReplyPacker, TRANSIENT_OVERHEAD_BYTES_MAX } from '../replies/reply-packer.ts';
import { textBytes } from '../replies/reply-bytes.ts';

/** Builds a reply as a whole. Returns an error as soon as it exceeds the memory budget. */
export function buildWhole(keyspace: Keyspace, reply: LazyReply): Reply {
  const builder = new WholeBuilder(keyspace);
  const whole = builder.build(reply);
  return builder.refusal ?? whole;
}

class WholeBuilder {
  refusal: ErrorReply | undefined;
  readonly #keyspace: Keyspace;
  /** What the command is charged. It does not depend on packing. */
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
    return this.#buildKeyed(reply);
  }

  #buildKeyed({ entries }: LazyKeyed): Reply {
    const packer = new ReplyPacker(new KeyedReply([]), TRANSIENT_OVERHEAD_BYTES_MAX);
    for (const [key, list] of entries) packer.add([key, this.build(list)]);
    return packer.finish();
  }

  #fits(): boolean {
    this.refusal ??= refuseMemory(this.#keyspace, this.#bytes);
    return this.refusal === undefined;
  }

  #buildList({ parts }: LazyList): Reply {
    let packer: ReplyPacker | undefined;
    for (const part of parts) {
      packer ??= new ReplyPacker(part as ReplyPart, TRANSIENT_OVERHEAD_BYTES_MAX);
      for (const element of elementsOf(part)) packer.add(this.build(element));
      noteProgress();
      if (!this.#fits()) return null;
    }
    return packer?.finish() ?? [];
  }
}
