/**
 * Reads and writes the strings of one database, and charges the bytes that it touches. A short string is the
 * value of its record. A long one is stored in pieces. The choice depends only on the log, because snapshots
 * and work counts show it.
 */
import { limitError } from '../../../../lib/redis/reply.ts';
import { OUT_OF_MEMORY, TOO_LONG_TO_READ_WHOLE } from '../../error-replies.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import type { AtomicUnitLimits, StringPatch, StringStorage } from '../../keyspace/keyspace.ts';
import { COPIED_BYTES, LONG_STRING_BYTES_MAX } from '../../limits.ts';
import { RefusedCommand } from '../../refused-command.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import type { WorkMeter } from '../../metering/work-meter.ts';
import type { ChangeFeed } from '../changes/change-feed.ts';
import { REPORTED_BYTES_MAX } from '../changes/change-listener.ts';
import type { Quota } from '../quota.ts';
import type { RecordWriter } from '../record-writer.ts';
import type { SharedParts } from '../shared-parts.ts';
import type { DatabaseStorage } from '../storage.ts';
import { LongStringRecord } from './long-string-record.ts';
import { buildPieces } from './piece-tree.ts';
import { PIECE_BYTES, storedValueOf, StringPieces } from './string-pieces.ts';

/** A string that is written as a whole stays in its record up to this length, where it is read fastest. */
export const WHOLE_BYTES_MAX = 256 * 1024;

/**
 * A longer string goes into pieces when its expiry time or its name changes, so that it is copied only once.
 */
export const RELABELED_BYTES_MAX = 32 * 1024;

/** A string that is changed in part stays in its record up to this length, because each change copies it. */
export const PATCHED_BYTES_MAX = 8 * 1024;

/** Every replica has the memory for a string of this length, whatever the memory budget is. */
const AFFORDABLE_BYTES_MIN = 8 * 1024 * 1024;

/** A command may exceed the quota, like any other write, if it enlarges a string by no more than this. */
const UNCHECKED_GROWTH_BYTES = 1024 * 1024;

/**
 * The record counts these bytes and the pieces count the rest, so that the data size does not depend on how a
 * string is stored.
 */
const PLACE_BYTES = storedValueOf({ root: { page: 0, height: 0, length: 0 }, length: 0 }).length;

export class StoredStrings implements StringStorage {
  readonly #shared: SharedParts;
  readonly #state: ClusterState;
  readonly #work: WorkMeter;
  readonly #changes: ChangeFeed;
  readonly #storage: DatabaseStorage;
  readonly #writer: RecordWriter;
  readonly #quota: Quota;
  readonly #limits: AtomicUnitLimits;

  constructor(
    shared: SharedParts,
    storage: DatabaseStorage,
    writer: RecordWriter,
    quota: Quota,
    limits: AtomicUnitLimits,
  ) {
    const { state, work, changes } = shared;
    this.#shared = shared;
    this.#state = state;
    this.#work = work;
    this.#changes = changes;
    this.#storage = storage;
    this.#writer = writer;
    this.#quota = quota;
    this.#limits = limits;
  }

  read(record: KeyRecord, start = 0, end = record.valueBytes): string {
    const bytes = end - start;
    if (bytes > LONG_STRING_BYTES_MAX) throw new RefusedCommand(TOO_LONG_TO_READ_WHOLE);
    this.#requireAffordable(bytes);
    this.chargeRead(record instanceof LongStringRecord ? Math.max(bytes, PIECE_BYTES) : bytes);
    return record.part(start, end);
  }

