/**
 * Packs replies that have many elements. As objects, short elements take ten or twenty times the memory of
 * their text. Packing is invisible in digests, charges and sessions, so it needs no cluster version.
 */
import { noteProgress } from '../../../lib/progress-counter.ts';
import {
  type Aggregate,
  aggregateLike,
  eachMember,
  hasPairs,
  isAggregate,
  membersOf,
  type PackedPart,
  PackedReply,
  ProtocolReply,
  type Reply,
} from '../../../lib/redis/reply.ts';
import { heapBytes, SLOT_BYTES, textBytes } from './reply-bytes.ts';
import { headerLength, replyOfText, replyText, replyTextLength } from './reply-text.ts';

/** The memory of one part when it is unpacked. */
export const UNPACKED_PART_BYTES = 64 * 1024;
/** A reply that is about to be sent or converted is packed only if that saves this much, as it takes time. */
export const TRANSIENT_OVERHEAD_BYTES_MAX = 1024 * 1024;
/** Packing briefly doubles the texts, which does not pay if it saves less than this share of them. */
const SAVED_SHARE_MIN = 1 / 8;

/** Collects the members of one aggregate. */
export class ReplyPacker {
  readonly #type: Aggregate;
  readonly #overheadBytesMax: number;
  /** The members that are in no part yet. */
  #loose: Reply[] = [];
  #looseBytes = 0;
  /** It is undefined until packing begins. */
  #parts: PackedPart[] | undefined;
  #length = 0;
  #textBytes = 0;
  #membersTextLength = 0;

  /** Packing begins only after the members take `overheadBytesMax` more memory than their bulk strings. */
  constructor(type: Aggregate, overheadBytesMax = UNPACKED_PART_BYTES) {
    this.#type = type;
    this.#overheadBytesMax = overheadBytesMax;
  }

  add(member: Reply): void {
    this.#length += 1;
    this.#textBytes += textBytes(member);
    if (this.#parts !== undefined) return this.#pack(member);
    this.#addLoose(member, heapBytes(member));
    const overheadBytes = this.#looseBytes - this.#textBytes;
    if (overheadBytes > Math.max(this.#overheadBytesMax, SAVED_SHARE_MIN * this.#textBytes)) this.packAll();
  }

  /** Returns the members so far as parts. */
  packAll(): readonly PackedPart[] {
    if (this.#parts === undefined) {
      this.#parts = [];
      // Each member is released as soon as it has been copied.
      const members = this.#takeLoose().toReversed();
      while (members.length > 0) this.#pack(members.pop() as Reply);
    }
    this.#endPart();
    return this.#parts;
  }

  finish(): Aggregate | PackedReply {
    if (this.#parts === undefined) return aggregateLike(this.#type, this.#loose);
    this.#endPart();
    const serializedLength = headerLength(this.#length) + this.#membersTextLength;
    const size = { length: this.#length, textBytes: this.#textBytes, serializedLength };
    return new PackedReply(this.#type, size, this.#parts);
  }

  #pack(member: Reply): void {
    const bytes = heapBytes(member);
    if (this.#looseBytes + bytes > UNPACKED_PART_BYTES) this.#endPart();
    if (bytes <= UNPACKED_PART_BYTES) return this.#addLoose(member, bytes);
    const compact = hasPairs(this.#type) ? (member as Reply[]).map((each) => packed(each)) : packed(member);
    const part = aggregateLike(this.#type, [compact]);
    this.#addPart(new LargeMember(part), replyTextLength(part) - headerLength(1));
  }

  #addLoose(member: Reply, bytes: number): void {
    this.#loose.push(member);
    this.#looseBytes += SLOT_BYTES + bytes;
  }

  #takeLoose(): Reply[] {
    const members = this.#loose;
    this.#loose = [];
    this.#looseBytes = 0;
    return members;
  }

  #endPart(): void {
    if (this.#loose.length === 0) return;
    const members = this.#takeLoose();
    const text = replyText(aggregateLike(this.#type, members), Infinity) as string;
    this.#addPart(new SerializedMembers(text), text.length - headerLength(members.length));
  }

  #addPart(part: PackedPart, membersTextLength: number): void {
    this.#parts?.push(part);
    this.#membersTextLength += membersTextLength;
    noteProgress();
  }
}

class SerializedMembers implements PackedPart {
  readonly heapBytes: number;
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
    this.heapBytes = heapBytes([text]);
  }

  unpack(): Aggregate {
    noteProgress();
    return replyOfText(this.#text) as Aggregate;
  }
}

/** A member that is packed itself, or a long string, which is not copied. */
export class LargeMember implements PackedPart {
  readonly heapBytes: number;
  readonly #part: Aggregate;

  constructor(part: Aggregate) {
    this.#part = part;
    this.heapBytes = heapBytes([part]);
  }

  unpack(): Aggregate {
    return this.#part;
  }
}

/** Returns an equal reply, which is packed if that saves enough. See `ReplyPacker`. */
export function packed(reply: Reply, overheadBytesMax = 0): Reply {
  if (reply instanceof ProtocolReply)
    return new ProtocolReply(packed(reply.resp2, overheadBytesMax), packed(reply.resp3, overheadBytesMax));
  if (!isAggregate(reply)) return reply;
  const packer = new ReplyPacker(reply, overheadBytesMax);
  for (const member of membersOf(reply)) packer.add(member);
  return packer.finish();
}

/** Like `replyOfText`, for a text of any length. */
export function packedOfText(text: string): Reply {
  return replyOfText(text, (type, length, next) => {
    const packer = new ReplyPacker(type, TRANSIENT_OVERHEAD_BYTES_MAX);
    for (let count = 0; count < length; count += 1) packer.add(next());
    return packer.finish();
  });
}

/** Returns an equal reply of which no part is packed, however much memory that takes. */
export function unpacked(reply: Reply): Reply {
  if (reply instanceof PackedReply) return aggregateLike(reply.type, Array.from(eachMember(reply), unpacked));
  if (reply instanceof ProtocolReply) return new ProtocolReply(unpacked(reply.resp2), unpacked(reply.resp3));
  return isAggregate(reply) ? aggregateLike(reply, membersOf(reply).map(unpacked)) : reply;
}
