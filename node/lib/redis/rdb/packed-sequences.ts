/**
 * The sequences that Redis packs into one string. Their items are read one at a time, because a string can
 * hold more of them than fit into memory. The header is verified after the last item.
 */
import { ByteCursor } from './byte-cursor.ts';
import { damaged, unsignedFrom } from './encodings.ts';

export const END_OF_SEQUENCE = 0xff;
/** The count in the header of a sequence that has too many items to count. */
export const UNCOUNTED = 0xffff;
const ZIPMAP_UNCOUNTED = 0xfe;
/** In a ziplist or a zipmap, four bytes of length follow this byte. */
const LONG_LENGTH = 0xfe;

/** The size of an integer in bytes, by its encoding byte. */
const LISTPACK_INTEGERS: Readonly<Record<number, number>> = { 0xf1: 2, 0xf2: 3, 0xf3: 4, 0xf4: 8 };
const ZIPLIST_INTEGERS: Readonly<Record<number, number>> = { 0xfe: 1, 0xc0: 2, 0xf0: 3, 0xd0: 4, 0xe0: 8 };

export function* listpackItems(bytes: Buffer): Generator<string, undefined> {
  const cursor = new ByteCursor(bytes);
  const [size, claimed] = [cursor.bytes(4).readUInt32LE(), cursor.bytes(2).readUInt16LE()];
  let count = 0;
  for (let first = cursor.byte(); first !== END_OF_SEQUENCE; first = cursor.byte(), count += 1) {
    const start = cursor.at - 1;
    const item = listpackItem(first, cursor);
    skipBackLength(cursor, cursor.at - start);
    yield item;
  }
  requireEnd(cursor, size === bytes.length && (claimed === count || claimed === UNCOUNTED));
}

export function* ziplistItems(bytes: Buffer): Generator<string, undefined> {
  const cursor = new ByteCursor(bytes);
  const [size, tail] = [cursor.bytes(4).readUInt32LE(), cursor.bytes(4).readUInt32LE()];
  const claimed = cursor.bytes(2).readUInt16LE();
  let count = 0;
  let last = cursor.at;
  // Each item begins with the length of the one before.
  for (let before = cursor.byte(); before !== END_OF_SEQUENCE; before = cursor.byte(), count += 1) {
    const start = cursor.at - 1;
    if (lengthFrom(before, cursor) !== start - last) throw damaged('an element has a wrong length');
    last = start;
    const first = cursor.byte();
    const integerBytes = ZIPLIST_INTEGERS[first];
    if (integerBytes !== undefined) yield cursor.integer(integerBytes);
    else if (first > 0xf0 && first !== END_OF_SEQUENCE) yield String(first - 0xf1);
    else yield cursor.text(Number(unsignedFrom(first, cursor)));
  }
  requireEnd(cursor, size === bytes.length && tail === last && (claimed === count || claimed === UNCOUNTED));
}

/** The packed hash of Redis before 2.6: a count, then fields and values. Unused bytes may follow a value. */
export function* zipmapItems(bytes: Buffer): Generator<string, undefined> {
  const cursor = new ByteCursor(bytes);
  const claimed = cursor.byte();
  let count = 0;
  for (let first = cursor.byte(); first !== END_OF_SEQUENCE; first = cursor.byte(), count += 1) {
    yield cursor.text(lengthFrom(first, cursor));
    const [length, unused] = [lengthFrom(cursor.byte(), cursor), cursor.byte()];
    yield cursor.text(length);
    cursor.skip(unused);
  }
  requireEnd(cursor, claimed === count || claimed >= ZIPMAP_UNCOUNTED);
}

export function* intsetItems(bytes: Buffer): Generator<string, undefined> {
  const cursor = new ByteCursor(bytes);
  const [width, length] = [Number(cursor.integer(4)), Number(cursor.integer(4))];
  if (![2, 4, 8].includes(width) || bytes.length !== 8 + width * length)
    throw damaged('a set of integers has a wrong length');
  for (let left = length; left > 0; left -= 1) yield cursor.integer(width);
}

function requireEnd(cursor: ByteCursor, matchesHeader: boolean): void {
  if (!matchesHeader || cursor.at !== cursor.buffer.length)
    throw damaged('a packed sequence does not match its header');
}

function lengthFrom(first: number, cursor: ByteCursor): number {
  return first === LONG_LENGTH ? cursor.bytes(4).readUInt32LE() : first;
}

function listpackItem(first: number, cursor: ByteCursor): string {
  if (first < 0x80) return String(first);
  if (first < 0xc0) return cursor.text(first & 0x3f);
  // A signed 13-bit integer.
  if (first < 0xe0) return String((((first << 8) | cursor.byte()) << 19) >> 19);
  if (first < 0xf0) return cursor.text(((first & 0x0f) << 8) | cursor.byte());
  if (first === 0xf0) return cursor.text(cursor.bytes(4).readUInt32LE());
  const integerBytes = LISTPACK_INTEGERS[first];
  if (integerBytes === undefined) throw damaged(`an element begins with byte ${first}`);
  return cursor.integer(integerBytes);
}

/**
 * An item ends with its length, stored as seven bits per byte. Some releases write an extra zero before a
 * length that exactly fills its bytes.
 */
function skipBackLength(cursor: ByteCursor, length: number): void {
  const bytes = Math.ceil((32 - Math.clz32(length)) / 7) + (cursor.buffer[cursor.at] === 0 ? 1 : 0);
  let written = 0;
  for (let left = bytes; left > 0; left -= 1) written = written * 128 + (cursor.byte() & 0x7f);
  if (written !== length) throw damaged('an element has a wrong length');
}
