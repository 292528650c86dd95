/** `kv.elements` returns a page of a collection of any type, together with the revision of its key. */
import { chunksOf, countChunks, HEADER_ITERATOR } from '../../../../lib/redis/bloom/chunks.ts';
import { StoredFilter } from '../../bloom/stored-filter.ts';
import { openHash } from '../../collections/hash.ts';
import { ListElements } from '../../collections/list.ts';
import type { NamedElements } from '../../collections/named/named-elements.ts';
import { openSet } from '../../collections/set.ts';
import { SortedSet } from '../../collections/sorted-set.ts';
import { FIRST_ID, idText, parseId } from '../../collections/stream/stream-id.ts';
import { Stream } from '../../collections/stream/stream.ts';
import { type Command } from '../../declaration/command.ts';
import { doubleText } from '../../../../lib/redis/double.ts';
import { type Integer, integerOf } from '../../../../lib/redis/integer.ts';
import { StoredDocument } from '../../json/stored-document.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { COPIED_BYTES, JSON_TEXT_BYTES_MAX } from '../../limits.ts';
import { RefusedCommand } from '../../refused-command.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import type { ValueType } from '../../heap/value-type.ts';
import { command } from '../../declaration/declaration.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { keyAt } from '../../declaration/key-specs.ts';

export const ELEMENT_PAGE_COMMANDS: readonly Command[] = [
  command({
    syntax: 'kv.elements key cursor limit',
    summary: 'Return a page of a collection',
    group: 'internal',
    code: INTERNAL.elements,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: readPage,
  }),
];

/** A page ends once it exceeds this size, because it is converted to JSON in one turn of the event loop. */
const PAGE_BYTES_MAX = 1024 * 1024;
/**
 * A page of this size is allowed under any memory budget. Only long element values may take it above this
 * size, because everything else becomes one JSON string, which escaping can make six times as long.
 */
const REFUSED_BYTES_MIN = 32 * PAGE_BYTES_MAX;
/** The base64 of a larger page would exceed the longest string that a client in JavaScript can parse. */
const REFUSED_BYTES_MAX = 320 * PAGE_BYTES_MAX;
/** Each entry of a page is looked up in each consumer group. This many lookups take about 20 ms. */
const GROUP_LOOKUPS_MAX = 10_000;

/**
 * A row is [value] for a list, [member] for a set, [member, score] for a sorted set, [field, value, expiry
 * time or 0] for a hash, and [id, field, value, ...] for a stream. A JSON document has the one row [text].
 * A Bloom filter has a row [iterator, data] for each chunk of `BF.SCANDUMP`.
 */
export type ElementRow = readonly string[];

/**
 * A group is [name, last delivered id, entries read or '']. A pending entry is [id, group, consumer, delivery
 * time, delivery count].
 */
export type StreamState = readonly [
  lastId: string,
  entriesAdded: string,
  maxDeletedId: string,
  groups: readonly ElementRow[],
  pending: readonly ElementRow[],
];

/** The cursor is that of the next page, and empty on the last one. */
type Extent = readonly [length: number, cursor: string, stream: StreamState | null];

export type ElementsReply = readonly [
  type: ValueType,
  revision: number,
  expiresAtMs: Integer,
  rows: readonly ElementRow[],
  ...Extent,
];

class Page {
  readonly rows: ElementRow[] = [];
  readonly limit: number;
  readonly #bytesMax: number;
  bytes = 0;
  #longBytes = 0;

  constructor(limit: number, keyspace: Keyspace) {
    this.limit = limit;
    const budgetBytes = keyspace.rules.elementPageBudgetBytes(keyspace);
    this.#bytesMax = Math.min(Math.max(REFUSED_BYTES_MIN, budgetBytes), REFUSED_BYTES_MAX);
  }

  get isFull(): boolean {
    return this.rows.length >= this.limit || this.bytes > PAGE_BYTES_MAX;
  }

  add(row: ElementRow): void {
    for (const { length } of row) if (length > JSON_TEXT_BYTES_MAX) this.#longBytes += length;
    this.rows.push(this.counted(row));
  }