  chargeRead(bytes: number): void {
    if (this.#state.rules.chargesBytes) this.#work.charge(bytes / COPIED_BYTES);
  }

  open(record: KeyRecord): ((start: number, end: number) => string) | undefined {
    if (!(record instanceof LongStringRecord)) return undefined;
    const pieces = this.#storage.records.readPieces(record.place);
    return (start, end) => pieces.read(start, end);
  }

  /** Creates a string, or overwrites a key of any type. */
  put(key: string, value: string, expiresAtMs: number): void {
    if (value.length > this.#state.rules.wholeStringBytesMax)
      return this.putInPieces(key, value, expiresAtMs);
    this.#work.charge(1 + value.length / COPIED_BYTES);
    this.#writer.put(key, 'string', value, expiresAtMs);
  }

  /** Whether a new expiry time or name is a reason to store the record's string with `putInPieces`. */
  isDueForPieces(record: KeyRecord): boolean {
    const isWhole = record.type === 'string' && !(record instanceof LongStringRecord);
    return isWhole && record.valueBytes > this.#state.rules.relabeledStringBytesMax;
  }

  putInPieces(key: string, value: string, expiresAtMs: number): void {
    this.#work.charge(1 + value.length / COPIED_BYTES);
    this.#prepareGrowth(value.length - PLACE_BYTES);
    const { longArgument } = this.#shared;
    const { pages, records, journal } = this.#storage;
    const place = buildPieces(pages, longArgument?.text === value ? longArgument.bytes : value);
    const isReported = value.length <= REPORTED_BYTES_MAX && this.#changes.keepsValues;
    const written = isReported
      ? records.stringVersions.written(place, this.#state.pendingRevision, journal)
      : undefined;
    this.#writer.put(key, 'pieces', storedValueOf(place), expiresAtMs, written);
  }

  putParts(key: string, length: number, parts: Iterable<string>, expiresAtMs: number): void {
    if (length <= this.#state.rules.wholeStringBytesMax)
      return this.put(key, [...parts].join(''), expiresAtMs);
    const replaced = this.#storage.records.get(key);
    this.#requireRoom(replaced?.type === 'string' ? replaced.valueBytes : 0, length);
    const pieces = this.#createPieces(length);
    for (const part of parts) {
      this.#work.charge(part.length / COPIED_BYTES);
      pieces.append(part);
    }
    this.#work.charge(1);
    this.#writer.put(key, 'pieces', storedValueOf(pieces.place), expiresAtMs);
  }

  /** Overwrites `target` with the value and the expiry time of a string in pieces. */
  copy(record: LongStringRecord, target: string): void {
    this.putParts(target, record.valueBytes, this.#partsOf(record), record.expiresAtMs);
  }

  *#partsOf(record: KeyRecord): Generator<string> {
    for (let at = 0; at < record.valueBytes; at += PIECE_BYTES)
      yield this.read(record, at, Math.min(record.valueBytes, at + PIECE_BYTES));
  }

  /** Overwrites a string and keeps its expiry time. */
  setValue(record: KeyRecord, value: string): void {
    if (record instanceof LongStringRecord || value.length > this.#state.rules.wholeStringBytesMax)
      return this.put(record.key, value, record.expiresAtMs);
    this.#work.charge((value.length + record.valueBytes) / COPIED_BYTES);
    this.#writer.overwrite(record, 'string', value, record.expiresAtMs);
  }

  append(record: KeyRecord, tail: string): void {
    const length = record.valueBytes + tail.length;
    if (length > this.#state.rules.patchedStringBytesMax)
      return this.patch(record.key, record, [{ offset: record.valueBytes, text: tail }], length);
    this.#work.charge((length + record.valueBytes) / COPIED_BYTES);
    this.#writer.append(record, tail);
  }

  patch(key: string, record: KeyRecord | undefined, patches: readonly StringPatch[], length: number): void {
    if (length <= this.#state.rules.patchedStringBytesMax) {
      const value = patched(record?.value ?? '', patches, length);
      return record === undefined ? this.put(key, value, 0) : this.setValue(record, value);
    }
    this.#requireRoom(record?.valueBytes ?? 0, length);
    if (record instanceof LongStringRecord) return this.#patchPieces(record, patches, length);
    const pieces = this.#createPieces(length);
    pieces.append(record === undefined ? '' : this.read(record));
    this.#write(pieces, patches, length);
    this.#writer.put(key, 'pieces', storedValueOf(pieces.place), record?.expiresAtMs ?? 0);
  }

  #patchPieces(record: LongStringRecord, patches: readonly StringPatch[], length: number): void {
    const storage = this.#storage;
    const pieces = new StringPieces(storage.sequence(record.place.root), record.valueBytes);
    const reverts = this.#changes.keepsValues ? overwrittenBy(pieces, patches) : undefined;
    storage.journal?.keepPieces(record, patches);
    this.#prepareGrowth(length - record.valueBytes);
    this.#write(pieces, patches, length);
    this.#writer.patch(record, pieces.place, reverts);
  }

  #write(pieces: StringPieces, patches: readonly StringPatch[], length: number): void {
    for (const { offset, text } of patches) {
      this.#pad(pieces, offset);
      this.#work.charge((text.length + 2 * PIECE_BYTES) / COPIED_BYTES);
      pieces.write(offset, text);
    }
    this.#pad(pieces, length);
  }

  #pad(pieces: StringPieces, length: number): void {
    this.#work.charge(Math.max(0, length - pieces.place.length) / COPIED_BYTES);
    pieces.padTo(length);
  }

  /** Returns an empty string, which the caller must fill up to `length` and store. */
  #createPieces(length: number): StringPieces {
    this.#prepareGrowth(length - PLACE_BYTES);
    return new StringPieces(this.#storage.sequence(), 0);
  }

  /**
   * Adds new pieces to the data size. It frees at least as many unused pages first, because the steps between
   * commands could not keep up with clients that overwrite long strings.
   */
  #prepareGrowth(bytes: number): void {
    this.#storage.records.addElementBytes(bytes);
    if (bytes > WHOLE_BYTES_MAX) this.#storage.records.heap.expectTurnover();
    const pages = 2 * Math.floor(bytes / PIECE_BYTES);
    if (pages > 0) this.#storage.freeUnusedPages(pages, this.#changes.forgottenThrough);
  }

  /** A short command can make a long string, so it is checked before any memory is allocated. */
  #requireRoom(previousLength: number, length: number): void {
    if (length <= previousLength) return;
    this.#requireAffordable(length);
    const growth = length - previousLength;
    if (growth > UNCHECKED_GROWTH_BYTES && growth > this.#quota.roomAfterEviction(this.#storage))
      throw new RefusedCommand(OUT_OF_MEMORY);
  }

  #requireAffordable(length: number): void {
    if (length <= AFFORDABLE_BYTES_MIN) return;
    const bytesMax = Math.max(AFFORDABLE_BYTES_MIN, this.#limits.memoryBudgetBytes);
    if (length <= bytesMax) return;
    throw new RefusedCommand(
      limitError(
        `ERR a string of ${length} bytes exceeds the memory budget of ${bytesMax} bytes: use several keys, or give every replica more memory`,
      ),
    );
  }
}

function patched(value: string, patches: readonly StringPatch[], length: number): string {
  const padded = value.padEnd(length, '\0');
  let result = '';
  for (const { offset, text } of patches) result += padded.slice(result.length, offset) + text;
  return result + padded.slice(result.length);
}

/** Returns the bytes that the patches are about to overwrite, as far as a listener can ever read them. */
function overwrittenBy(pieces: StringPieces, patches: readonly StringPatch[]): StringPatch[] {
  const end = Math.min(pieces.place.length, REPORTED_BYTES_MAX);
  return patches
    .filter(({ offset }) => offset < end)
    .map(({ offset, text }) => ({
      offset,
      // A substring would keep its whole piece in memory.
      text: pieces.toBuffer(offset, Math.min(end, offset + text.length)).latin1Slice(),
    }));
}
