/**
 * Keeps the most recent changes, so that a watch can start in the past. The history is not part of the
 * replicated state. It begins where this replica began to listen, and drops its oldest changes when it
 * exceeds its limits. All databases share it, as they share the revisions.
 *
 *     … compacted │ first ……………………………………………… end       positions only increase
 *       ┌─ chunk ─┬─ chunk ─┬─ chunk ─┬─ chunk ─┐   each holds the fields of its events
 *
 * The oldest chunk is dropped as a whole. The rest of a revision that began in it is hidden as well, so that
 * the changes of a transaction disappear together.
 */
import assert from 'node:assert/strict';
import type { ValueType } from '../kv/heap/value-type.ts';
import type { ChangeEvent, ChangeKind } from './change-event.ts';
import { EVENT_BYTES, HistoryChunk, longBytes } from './history-chunk.ts';
import type { LongChange } from './long-values.ts';

/** Each chunk holds this fraction of the limits, which bounds how much is dropped at a time. */
const CHUNKS = 64;

export class ChangeHistory {
  readonly #eventsMax: number;
  #bytesMax: number;
  #revisionBytesMax: number;
  /** The chunks, oldest first. None is empty. */
  #chunks: HistoryChunk[] = [];
  #first = 0;
  #end = 0;
  #bytes = 0;
  #compactedThrough = 0;
  /** The newest revision, and the size of its events. */
  #revision = 0;
  #revisionBytes = 0;

  /**
   * The newest revision is kept whole even if it exceeds `bytesMax`, provided that it fits in
   * `revisionBytesMax`.
   */
  constructor(eventsMax: number, bytesMax: number, revisionBytesMax: number) {
    this.#eventsMax = eventsMax;
    this.#bytesMax = bytesMax;
    this.#revisionBytesMax = revisionBytesMax;
  }

  /** Any excess is dropped when the current chunk is full. */
  resize(bytesMax: number, revisionBytesMax: number): void {
    this.#bytesMax = bytesMax;
    this.#revisionBytesMax = revisionBytesMax;
  }

  /** Position of the oldest event that is still here. */
  get first(): number {
    return this.#first;
  }

  /** Position that the next event gets. */
  get end(): number {
    return this.#end;
  }

  get size(): number {
    return this.#end - this.#first;
  }

  /** The size of all events, including their keys and values. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The history is missing or incomplete for this revision and all earlier ones. */
  get compactedThrough(): number {
    return this.#compactedThrough;
  }

  /** Discards the history through `revision`, because its individual changes are not known here. */
  reset(revision: number): void {
    this.#bytes = 0;
    // Positions keep increasing, so that a saved position never refers to a different event.
    this.#first = this.#end;
    this.#chunks = [];
    this.#compactedThrough = revision;
  }

  /**
   * The arguments are those of a `ChangeEvent`, whose values are empty if `long` has them. If a revision is
   * too large, it is discarded together with all earlier ones, and `compactedThrough` advances.
   */
  add(
    kind: ChangeKind,
    key: string,
    value: string,
    previous: string | Uint8Array | undefined,
    revision: number,
    createRevision: number,
    version: number,
    expiresAtMs: number,
    valueType: ValueType = 'string',
    database = 0,
    long?: LongChange,
  ): void {
    const textBytes = key.length + value.length + (previous === undefined ? 0 : previous.length);
    const bytes = textBytes + EVENT_BYTES + (long === undefined ? 0 : longBytes(long));
    if (!this.#mayKeep(revision, bytes)) return;
    const chunk = this.#chunkFor(revision);
    chunk.add(
      kind,
      key,
      value,
      previous,
      revision,
      createRevision,
      version,
      expiresAtMs,
      valueType,
      database,
    );
    if (long !== undefined) chunk.addLong(long);
    this.#bytes += bytes;
    this.#end += 1;
  }

  /** Returns the event at a position from `first` inclusive to `end` exclusive. */
  at(position: number): ChangeEvent {
    return this.#chunkOf(position).at(position);
  }

  /** Returns the values of the event at a position, if it is about a long string. */
  longAt(position: number): LongChange | undefined {
    return this.#chunkOf(position).longAt(position);
  }

  revisionAt(position: number): number {
    return this.#chunkOf(position).revisionAt(position);
  }

  databaseAt(position: number): number {
    return this.#chunkOf(position).databaseAt(position);
  }

  /** Returns only the key of an event, or undefined for a clear. */
  keyAt(position: number): string | undefined {
    return this.#chunkOf(position).keyAt(position);
  }

  /** Position of the first event of that revision or a later one; `end` when there is none. */
  positionOf(revision: number): number {
    let low = this.#first;
    let high = this.#end;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if (this.revisionAt(middle) < revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #chunkOf(position: number): HistoryChunk {
    assert(
      position >= this.#first && position < this.#end,
      'HistoryHolds: only positions between first and end are asked for',
    );
    let low = 0;
    let high = this.#chunks.length - 1;
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if ((this.#chunks[middle] as HistoryChunk).first > position) high = middle - 1;
      else low = middle;
    }
    return this.#chunks[low] as HistoryChunk;
  }

  /** Returns false if this revision is too large. The history is then discarded up to and including it. */
  #mayKeep(revision: number, textBytes: number): boolean {
    if (revision <= this.#compactedThrough) return false;
    if (revision !== this.#revision) {
      this.#revision = revision;
      this.#revisionBytes = 0;
    }
    this.#revisionBytes += textBytes;
    if (this.#revisionBytes <= this.#revisionBytesMax) return true;
    this.reset(revision);
    return false;
  }

  /** Returns the chunk for the next event. */
  #chunkFor(revision: number): HistoryChunk {
    const last = this.#chunks.at(-1);
    return last === undefined || last.isFull ? this.#addChunk(revision) : last;
  }

  #addChunk(revision: number): HistoryChunk {
    const bytesMax = Math.ceil(this.#bytesMax / CHUNKS);
    const free = this.#dropOldest(revision);
    const chunk =
      free?.bytesMax === bytesMax ? free : new HistoryChunk(Math.ceil(this.#eventsMax / CHUNKS), bytesMax);
    chunk.beginAt(this.#end);
    this.#chunks.push(chunk);
    return chunk;
  }

  /**
   * Drops chunks until one more event fits within the limits. Returns a freed chunk for reuse, if there is
   * one.
   */
  #dropOldest(revision: number): HistoryChunk | undefined {
    let free: HistoryChunk | undefined;
    while (this.size + 1 > this.#eventsMax || this.#bytes >= this.#bytesMax) {
      const oldest = this.#chunks[0];
      if (oldest === undefined) break;
      const dropped = oldest.revisionAt(oldest.first + oldest.count - 1);
      // The newest revision is kept whole, because its watchers have not received it yet.
      if (dropped >= revision) break;
      free = this.#chunks.shift();
      this.#bytes -= oldest.bytes;
      this.#compactedThrough = dropped;
      this.#first = this.#chunks[0]?.first ?? this.#end;
      this.#first = this.positionOf(dropped + 1);
    }
    return free;
  }
}
