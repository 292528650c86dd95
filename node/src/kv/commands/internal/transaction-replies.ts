/**
 * Collects the replies of a transaction while it runs. They are held only as far as a client, a session or
 * the digest needs them. The rest is hashed and discarded (invariant RepliesAreBounded).
 */
import { type Aggregate, eachMember, type PackedReply, type Reply } from '../../../../lib/redis/reply.ts';
import {
  heldRepliesBytesMax,
  isWorthDropping,
  recordedBytesMax,
  REPLY_DROPPED,
} from '../../replies/held-limit.ts';
import { withSharedTexts } from '../../replies/repeated-texts.ts';
import { heapBytes } from '../../replies/reply-bytes.ts';
import { ReplyPacker, UNPACKED_PART_BYTES } from '../../replies/reply-packer.ts';
import { headerLength, replyTextLength } from '../../replies/reply-text.ts';
import type { StoreScope } from '../../scope/store-scope.ts';
import { Digest, EarlyDigest, type ElementDigest, HashedReply } from '../../state/digest.ts';
import { runsScript } from '../../wrappers/internal-codes.ts';
import type { Commands } from '../../wrappers/multi-exec.ts';
import { DeferredDigest } from './deferred-digest.ts';

/** The limit of the serialized replies of the current transaction. */
export function repliesBytesMax({ account, units }: StoreScope): number {
  return account.isKept ? units.requestBytesMax : heldRepliesBytesMax(units.memoryBudgetBytes);
}

export class TransactionReplies {
  length = 0;
  last: Reply = null;
  readonly #store: StoreScope;
  readonly #commands: Commands;
  /** Most transactions have short replies, and need nothing but this array. */
  #short: Reply[] = [];
  #shortBytes = 0;
  #long: LongReplies | undefined;

  constructor(store: StoreScope, commands: Commands) {
    this.#store = store;
    this.#commands = commands;
  }

  /** Whether they exceed `repliesBytesMax`. The answer is the same on every replica. */
  get areTooLong(): boolean {
    return this.#long?.areTooLong === true;
  }

  add(reply: Reply): void {
    this.length += 1;
    this.last = reply;
    if (this.#long !== undefined) return this.#long.add(reply);
    this.#short.push(reply);
    this.#shortBytes += heapBytes(reply);
    if (this.#shortBytes <= UNPACKED_PART_BYTES) return;
    this.#long = new LongReplies(this.#store, this.#commands);
    for (const earlier of this.#short) this.#long.add(earlier);
    this.#short = [];
  }

  finish(): Aggregate | PackedReply {
    return this.#long?.finish() ?? this.#short;
  }
}

class LongReplies {
  readonly #store: StoreScope;
  readonly #count: number;
  readonly #limitBytes: number;
  /** Whether the digest that precedes the replies is known only when the request ends. */
  readonly #isDigestOpen: boolean;
  /** The serialized length up to which this replica needs the replies. */
  readonly #neededBytes: number;
  #serializedLength: number;
  /** The memory that all replies take where they are held. */
  #heldBytes: number;
  /** It is undefined once nobody needs any of the replies. */
  #packer: ReplyPacker | undefined = new ReplyPacker([]);
  /** It is set once the replies are no longer held whole. */
  #digest: ElementDigest | undefined;

  constructor(store: StoreScope, commands: Commands) {
    const { neededReplyBytes, isOnce } = store.executor;
    this.#store = store;
    this.#count = commands.length;
    this.#serializedLength = this.#heldBytes = headerLength(commands.length);
    this.#limitBytes = repliesBytesMax(store);
    this.#isDigestOpen = isOnce || mayChangeDigest(store, commands);
    this.#neededBytes = neededReplyBytes === 0 && this.#isDigestOpen ? Infinity : neededReplyBytes;
  }

  get areTooLong(): boolean {
    return this.#heldBytes > this.#limitBytes;
  }

  add(reply: Reply): void {
    const length = replyTextLength(reply);
    const sharing = withSharedTexts(reply);
    this.#serializedLength += length;
    this.#heldBytes += sharing?.bytes ?? length;
    if (!this.areTooLong && this.#serializedLength <= this.#neededBytes)
      return this.#packer?.add(sharing?.reply ?? reply);
    this.#digest ??= this.#beginHashing();
    this.#digest.add(reply);
    this.#packer?.add(isWorthDropping(reply) ? REPLY_DROPPED : reply);
  }

  finish(): Aggregate | PackedReply {
    if (this.#digest === undefined) return this.#packer?.finish() ?? [];
    const size = { length: this.#count, textBytes: 0, serializedLength: this.#serializedLength };
    return new HashedReply(size, this.#packer?.packAll() ?? [], this.#digest);
  }

  #beginHashing(): ElementDigest {
    const { executor, units } = this.#store;
    // Later replies are added to the packer, but not to the parts that it has returned.
    this.#packer?.packAll();
    const held = eachMember(this.#packer?.finish() ?? []);
    if (executor.neededReplyBytes < Infinity) this.#packer = undefined;
    // A resumable session rolls such a transaction back, so its replies never reach the digest.
    if (this.#isDigestOpen && this.#neededBytes === Infinity) {
      const bytesMax = recordedBytesMax(units.memoryBudgetBytes);
      return new DeferredDigest(this.#count, held, bytesMax, earlyDigestOf(this.#store, this.#count));
    }
    const digest = new EarlyDigest(this.#store.state.digest, this.#count);
    for (const reply of held) digest.add(reply);
    return digest;
  }
}

/** The function expects that nothing but the wrapper of `kv.once` enters the digest after its call. */
function earlyDigestOf({ state, executor }: StoreScope, count: number): () => EarlyDigest {
  return () => {
    const expected = new Digest();
    expected.restore(state.digest.state);
    if (executor.isOnce) {
      expected.beginArray(2);
      expected.mixReply(0);
    }
    return new EarlyDigest(expected, count);
  };
}

/**
 * Whether the digest may receive something else before these replies: a changed definition, such as a new
 * script, or the wrapper for the calls that a script was denied.
 */
function mayChangeDigest(store: StoreScope, commands: Commands): boolean {
  for (const { code } of commands) {
    const { scope, access } = store.commands.byCode(code);
    if (runsScript(code) || (scope === 'store' && access === 'write')) return true;
  }
  return false;
}
