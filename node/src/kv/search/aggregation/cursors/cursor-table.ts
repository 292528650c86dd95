/**
 * The cursors of an index during a command. They are the entries of an additional sequence, which the index
 * gets with its first cursor. Snapshots hold them, so they can change only with the cluster version.
 *
 *     deadline   'a' · expiry time 6 · id 4
 *     cursor     'c' · id 4 · a `Cursor` as JSON
 *     chunk      'd' · id 4 · number 4 · the request, or some of the rows
 *
 * Numbers are big-endian, so the first entry has the earliest deadline.
 */
import assert from 'node:assert/strict';
import { CURSOR_SEQUENCE, type IndexStorage, type StoredIndex } from '../../../keyspace/index-storage.ts';
import { SortedEntries } from '../../storage/sorted-entries.ts';
import type { CursorOptions } from '../planning/request-parser.ts';

export type Cursor = CursorOptions & {
  readonly id: number;
  readonly expiresAtMs: number;
  /** The cursor has the chunks [firstChunk, chunksEnd). */
  readonly firstChunk: number;
  readonly chunksEnd: number;
} & Progress;

export type Progress =
  /** The only chunk holds the request, which each page runs on the documents in (after, last]. */
  | { readonly kind: 'position'; readonly after: string; readonly last: string; readonly dialect: number }
  /** The chunks hold the rows, of which those before `offset` in the first chunk have been returned. */
  | { readonly kind: 'rows'; readonly offset: number; readonly total: number }
  /** The chunks hold the rows that have arrived so far, and clients cannot use the cursor yet. */
  | { readonly kind: 'staged' };

const DEADLINE = 'a';
const CURSOR = 'c';
const CHUNK = 'd';
const TIME_BYTES = 6;
const NUMBER_BYTES = 4;

/** Clients keep an id in a signed integer of 32 bits, and 0 means that there is no cursor. */
const ID_MAX = 2 ** 31 - 1;

export class CursorTable {
  readonly #storage: IndexStorage;
  readonly #stored: StoredIndex;
  #entries: SortedEntries | undefined;

  constructor(storage: IndexStorage, stored: StoredIndex) {
    this.#storage = storage;
    this.#stored = stored;
    const root = stored.roots[CURSOR_SEQUENCE];
    this.#entries = root && new SortedEntries(storage.sequence(root));
  }

  /** An expired cursor is not found. */
  find(id: number, nowMs: number): Cursor | undefined {
    const cursor = id >= 1 && id <= ID_MAX ? this.#get(id) : undefined;
    return cursor !== undefined && cursor.expiresAtMs > nowMs ? cursor : undefined;
  }

  countLive(nowMs: number): number {
    const entries = this.#entries;
    if (entries === undefined) return 0;
    return entries.positionAfter(DEADLINE) - entries.positionAfter(DEADLINE + bigEndian(nowMs, TIME_BYTES));
  }

  /** Returns the cursor that expired first. */
  firstExpired(nowMs: number): Cursor | undefined {
    if (this.#entries === undefined || this.#entries.length === 0) return undefined;
    const [deadline = ''] = this.#entries.within({ from: 0, to: 1 });
    const bytes = Buffer.from(deadline, 'latin1');
    return bytes.readUIntBE(1, TIME_BYTES) > nowMs
      ? undefined
      : this.#get(bytes.readUInt32BE(1 + TIME_BYTES));
  }

  /** `random` is in [0, 1). */
  unusedId(random: number): number {
    let id = 1 + Math.floor(random * ID_MAX);
    while (this.#get(id) !== undefined) id = 1 + (id % ID_MAX);
    return id;
  }

  chunk(id: number, number: number): string {
    const head = chunkHead(id, number);
    return (this.#entries?.get(head) ?? assert.fail('CursorsAreComplete: a cursor has its chunks')).slice(
      head.length,
    );
  }

  /** `chunks` are the last ones of the cursor. */
  add(cursor: Cursor, chunks: readonly string[]): void {
    const entries = (this.#entries ??= new SortedEntries(this.#storage.sequence()));
    entries.set(deadlineHead(cursor));
    entries.set(cursorHead(cursor.id), JSON.stringify(cursor));
    const first = cursor.chunksEnd - chunks.length;
    for (const [index, chunk] of chunks.entries()) entries.set(chunkHead(cursor.id, first + index), chunk);
  }

  /** Removes a cursor, or replaces it with its next state, which may have other last `chunks`. */
  remove(cursor: Cursor, next?: Cursor, chunks: readonly string[] = []): void {
    const entries = this.#entries as SortedEntries;
    entries.remove(deadlineHead(cursor));
    for (let number = cursor.firstChunk; number < (next?.firstChunk ?? cursor.chunksEnd); number += 1)
      entries.remove(chunkHead(cursor.id, number));
    if (next === undefined) entries.remove(cursorHead(cursor.id));
    else this.add(next, chunks);
  }

  /** Stores the changes. This is the last call on the table. */
  save(): void {
    const entries = this.#entries;
    if (entries === undefined || entries.changes === 0) return;
    const stored = this.#stored;
    const roots = stored.roots.toSpliced(CURSOR_SEQUENCE, 1, entries.sequence.root);
    const bytes = stored.bytes + entries.grownBytes;
    const cursorBytes = stored.cursorBytes + entries.grownBytes;
    this.#storage.save({ ...stored, roots, bytes, cursorBytes }, entries.changes);
  }

  #get(id: number): Cursor | undefined {
    const head = cursorHead(id);
    const entry = this.#entries?.get(head);
    return entry === undefined ? undefined : (JSON.parse(entry.slice(head.length)) as Cursor);
  }
}

export function hasExpiredCursors(indexes: IndexStorage, nowMs: number): boolean {
  return indexes.all.some(
    (stored) => hasCursors(stored) && new CursorTable(indexes, stored).firstExpired(nowMs) !== undefined,
  );
}

/** Removes one expired cursor from the first index that has any. */
export function removeExpiredCursor(indexes: IndexStorage, nowMs: number): void {
  for (const stored of indexes.all.filter(hasCursors)) {
    const table = new CursorTable(indexes, stored);
    const cursor = table.firstExpired(nowMs);
    if (cursor === undefined) continue;
    table.remove(cursor);
    return table.save();
  }
}

function hasCursors({ roots }: StoredIndex): boolean {
  return roots.length > CURSOR_SEQUENCE && roots[CURSOR_SEQUENCE]?.length !== 0;
}

function deadlineHead({ id, expiresAtMs }: Cursor): string {
  return DEADLINE + bigEndian(expiresAtMs, TIME_BYTES) + bigEndian(id, NUMBER_BYTES);
}

function cursorHead(id: number): string {
  return CURSOR + bigEndian(id, NUMBER_BYTES);
}

function chunkHead(id: number, number: number): string {
  return CHUNK + bigEndian(id, NUMBER_BYTES) + bigEndian(number, NUMBER_BYTES);
}

function bigEndian(number: number, length: number): string {
  const bytes = Buffer.allocUnsafe(length);
  bytes.writeUIntBE(number, 0, length);
  return bytes.latin1Slice();
}
