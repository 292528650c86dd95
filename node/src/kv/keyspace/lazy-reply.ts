/**
 * A lazy reply is read from the store part by part while it is sent, so its memory does not grow with its
 * size. A read in steps may return one as its result. Its parts must be taken at the moment of that read (see
 * `PausedRead`), and only once.
 */
import { MapReply, PairsReply, type Reply, SetReply } from '../../../lib/redis/reply.ts';

export type LazyReply = LazyText | LazyList | LazyKeyed | LazyByProtocol;

/** Some elements of a long reply, in the same reply type as the whole. */
export type ReplyPart = readonly Reply[] | SetReply | MapReply | PairsReply;

/** Elements of an array, which may be lazy themselves. */
export type LazyPart = readonly (Reply | LazyReply)[];

/** A bulk string. */
export class LazyText {
  readonly length: number;
  readonly pieces: Iterable<string>;

  constructor(length: number, pieces: Iterable<string>) {
    this.length = length;
    this.pieces = pieces;
  }
}

/** An array, a set, a map or a list of pairs. */
export class LazyList {
  /**
   * The number of elements, or the steps that count them. RESP needs the number first. The steps are skipped
   * if the reply is built as a whole.
   */
  readonly length: number | Generator<undefined, number, undefined>;
  /** The first part determines the type of the reply. Parts may be empty. */
  readonly parts: Iterable<ReplyPart | LazyPart>;

  constructor(length: LazyList['length'], parts: LazyList['parts']) {
    this.length = length;
    this.parts = parts;
  }
}

/** The lazy form of `KeyedReply`. */
export class LazyKeyed {
  readonly entries: readonly (readonly [string, Reply | LazyList])[];

  constructor(entries: LazyKeyed['entries']) {
    this.entries = entries;
  }
}

/** The lazy form of `ProtocolReply`. */
export class LazyByProtocol {
  readonly in: (protocol: 2 | 3) => LazyReply;

  constructor(create: LazyByProtocol['in']) {
    this.in = create;
  }
}

export function isLazy(reply: Reply | LazyReply): reply is LazyReply {
  return (
    reply instanceof LazyText ||
    reply instanceof LazyList ||
    reply instanceof LazyKeyed ||
    reply instanceof LazyByProtocol
  );
}

/** Returns the elements of a part. A pair counts as one element. */
export function elementsOf(part: ReplyPart | LazyPart): LazyPart {
  if (part instanceof SetReply) return part.elements;
  return part instanceof MapReply || part instanceof PairsReply ? part.entries : part;
}
