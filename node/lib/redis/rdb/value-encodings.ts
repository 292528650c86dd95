/** The encodings of collections in the RDB format of Redis up to 8.8 and Valkey up to 9.1. */
import { doubleText } from '../double.ts';
import type { ByteCursor } from './byte-cursor.ts';
import { type Decoder, read } from './decoder.ts';
import { damaged, decodeBytes, decodeString, readLength, readTimeMs } from './encodings.ts';
import { intsetItems, listpackItems, ziplistItems, zipmapItems } from './packed-sequences.ts';

/**
 * Numbers are decimal. They are not validated, and neither is it checked that names are unique.
 *
 *     list, set    element
 *     zset         member · score
 *     hash         field · value · expiry time in milliseconds, if it has one
 */
export type Element = readonly string[];

type Elements = () => Decoder<Element>;

export type Encoding =
  | { readonly type: 'list' | 'set' | 'zset' | 'hash'; readonly decode: Elements }
  | { readonly type: 'stream'; readonly layout: number };

/** The encoding of a string, which `decodeString` reads. */
export const STRING_ENCODING = 0;

/** A node of a list is one long element, or a listpack. */
const PLAIN_NODE = 1;
const PACKED_NODE = 2;
/** These bytes appear instead of the length of a score. */
const SPECIAL_SCORES: Readonly<Record<number, string>> = { 253: 'nan', 254: 'inf', 255: '-inf' };

/** By the first byte of a value. */
export const ENCODINGS: Readonly<Record<number, Encoding>> = {
  1: { type: 'list', decode: counted(single) },
  2: { type: 'set', decode: counted(single) },
  3: { type: 'zset', decode: counted(scored(readScoreText)) },
  4: { type: 'hash', decode: counted(field) },
  5: { type: 'zset', decode: counted(scored((cursor) => doubleText(cursor.bytes(8).readDoubleLE()))) },
  9: { type: 'hash', decode: packed(zipmapItems, 2) },
  10: { type: 'list', decode: packed(ziplistItems, 1) },
  11: { type: 'set', decode: packed(intsetItems, 1) },
  12: { type: 'zset', decode: packed(ziplistItems, 2) },
  13: { type: 'hash', decode: packed(ziplistItems, 2) },
  14: { type: 'list', decode: counted(packed(ziplistItems, 1)) },
  15: { type: 'stream', layout: 1 },
  16: { type: 'hash', decode: packed(listpackItems, 2) },
  17: { type: 'zset', decode: packed(listpackItems, 2) },
  18: { type: 'list', decode: counted(listNode) },
  19: { type: 'stream', layout: 2 },
  20: { type: 'set', decode: packed(listpackItems, 1) },
  21: { type: 'stream', layout: 3 },
  // Specific to Valkey. No Redis release uses this number.
  22: { type: 'hash', decode: counted(valkeyField) },
  24: { type: 'hash', decode: largeDatedHash },
  25: { type: 'hash', decode: packedDatedHash },
  26: { type: 'stream', layout: 4 },
  27: { type: 'stream', layout: 5 },
};

function counted(part: Elements): Elements {
  return function* () {
    for (let left = yield* read(readLength); left > 0; left -= 1) yield* part();
  };
}

/** Each element consists of `width` items. */
function packed(
  unpack: (bytes: Buffer) => Iterable<string>,
  width: number,
  convert = (items: Element): Element => items,
): Elements {
  return function* () {
    const items: string[] = [];
    for (const item of unpack(yield* decodeBytes()))
      if (items.push(item) === width) yield convert(items.splice(0));
    if (items.length > 0) throw damaged('an element is incomplete');
  };
}

function* single(): Decoder<Element> {
  yield [yield* decodeString()];
}

function* field(): Decoder<Element> {
  yield [yield* decodeString(), yield* decodeString()];
}

function scored(readScore: (cursor: ByteCursor) => string): Elements {
  return function* () {
    yield [yield* decodeString(), yield* read(readScore)];
  };
}

function readScoreText(cursor: ByteCursor): string {
  const length = cursor.byte();
  return SPECIAL_SCORES[length] ?? cursor.text(length);
}

function* listNode(): Decoder<Element> {
  const kind = yield* read(readLength);
  if (kind !== PLAIN_NODE && kind !== PACKED_NODE) throw damaged(`a node of a list has kind ${kind}`);
  yield* kind === PLAIN_NODE ? single() : packed(listpackItems, 1)();
}

function* valkeyField(): Decoder<Element> {
  const pair = [yield* decodeString(), yield* decodeString()];
  const expiry = yield* read((cursor) => cursor.integer(8));
  yield expiry === '-1' ? pair : [...pair, expiry];
}

/** Expiry times are relative to the earliest one, which is stored as 1. */
function* largeDatedHash(): Decoder<Element> {
  const earliestMs = yield* read(readTimeMs);
  yield* counted(function* () {
    const laterMs = yield* read(readLength);
    const pair = [yield* decodeString(), yield* decodeString()];
    yield laterMs === 0 ? pair : [...pair, String(earliestMs + laterMs - 1)];
  })();
}

function* packedDatedHash(): Decoder<Element> {
  // The earliest expiry time.
  yield* read(readTimeMs);
  yield* packed(listpackItems, 3, (items) => (items[2] === '0' ? items.slice(0, 2) : items))();
}
