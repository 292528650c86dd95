/**
 * A rolling digest of everything that a replica has applied and replied. Replicas whose digests differ at the
 * same slot have diverged. It may cost only tens of nanoseconds per command, so it is not cryptographic: it
 * detects bugs, not tampering.
 */
import {
  Double,
  ErrorReply,
  KeyedReply,
  MapReply,
  NullArray,
  OK,
  PairsReply,
  ProtocolReply,
  Resp3Scalar,
  SetReply,
  Status,
} from '../../../lib/redis/reply.ts';
import type { Reply } from '../../../lib/redis/reply.ts';

/**
 * Strings up to this length are hashed whole. Longer ones are sampled at this many evenly spaced positions.
 */
const STRING_SAMPLES_MAX = 64;

/** A tag for the kind of reply that follows, so that '1' and 1 have different digests. */
const KIND = {
  nil: 1,
  ok: 2,
  number: 3,
  string: 4,
  status: 5,
  error: 6,
  array: 7,
  double: 8,
  map: 9,
  bigint: 10,
  set: 11,
  pairs: 12,
  nullArray: 13,
  keyed: 14,
  resp3Scalar: 15,
  byProtocol: 16,
} as const;

/** The digest's two 32-bit integers. */
export type DigestState = readonly [number, number];

export class Digest {
  #first = 0x6a09e667 | 0;
  #second = 0xbb67ae85 | 0;

  get state(): DigestState {
    return [this.#first, this.#second];
  }

  /** One half of the state, without allocating an object. */
  get first(): number {
    return this.#first;
  }

  get second(): number {
    return this.#second;
  }

  /** Sixteen hexadecimal digits. */
  get text(): string {
    return hexadecimal(this.#first) + hexadecimal(this.#second);
  }

  restore(state: DigestState): void {
    [this.#first, this.#second] = state;
  }

  /** Mixes the low 32 bits of an integer. */
  mix(word: number): void {
    this.#first = Math.imul(this.#first ^ word, 0x9e3779b1);
    this.#first ^= this.#first >>> 15;
    this.#second = Math.imul(this.#second + this.#first, 0x85ebca6b);
    this.#second ^= this.#second >>> 13;
  }

  /** Mixes an integer of up to 53 bits. */
  mixInteger(value: number): void {
    this.mix(value);
    this.mix(Math.floor(value / 0x1_0000_0000));
  }

  mixString(text: string): void {
    const length = text.length;
    this.mix(length);
    if (length <= STRING_SAMPLES_MAX) {
      for (let index = 0; index < length; index += 1) this.mix(text.charCodeAt(index));
      return;
    }
    const stride = length / STRING_SAMPLES_MAX;
    for (let position = 0; position < length; position += stride) {
      this.mix(text.charCodeAt(Math.floor(position)));
    }
  }

  mixReply(reply: Reply): void {
    if (reply === OK) this.mix(KIND.ok);
    else if (reply === null) this.mix(KIND.nil);
    else if (typeof reply === 'number') {
      this.mix(KIND.number);
      this.mixInteger(reply);
    } else if (typeof reply === 'string') {
      this.mix(KIND.string);
      this.mixString(reply);
    } else this.#mixObject(reply);
  }

  #mixObject(reply: Exclude<Reply, string | number | null>): void {
    if (typeof reply === 'bigint') this.#mixText(KIND.bigint, reply.toString());
    else if (reply instanceof Status) this.#mixText(KIND.status, reply.text);
    else if (reply instanceof ErrorReply) this.#mixText(KIND.error, reply.message);
    else if (reply instanceof Double) this.#mixText(KIND.double, String(reply.value));
    else if (reply instanceof MapReply) this.#mixPairs(KIND.map, reply.entries);
    else if (reply instanceof PairsReply) this.#mixPairs(KIND.pairs, reply.entries);
    else if (reply instanceof KeyedReply) this.#mixPairs(KIND.keyed, reply.entries);
    else if (reply instanceof SetReply) this.#mixElements(KIND.set, reply.elements);
    else if (reply instanceof NullArray) this.mix(KIND.nullArray);
    else if (reply instanceof Resp3Scalar) this.#mixText(KIND.resp3Scalar, reply.signed);
    else if (reply instanceof ProtocolReply) this.#mixElements(KIND.byProtocol, [reply.resp2, reply.resp3]);
    else this.#mixElements(KIND.array, reply);
  }

  #mixPairs(kind: number, entries: readonly (readonly [Reply, Reply])[]): void {
    this.mix(kind);
    this.mix(entries.length);
    for (const [first, second] of entries) {
      this.mixReply(first);
      this.mixReply(second);
    }
  }

  #mixElements(kind: number, elements: readonly Reply[]): void {
    this.mix(kind);
    this.mix(elements.length);
    for (const element of elements) this.mixReply(element);
  }

  #mixText(kind: number, text: string): void {
    this.mix(kind);
    this.mixString(text);
  }
}

function hexadecimal(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0');
}