  counted(row: ElementRow): ElementRow {
    for (const text of row) this.bytes += text.length + 1;
    if (this.bytes > this.#bytesMax) this.refuse();
    if (this.bytes - this.#longBytes > REFUSED_BYTES_MIN) this.refuse(REFUSED_BYTES_MIN);
    return row;
  }

  refuse(bytesMax = this.#bytesMax): never {
    throw new RefusedCommand(
      new ErrorReply(
        `REPLYTOOLARGE a page holds at most ${GROUP_LOOKUPS_MAX} consumer groups and ${bytesMax} bytes: read this key with a Redis client`,
      ),
    );
  }
}

type Fill = (page: Page, keyspace: Keyspace, key: string, cursor: string) => Extent;

const FILL: Readonly<Record<ValueType, Fill>> = {
  string: () => [0, '', null],
  list(page, keyspace, key, cursor) {
    const list = new ListElements(keyspace, key);
    return fillByPosition(page, list.length, cursor, (position) => [list.get(position)]);
  },
  zset(page, keyspace, key, cursor) {
    const set = new SortedSet(keyspace, key);
    return fillByPosition(page, set.length, cursor, (position) => {
      const { member, score } = set.at(position);
      return [member, doubleText(score)];
    });
  },
  set: (page, keyspace, key, cursor) =>
    fillByScan(page, openSet(keyspace, key), cursor, (member) => [member]),
  hash(page, keyspace, key, cursor) {
    const hash = openHash(keyspace, key);
    return fillByScan(page, hash, cursor, (field, value) => [field, value, String(hash.expiryOf(field))]);
  },
  stream: fillByIds,
  json(page, keyspace, key, cursor) {
    const { text = '' } = new StoredDocument(keyspace, key);
    return fillByPosition(page, 1, cursor, () => [text.slice(0, text.length)]);
  },
  bloom: fillByChunks,
};

/** The cursor is a number or a stream id, and 0 for the first page. Returns nil if the key is absent. */
function readPage(keyspace: Keyspace, [key, cursor, limit]: Arguments<3>): ElementsReply | null {
  const record = keyspace.find(key);
  if (record === undefined) return null;
  const page = new Page(Number(limit), keyspace);
  const extent = FILL[record.type](page, keyspace, key, cursor);
  keyspace.chargeWork(page.rows.length + page.bytes / COPIED_BYTES);
  return [record.type, keyspace.revisionOf(record), integerOf(record.expiresAtMs), page.rows, ...extent];
}

function fillByPosition(
  page: Page,
  length: number,
  cursor: string,
  rowAt: (position: number) => ElementRow,
): Extent {
  let position = Number.parseInt(cursor, 10);
  for (; position < length && !page.isFull; position += 1) page.add(rowAt(position));
  return [length, position < length ? String(position) : '', null];
}

function fillByScan(
  page: Page,
  elements: NamedElements,
  cursor: string,
  rowOf: (name: string, payload: string) => ElementRow,
): Extent {
  let next = Number.parseInt(cursor, 10);
  // Elements are read one at a time, since each may have megabytes. The number of steps is limited too, since
  // expired fields do not fill the page.
  for (let steps = 0; steps < page.limit && !page.isFull; steps += 1) {
    const found = elements.scan(next, 1);
    for (const { name, payload } of found.entries) page.add(rowOf(name, payload));
    next = found.cursor;
    if (next === 0) break;
  }
  return [elements.length, next === 0 ? '' : String(next), null];
}

/**
 * The cursor is an iterator and that of the last chunk. The header on the first page does not describe layers
 * that are added later, so they are left out.
 */
function fillByChunks(page: Page, keyspace: Keyspace, key: string, cursor: string): Extent {
  const { header, bytes } = StoredFilter.open(keyspace, key) as StoredFilter;
  const [first = 0, last = HEADER_ITERATOR + bytes.length] = cursor.split('-').map(Number);
  const length = countChunks(header);
  for (const chunk of chunksOf(header, (from, to) => bytes.slice(from, to), first)) {
    page.add(chunk);
    if (Number(chunk[0]) >= last) break;
    if (page.isFull) return [length, `${chunk[0]}-${last}`, null];
  }
  return [length, '', null];
}

function fillByIds(page: Page, keyspace: Keyspace, key: string, cursor: string): Extent {
  const stream = new Stream(keyspace, key);
  if (stream.groupCount > GROUP_LOOKUPS_MAX) page.refuse();
  const groups = [...stream.groups()];
  const pending: ElementRow[] = [];
  let next = '';
  for (const { id, fields } of stream.from(stream.countBefore(parseId(cursor) ?? FIRST_ID), 1)) {
    if (page.isFull || page.rows.length * groups.length >= GROUP_LOOKUPS_MAX) {
      next = idText(id);
      break;
    }
    page.add([idText(id), ...fields]);
    for (const group of groups) {
      const entry = group.pending(id);
      if (entry === undefined) continue;
      const delivery = [String(entry.deliveredMs), String(entry.deliveries)];
      pending.push(page.counted([idText(id), group.name, group.ownerName(entry), ...delivery]));
    }
  }
  keyspace.chargeWork(page.rows.length * groups.length);
  const positions = groups.map(({ name, position }) =>
    page.counted([name, idText(position.lastId), String(position.entriesRead ?? '')]),
  );
  const { length, lastId, added, highestDeletedId } = stream;
  return [length, next, [idText(lastId), String(added), idText(highestDeletedId), positions, pending]];
}
