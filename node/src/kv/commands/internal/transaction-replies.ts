/**
 * Collects the replies of a transaction while it runs. They are held only as far as a client, a session or
 * the digest needs them. The rest is hashed and discarded (invariant RepliesAreBounded).
 */
import { type Aggregate, eachMember, type PackedReply, type Reply } from '../../../../lib/redis/reply.ts';
import { heldRepliesBytesMax, isWorthDropping, REPLY_DROPPED } from '../../replies/held-limit.ts';
import { heapBytes } from '../../replies/reply-bytes.ts';
import { ReplyPacker, UNPACKED_PART_BYTES } from '../../replies/reply-packer.ts';
import { headerLength, replyTextLength } from '../../replies/reply-text.ts';
import type { StoreScope } from '../../scope/store-scope.ts';
import { EarlyDigest, HashedReply } from '../../state/digest.ts';
import { runsScript } from '../../wrappers/internal-codes.ts';
import type { Commands } from '../../wrappers/multi-exec.ts';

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

  /** Whether they exceed `heldRepliesBytesMax`. The answer is the same on every replica. */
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
  /** The serialized length up to which all replies are held. */
  readonly #wholeBytesMax: number;
  #serializedLength: number;
  /** It is undefined once nobody needs any of the replies. */
  #packer: ReplyPacker | undefined = new ReplyPacker([]);
  /** It is set once the replies are no longer held whole. */
  #digest: EarlyDigest | undefined;

  constructor(store: StoreScope, commands: Commands) {
    const { neededReplyBytes } = store.executor;
    const isNeededByDigest = neededReplyBytes === 0 && mayChangeDigest(store, commands);
    this.#store = store;
    this.#count = commands.length;
    this.#serializedLength = headerLength(commands.length);
    this.#limitBytes = heldRepliesBytesMax(store.units.memoryBudgetBytes);
    this.#wholeBytesMax = Math.min(this.#limitBytes, isNeededByDigest ? Infinity : neededReplyBytes);
  }

  get areTooLong(): boolean {
    return this.#serializedLength > this.#limitBytes;
  }

  add(reply: Reply): void {
    this.#serializedLength += replyTextLength(reply);
    if (this.#serializedLength <= this.#wholeBytesMax) return this.#packer?.add(reply);
    this.#digest ??= this.#beginHashing();
    this.#digest.add(reply);
    this.#packer?.add(isWorthDropping(reply) ? REPLY_DROPPED : reply);
  }

  finish(): Aggregate | PackedReply {
    if (this.#digest === undefined) return this.#packer?.finish() ?? [];
    const size = { length: this.#count, textBytes: 0, serializedLength: this.#serializedLength };
    return new HashedReply(size, this.#packer?.packAll() ?? [], this.#digest);
  }

  #beginHashing(): EarlyDigest {
    const { state, executor } = this.#store;
    const digest = new EarlyDigest(state.digest, this.#count);
    for (const reply of eachMember(this.#packer?.finish() ?? [])) digest.add(reply);
    if (executor.neededReplyBytes < Infinity) this.#packer = undefined;
    return digest;
  }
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
