/** Divides a collection into the chunks of a merge, and estimates the sizes of values. */
import type { Text } from '../../lib/redis/rdb/encoder/pieces.ts';
import type { SourceList, SourceValue } from '../../lib/redis/rdb/encoder/source-value.ts';
import { digitsOf } from '../records/collection-line.ts';

/**
 * A chunk of this size delays other clients by only milliseconds. A run continues another at the end of a chunk,
 * so all releases must divide a collection at the same places.
 */
export const CHUNK_ELEMENTS_MAX = 1_000;
export const CHUNK_BYTES_MAX = 512 * 1024;

/** The memory of an element of a large collection beyond its bytes, as measured with short elements. */
const ELEMENT_OVERHEAD_BYTES = { list: 5, set: 12, hash: 14, zset: 24, stream: 6 } as const;

export interface Chunk {
  /** The number of elements in the chunks that are added before this one. */
  readonly offset: number;
  readonly elements: number;
  /** One word for each element of a list or set, a score and a member, or a field, value and expiry time. */
  readonly words: readonly string[];
}

/** For the left end, the elements are reversed, so that `LPUSH` puts them into their old order. */
export function* chunksOf(value: SourceValue, side: string): Generator<Chunk> {
  let offset = 0;
  for (const elements of value.type === 'list' && side === 'left' ? reversed(value) : groupsOf(value)) {
    yield { offset, elements: elements.length, words: elements.flat() };
    offset += elements.length;
  }
}

/** A string, a document or a filter counts as one element, and so does an empty stream. */
export function elementCountOf(value: SourceValue): number {
  return 'text' in value ? 1 : Math.max(1, value.length);
}

/** Estimates the size of the elements, as the quota counts it. */
export function bytesOfValue(value: SourceValue): number {
  if ('text' in value) return value.text.length;
  let bytes = 0;
  if (value.type === 'stream') for (const entry of value.all()) bytes += entry.bytes;
  else for (const element of elementsOf(value)) for (const { length } of element) bytes += length;
  // A large sorted set stores each member twice.
  return (value.type === 'zset' ? 2 : 1) * bytes + value.length * ELEMENT_OVERHEAD_BYTES[value.type];
}

function* groupsOf(value: SourceValue): Generator<string[][]> {
  let group: string[][] = [];
  let bytes = 0;
  for (const element of elementsOf(value)) {
    for (const { length } of element) bytes += length;
    group.push(element.map((text) => text.slice(0, text.length)));
    if (group.length < CHUNK_ELEMENTS_MAX && bytes < CHUNK_BYTES_MAX) continue;
    yield group;
    group = [];
    bytes = 0;
  }
  if (group.length > 0) yield group;
}

/** A stored list is read only forwards, and may not fit into memory, so each group is read a second time. */
function* reversed(list: SourceList): Generator<string[][]> {
  let start = list.length;
  for (const length of Array.from(groupsOf(list), (group) => group.length).toReversed()) {
    start -= length;
    const texts = Iterator.from(list.from(start)).take(length);
    yield Array.from(texts, (text) => [text.slice(0, text.length)]).toReversed();
  }
}

function* elementsOf(value: SourceValue): Generator<readonly Text[]> {
  if (value.type === 'list' || value.type === 'set') for (const text of value.all()) yield [text];
  else if (value.type === 'zset')
    for (const { score, member } of value.all()) yield [String(score).replace('Infinity', 'inf'), member];
  else if (value.type === 'hash')
    for (const field of value.all())
      if (field !== undefined) yield [field.name, field.payload, digitsOf(field.expiryMs)];
}
