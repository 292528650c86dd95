/**
 * An encoder of RDB data is a generator of short strings with one byte per character, so that no value has to
 * exist as a whole. An empty piece stands for work that has produced no output, and lets the caller pause.
 */
import type { Integer } from '../../integer.ts';
import { LENGTH_32, LENGTH_64 } from '../encodings.ts';

export type Pieces<Result = void> = Generator<string, Result, undefined>;

/** A string, or an object that reads the range [from, to) of a long one. */
export interface Text {
  readonly length: number;
  slice(from: number, to: number): string;
}

/** A string of this size fits into the young generation of the JavaScript heap. */
const PIECE_BYTES = 32 * 1024;
/** Encoding this many short pieces takes about a millisecond. */
const CHUNK_PIECES = 2048;

const SCRATCH = Buffer.alloc(8);

/** Encodes an unsigned 64-bit integer. A negative one is written in two's complement. */
export function encodeLength(length: Integer): string {
  if (length < 0 || length > 0xffff_ffff) {
    SCRATCH.writeBigUInt64BE(BigInt.asUintN(64, BigInt(length)));
    return String.fromCharCode(LENGTH_64) + SCRATCH.latin1Slice();
  }
  const short = Number(length);
  if (short < 0x40) return String.fromCharCode(short);
  if (short < 0x4000) return String.fromCharCode(0x40 | (short >> 8), short & 0xff);
  SCRATCH.writeUInt32BE(short);
  return String.fromCharCode(LENGTH_32) + SCRATCH.latin1Slice(0, 4);
}

/** Encodes the lowest bytes of a signed 64-bit integer. */
export function littleEndian(integer: Integer, bytes: number): string {
  SCRATCH.writeBigInt64LE(BigInt(integer));
  return SCRATCH.latin1Slice(0, bytes);
}

/** Strings are never compressed, so the output does not depend on a compressor. */
export function encodeString(text: Text): Pieces {
  return framed(encodeLength(text.length), text, '');
}

export function* framed(head: string, text: Text, tail: string): Pieces {
  const { length } = text;
  if (length <= PIECE_BYTES) return yield head + text.slice(0, length) + tail;
  yield head;
  for (let at = 0; at < length; at += PIECE_BYTES) yield text.slice(at, Math.min(length, at + PIECE_BYTES));
  yield tail;
}

/**
 * Joins pieces into chunks, each of which takes a bounded amount of work and memory. A chunk may be empty.
 */
export function* inChunks<Result>(pieces: Pieces<Result>): Pieces<Result> {
  let chunk: string[] = [];
  let bytes = 0;
  let step = pieces.next();
  for (; step.done !== true; step = pieces.next()) {
    bytes += step.value.length;
    if (chunk.push(step.value) < CHUNK_PIECES && bytes < 2 * PIECE_BYTES) continue;
    yield chunk.join('');
    chunk = [];
    bytes = 0;
  }
  yield chunk.join('');
  return step.value;
}
