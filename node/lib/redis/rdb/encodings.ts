/** Numbers and strings in Redis's RDB format. */
import { ByteCursor, MalformedData } from './byte-cursor.ts';
import { Allocation, type Decoder, read } from './decoder.ts';

/** Roughly the maximum string length of both Redis and JavaScript. */
const STRING_BYTES_READ_MAX = 500 * 1024 * 1024;
/** Three bytes of LZF stand for at most 264. */
const EXPANSION_MAX = 88;

/** First bytes of lengths and strings. */
export const LENGTH_32 = 0x80;
export const LENGTH_64 = 0x81;
const INTEGER_8 = 0xc0;
const COMPRESSED = 0xc3;

export interface StoredString {
  readonly bytes: Buffer;
  /** The length after decompression, if the bytes are compressed. */
  readonly length?: number;
}

export function damaged(reason: string): MalformedData {
  return new MalformedData(`the RDB data is damaged: ${reason}`);
}

export function readByte(cursor: ByteCursor): number {
  return cursor.byte();
}

export function readUnsigned(cursor: ByteCursor): number | bigint {
  return unsignedFrom(cursor.byte(), cursor);
}

export function readLength(cursor: ByteCursor): number {
  return Number(readUnsigned(cursor));
}

export function readTimeMs(cursor: ByteCursor): number {
  return Number(cursor.integer(8));
}

/** Reads a string without decompressing it. */
export function readStoredString(cursor: ByteCursor): StoredString {
  const first = cursor.byte();
  if (first >= INTEGER_8 && first < COMPRESSED)
    return { bytes: Buffer.from(cursor.integer(1 << (first - INTEGER_8))) };
  if (first !== COMPRESSED) return { bytes: cursor.bytes(stringLength(unsignedFrom(first, cursor))) };
  const compressedBytes = stringLength(readUnsigned(cursor));
  const length = stringLength(readUnsigned(cursor));
  if (length > EXPANSION_MAX * compressedBytes) throw damaged('a compressed string has a wrong length');
  return { bytes: cursor.bytes(compressedBytes), length };
}

/** Decompresses without announcing the memory, so it is not for values. */
export function readString(cursor: ByteCursor): string {
  return textOfStored(readStoredString(cursor));
}

export function textOfStored({ bytes, length }: StoredString): string {
  return (length === undefined ? bytes : decompress(new ByteCursor(bytes), length)).latin1Slice();
}

export function* decodeBytes(): Decoder<never, Buffer> {
  const { bytes, length } = yield* read(readStoredString);
  if (length === undefined) return bytes;
  yield new Allocation(0, length);
  return decompress(new ByteCursor(bytes), length);
}

export function* decodeString(): Decoder<never, string> {
  return (yield* decodeBytes()).latin1Slice();
}

export function unsignedFrom(first: number, cursor: ByteCursor): number | bigint {
  if (first < 0x40) return first;
  if (first < 0x80) return ((first & 0x3f) << 8) | cursor.byte();
  if (first === LENGTH_32) return cursor.bytes(4).readUInt32BE();
  if (first === LENGTH_64) return cursor.bytes(8).readBigUInt64BE();
  throw damaged(`a length begins with byte ${first}`);
}

function stringLength(length: number | bigint): number {
  if (length > STRING_BYTES_READ_MAX) throw new MalformedData(`a string of ${length} bytes is too long`);
  return Number(length);
}

/** LZF: runs of literal bytes, and references to earlier output. */
function decompress(cursor: ByteCursor, length: number): Buffer {
  const output = Buffer.allocUnsafe(length);
  let at = 0;
  while (cursor.at < cursor.buffer.length) {
    const control = cursor.byte();
    const isLiteral = control < 32;
    const count = isLiteral ? control + 1 : (control >> 5) + (control >= 0xe0 ? cursor.byte() : 0) + 2;
    const from = isLiteral ? cursor.skip(count) : at - ((control & 0x1f) << 8) - cursor.byte() - 1;
    if (from < 0) throw damaged('a compressed string refers to bytes before its start');
    if (at + count > length) throw damaged('a compressed string has a wrong length');
    const source = isLiteral ? cursor.buffer : output;
    for (let index = 0; index < count; index += 1) output[at + index] = source[from + index] as number;
    at += count;
  }
  if (at !== length) throw damaged('a compressed string has a wrong length');
  return output;
}
