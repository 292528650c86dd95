/** Numbers, strings and packed sequences in Redis's RDB format. */
import { Cursor } from '../redis/byte-input.ts';
import { EXIT } from '../../src/cli/exit-code.ts';
import { CommandFailure } from '../../src/cli/failure.ts';

/** About Redis's longest string, and JavaScript's. */
export const STRING_BYTES_READ_MAX = 500 * 1024 * 1024;

/** First bytes of lengths and strings. */
const LENGTH_32 = 0x80;
const LENGTH_64 = 0x81;
const INTEGER_8 = 0xc0;
const COMPRESSED = 0xc3;

const END_OF_SEQUENCE = 0xff;
const LISTPACK_HEADER_BYTES = 6;
const ZIPLIST_HEADER_BYTES = 10;

/** Bytes of an integer, by the byte before it. */
const LISTPACK_INTEGERS: Readonly<Record<number, number>> = { 0xf1: 2, 0xf2: 3, 0xf3: 4, 0xf4: 8 };
const ZIPLIST_INTEGERS: Readonly<Record<number, number>> = { 0xfe: 1, 0xc0: 2, 0xf0: 3, 0xd0: 4, 0xe0: 8 };

export function damaged(reason: string): CommandFailure {
  return new CommandFailure(EXIT.no, `the RDB data is damaged: ${reason}`);
}

export function readUnsigned(cursor: Cursor): number | bigint {
  return unsignedFrom(cursor.byte(), cursor);
}

export function readLength(cursor: Cursor): number {
  return Number(readUnsigned(cursor));
}

export function readTimeMs(cursor: Cursor): number {
  return Number(cursor.integer(8));
}

export function readBytes(cursor: Cursor): Buffer {
  const first = cursor.byte();
  if (first >= INTEGER_8 && first < COMPRESSED) return Buffer.from(cursor.integer(1 << (first - INTEGER_8)));
  if (first !== COMPRESSED) return cursor.bytes(stringLength(unsignedFrom(first, cursor)));
  const compressedBytes = stringLength(readUnsigned(cursor));
  const bytes = stringLength(readUnsigned(cursor));
  return decompress(new Cursor(cursor.bytes(compressedBytes)), bytes);
}

export function readString(cursor: Cursor): string {
  return readBytes(cursor).latin1Slice();
}

export function listpackItems(bytes: Buffer): string[] {
  const cursor = new Cursor(bytes);
  cursor.skip(LISTPACK_HEADER_BYTES);
  const items: string[] = [];
  for (let first = cursor.byte(); first !== END_OF_SEQUENCE; first = cursor.byte()) {
    const start = cursor.at - 1;
    items.push(listpackItem(first, cursor));
    cursor.skip(backLengthBytes(cursor.at - start, bytes[cursor.at]));
  }
  return items;
}

export function ziplistItems(bytes: Buffer): string[] {
  const cursor = new Cursor(bytes);
  cursor.skip(ZIPLIST_HEADER_BYTES);
  const items: string[] = [];
  // Each item begins with the length of the one before, in one byte or five.
  for (let before = cursor.byte(); before !== END_OF_SEQUENCE; before = cursor.byte()) {
    if (before === 0xfe) cursor.skip(4);
    const first = cursor.byte();
    const integerBytes = ZIPLIST_INTEGERS[first];
    if (integerBytes !== undefined) items.push(cursor.integer(integerBytes));
    else if (first > 0xf0) items.push(String(first - 0xf1));
    else items.push(cursor.text(Number(unsignedFrom(first, cursor))));
  }
  return items;
}

/** The packed hash of Redis before 2.6: a count, then fields and values. Unused bytes may follow a value. */
export function zipmapItems(bytes: Buffer): string[] {
  const cursor = new Cursor(bytes);
  const lengthFrom = (first: number): number => (first === 0xfe ? cursor.bytes(4).readUInt32LE() : first);
  cursor.skip(1);
  const items: string[] = [];
  for (let first = cursor.byte(); first !== END_OF_SEQUENCE; first = cursor.byte()) {
    items.push(cursor.text(lengthFrom(first)));
    const [length, unused] = [lengthFrom(cursor.byte()), cursor.byte()];
    items.push(cursor.text(length));
    cursor.skip(unused);
  }
  return items;
}

export function intsetItems(bytes: Buffer): string[] {
  const cursor = new Cursor(bytes);
  const [width, length] = [Number(cursor.integer(4)), Number(cursor.integer(4))];
  if (![2, 4, 8].includes(width) || bytes.length !== 8 + width * length)
    throw damaged('a set of integers has a wrong length');
  return Array.from({ length }, () => cursor.integer(width));
}

function unsignedFrom(first: number, cursor: Cursor): number | bigint {
  if (first < 0x40) return first;
  if (first < 0x80) return ((first & 0x3f) << 8) | cursor.byte();
  if (first === LENGTH_32) return cursor.bytes(4).readUInt32BE();
  if (first === LENGTH_64) return cursor.bytes(8).readBigUInt64BE();
  throw damaged(`a length begins with byte ${first}`);
}

function stringLength(length: number | bigint): number {
  if (length > STRING_BYTES_READ_MAX)
    throw new CommandFailure(EXIT.no, `a string of ${length} bytes is too long`);
  return Number(length);
}

function listpackItem(first: number, cursor: Cursor): string {
  if (first < 0x80) return String(first);
  if (first < 0xc0) return cursor.text(first & 0x3f);
  // 13 bits with a sign.
  if (first < 0xe0) return String((((first << 8) | cursor.byte()) << 19) >> 19);
  if (first < 0xf0) return cursor.text(((first & 0x0f) << 8) | cursor.byte());
  if (first === 0xf0) return cursor.text(cursor.bytes(4).readUInt32LE());
  const integerBytes = LISTPACK_INTEGERS[first];
  if (integerBytes === undefined) throw damaged(`an element begins with byte ${first}`);
  return cursor.integer(integerBytes);
}

/**
 * An item ends with its length, seven bits in a byte. Some releases write a zero before a length that fills
 * its bytes.
 */
function backLengthBytes(length: number, first: number | undefined): number {
  return Math.ceil((32 - Math.clz32(length)) / 7) + (first === 0 ? 1 : 0);
}

/** LZF: runs of literal bytes, and references to earlier output. */
function decompress(cursor: Cursor, length: number): Buffer {
  const output = Buffer.allocUnsafe(length);
  let at = 0;
  while (cursor.at < cursor.buffer.length) {
    const control = cursor.byte();
    const isLiteral = control < 32;
    const count = isLiteral ? control + 1 : (control >> 5) + (control >= 0xe0 ? cursor.byte() : 0) + 2;
    const from = isLiteral ? cursor.skip(count) : at - ((control & 0x1f) << 8) - cursor.byte() - 1;
    if (from < 0) throw damaged('a compressed string refers to bytes before its start');
    const source = isLiteral ? cursor.buffer : output;
    for (let index = 0; index < count; index += 1) output[at + index] = source[from + index] as number;
    at += count;
  }
  if (at !== length) throw damaged('a compressed string has a wrong length');
  return output;
}
