/**
 * A decoder of RDB data is a generator that does no I/O, so that `paxosctl` can feed it from a file or a
 * socket, and `RESTORE` from a payload. Besides decoded items, it yields `Read` and `Allocation` values. The
 * driver runs each `Read` and passes back the result. An `Allocation` announces memory use, and lets the
 * driver abandon the decoder. Invalid data throws `MalformedData`.
 */
import type { ByteCursor } from './byte-cursor.ts';

/** A read is restarted if bytes are missing, so it must have no side effects. */
export type Read<Result = unknown> = (cursor: ByteCursor) => Result;

/** Memory that the decoder is about to use apart from its items. */
export class Allocation {
  /** The number of strings that it needs for one item. */
  readonly texts: number;
  /** The number of bytes that the decoder may hold until it finishes. */
  readonly bytes: number;

  constructor(texts: number, bytes: number) {
    this.texts = texts;
    this.bytes = bytes;
  }
}

export type Decoder<Item, Result = void> = Generator<Read | Allocation | Item, Result, unknown>;

export function* read<Result>(parse: Read<Result>): Decoder<never, Result> {
  return (yield parse) as Result;
}

export function isRead(yielded: unknown): yielded is Read {
  return typeof yielded === 'function';
}
