/** `kv.elements`: a page of a collection of any type, with the revision at which it was read. */
import { openHash } from '../collections/hash.ts';
import { ListElements } from '../collections/list.ts';
import type { NamedElements } from '../collections/named-elements.ts';
import { openSet } from '../collections/set.ts';
import { SortedSet } from '../collections/sorted-set.ts';
import { FIRST_ID, idText, parseId } from '../collections/stream-id.ts';
import { Stream } from '../collections/stream.ts';
import { type Command, command } from '../command.ts';
import { doubleText } from '../double.ts';
import { type Integer, integerOf } from '../integer.ts';
import { INTERNAL } from '../internal-codes.ts';
import { COPIED_BYTES } from '../limits.ts';
import type { Store } from '../store.ts';
import type { ValueType } from '../value-type.ts';

export const ELEMENT_PAGE_COMMANDS: readonly Command[] = [
  command(INTERNAL.elements, 'kv.elements', 4, 'readonly', '1 1 1', readPage),
];

/** A page ends when its elements pass this: it becomes JSON in one turn of the event loop. */
const PAGE_BYTES_MAX = 1024 * 1024;

/** List: value. Set: member. Sorted set: member, score. Hash: field, value, deadline or 0. Stream: id, then fields and values in turn. */
export type ElementRow = readonly string[];

export type StreamState = readonly [lastId: string, entriesAdded: string, maxDeletedId: string];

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
  bytes = 0;

  constructor(limit: number) {
    this.limit = limit;
  }

  get isFull(): boolean {
    return this.rows.length >= this.limit || this.bytes > PAGE_BYTES_MAX;
  }

  add(row: ElementRow): void {
    this.rows.push(row);
    for (const text of row) this.bytes += text.length + 1;
  }
}

type Fill = (page: Page, store: Store, key: string, cursor: string) => Extent;

const FILL: Readonly<Record<ValueType, Fill>> = {
  string: () => [0, '', null],
  list(page, store, key, cursor) {
    const list = new ListElements(store, key);
    return fillByPosition(page, list.length, cursor, (position) => [list.get(position)]);
  },
  zset(page, store, key, cursor) {
    const set = new SortedSet(store, key);
    return fillByPosition(page, set.length, cursor, (position) => {
      const { member, score } = set.at(position);
      return [member, doubleText(score)];
    });
  },
  set: (page, store, key, cursor) => fillByScan(page, openSet(store, key), cursor, (member) => [member]),
  hash(page, store, key, cursor) {
    const hash = openHash(store, key);
    return fillByScan(page, hash, cursor, (field, value) => [field, value, String(hash.deadlineOf(field))]);
  },
  stream: fillByIds,
};

/** key, cursor (digits, or an id of a stream; 0 for the first page), limit → the page, nil when the key is absent. */
function readPage(store: Store, args: readonly string[]): ElementsReply | null {
  const [key, cursor, limit] = args as [string, string, string];
  const record = store.find(key);
  if (record === undefined) return null;
  const page = new Page(Number(limit));
  const extent = FILL[record.type](page, store, key, cursor);
  store.spend(page.rows.length + page.bytes / COPIED_BYTES);
  return [record.type, record.modifyRevision, integerOf(record.expiresAtMs), page.rows, ...extent];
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
  // One at a time, since each may have megabytes. Steps are counted, since expired fields fill no page.
  for (let steps = 0; steps < page.limit && !page.isFull; steps += 1) {
    const found = elements.scan(next, 1);
    for (const { name, payload } of found.entries) page.add(rowOf(name, payload));
    next = found.cursor;
    if (next === 0) break;
  }
  return [elements.length, next === 0 ? '' : String(next), null];
}

function fillByIds(page: Page, store: Store, key: string, cursor: string): Extent {
  const stream = new Stream(store, key);
  let next = '';
  for (const { id, fields } of stream.from(stream.countBefore(parseId(cursor) ?? FIRST_ID), 1)) {
    if (page.isFull) {
      next = idText(id);
      break;
    }
    page.add([idText(id), ...fields]);
  }
  return [
    stream.length,
    next,
    [idText(stream.lastId), String(stream.added), idText(stream.highestDeletedId)],
  ];
}
