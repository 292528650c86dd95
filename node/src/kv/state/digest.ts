/**
 * A rolling digest of everything that a replica has applied and replied. Replicas whose digests differ at the
 * same slot have diverged. It may cost only tens of nanoseconds per command, so it is not cryptographic: it
 * detects bugs, not tampering.
 */
import {
  Double,
  ErrorReply,
  hasPairs,
  MapReply,
  membersOf,
  NullArray,
  OK,
  PackedReply,
  PairsReply,
  ProtocolReply,
  Resp3Scalar,
  SetReply,
  Status,
} from '../../../lib/redis/reply.ts';
import type { Aggregate, PackedPart, PackedSize, Reply } from '../../../lib/redis/reply.ts';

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

  /** Mixes what precedes the elements of an array reply. */
  beginArray(length: number): void {
    this.mix(KIND.array);
    this.mix(length);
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
    else if (reply instanceof NullArray) this.mix(KIND.nullArray);
    else if (reply instanceof Resp3Scalar) this.#mixText(KIND.resp3Scalar, reply.signed);
    else if (reply instanceof ProtocolReply) this.#mixAggregate([reply.resp2, reply.resp3], KIND.byProtocol);
    else if (reply instanceof HashedReply) reply.digest.mixInto(this);
    else if (reply instanceof PackedReply) {
      this.mix(kindOf(reply.type));
      this.mix(reply.size.length);
      for (const part of reply.parts()) this.#mixMembers(part);
    } else this.#mixAggregate(reply, kindOf(reply));
  }

  #mixAggregate(reply: Aggregate, kind: number): void {
    this.mix(kind);
    this.mix(membersOf(reply).length);
    this.#mixMembers(reply);
  }

  #mixMembers(reply: Aggregate): void {
    if (hasPairs(reply)) {
      for (const [first, second] of reply.entries) {
        this.mixReply(first);
        this.mixReply(second);
      }
    } else for (const element of membersOf(reply)) this.mixReply(element);
  }

  #mixText(kind: number, text: string): void {
    this.mix(kind);
    this.mixString(text);
  }
}

/** Hashes the elements of an array reply while they are produced, so that they need not be held. */
export interface ElementDigest {
  add(element: Reply): void;
  /** Mixes the whole array. It may be called only once. */
  mixInto(digest: Digest): void;
}

/** Hashes the elements into a copy of the digest that is expected to precede the array. */
export class EarlyDigest implements ElementDigest {
  readonly digest = new Digest();
  readonly #start: DigestState;

  constructor({ state }: Digest, length: number) {
    this.#start = state;
    this.digest.restore(state);
    this.digest.beginArray(length);
  }

  add(element: Reply): void {
    this.digest.mixReply(element);
  }

  /**
   * If `digest` is the expected one, the result is that of mixing the whole reply. Otherwise it
   * depends on the element at which hashing began, which must then be the same on every replica.
   */
  mixInto(digest: Digest): void {
    const { state } = this.digest;
    if (digest.first === this.#start[0] && digest.second === this.#start[1]) digest.restore(state);
    else for (const word of state) digest.mix(word);
  }
}

/** An array that was hashed early. Its parts hold what was kept for a client, which may be nothing. */
export class HashedReply extends PackedReply {
  readonly digest: ElementDigest;

  constructor(size: PackedSize, parts: readonly PackedPart[], digest: ElementDigest) {
    super([], size, parts);
    this.digest = digest;
  }
}

function kindOf(type: Aggregate): number {
  if (Array.isArray(type)) return KIND.array;
  if (type instanceof SetReply) return KIND.set;
  if (type instanceof MapReply) return KIND.map;
  return type instanceof PairsReply ? KIND.pairs : KIND.keyed;
}

function hexadecimal(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0');
}
