/**
 * A script can return one status or error many times, and its memory budget counts the text only once.
 * Packing would copy the text for each element, so such a reply is held as objects that share it.
 */
import {
  type Aggregate,
  aggregateLike,
  ErrorReply,
  isAggregate,
  membersOf,
  PackedReply,
  type Reply,
  Status,
} from '../../../lib/redis/reply.ts';
import { heapBytes, textBytes } from './reply-bytes.ts';
import { LargeMember } from './reply-packer.ts';
import { replyTextLength } from './reply-text.ts';

/** A copy of a shorter text takes no more memory than an object that refers to it. */
const SHARED_LENGTH_MIN = 32;
const KEY_END_LENGTH = 32;

export interface SharingReply {
  /** It equals the original. Its type keeps it from being packed later. */
  readonly reply: PackedReply;
  /** Its memory, which depends only on the value of the reply, and is thus the same on every replica. */
  readonly bytes: number;
}

/** Returns undefined unless sharing takes less memory than packing. */
export function withSharedTexts(reply: Reply): SharingReply | undefined {
  if (!isAggregate(reply)) return undefined;
  const savedBytes = new Originals().savedBytes(reply);
  if (savedBytes === 0) return undefined;
  const bytes = heapBytes(reply) - savedBytes;
  const serializedLength = replyTextLength(reply);
  if (bytes >= serializedLength) return undefined;
  const size = { length: membersOf(reply).length, textBytes: textBytes(reply), serializedLength };
  const part = new LargeMember(new Originals().share(reply) as Aggregate);
  return { reply: new PackedReply(reply, size, [part]), bytes };
}

/** Finds the earlier status or error that an element repeats. */
class Originals {
  /** A key has only the ends of a text, because V8 hashes a long string only by its length. */
  #byKey: Map<string, Status | ErrorReply> | undefined;

  savedBytes(reply: Reply): number {
    if (typeof reply !== 'object') return 0;
    if (!isAggregate(reply)) return this.#originalOf(reply) === undefined ? 0 : heapBytes(reply);
    let bytes = 0;
    for (const member of membersOf(reply)) bytes += this.savedBytes(member);
    return bytes;
  }

  share(reply: Reply): Reply {
    if (!isAggregate(reply)) return this.#originalOf(reply) ?? reply;
    const members = membersOf(reply).map((member) => this.share(member));
    return aggregateLike(reply, members);
  }

  #originalOf(reply: Reply): Reply | undefined {
    if (!(reply instanceof Status || reply instanceof ErrorReply)) return undefined;
    const text = textOf(reply);
    if (text.length < SHARED_LENGTH_MIN) return undefined;
    const sign = reply instanceof Status ? '+' : '-';
    const key = `${sign}${text.length}:${text.slice(0, KEY_END_LENGTH)}${text.slice(-KEY_END_LENGTH)}`;
    const earlier = (this.#byKey ??= new Map<string, Status | ErrorReply>()).get(key);
    if (earlier !== undefined && textOf(earlier) === text) return earlier;
    this.#byKey.set(key, reply);
    return undefined;
  }
}

function textOf(reply: Status | ErrorReply): string {
  return reply instanceof Status ? reply.text : reply.message;
}
