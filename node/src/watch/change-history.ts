/**
 * The last changes, so that a watch can begin in the past. It is not part of the replicated state: it begins where this replica
 * began to listen, and the oldest changes go when it grows over its limits.
 *
 *     … compacted │ first ……………………………………………… end       positions count up for ever
 *       ┌─ chunk ─┬─ chunk ─┬─ chunk ─┬─ chunk ─┐   each: texts and numbers of its events
 *
 * The oldest chunk goes as a whole, and what is left of a revision that began in it is not shown any more: the changes of a
 * transaction go together.
 */
import assert from 'node:assert/strict';
import type { ValueType } from '../kv/heap/value-type.ts';
import type { ChangeEvent, ChangeKind } from './change-event.ts';
import { EVENT_BYTES, HistoryChunk } from './history-chunk.ts';

/** A chunk is full at this share of the limits, so that no more than this goes at a time. */
const CHUNKS = 64;

export class ChangeHistory {
  readonly #eventsMax: number;
  readonly #bytesMax: number;
  readonly #revisionBytesMax: number;
  /** Oldest first; each has events. */
  #chunks: HistoryChunk[] = [];
  #first = 0;
  #end = 0;
  #bytes = 0;
  #compactedThrough = 0;
  /** The newest revision, and what its events take. */
  #revision = 0;
  #revisionBytes = 0;

  /** The newest revision is kept as a whole even where it passes `bytesMax`, but only while it takes no more than `revisionBytesMax`. */
  constructor(eventsMax: number, bytesMax: number, revisionBytesMax: number) {
    this.#eventsMax = eventsMax;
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

  /** Of its events, texts and all. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Of this revision and those before it nothing is known here, or not everything. */
  get compactedThrough(): number {
    return this.#compactedThrough;
  }

  /** Nothing up to that revision is known from now on: the state was not made here, change by change. */
  reset(revision: number): void {
    this.#bytes = 0;
    // Positions go on: one that was kept must not come to mean another event.
    this.#first = this.#end;
    this.#chunks = [];
    this.#compactedThrough = revision;
  }

  /**
   * The arguments are those of a `ChangeEvent`. Of a revision that takes too much nothing is kept, and nothing of those before it:
   * `compactedThrough` tells.
   */
  add(
    kind: ChangeKind,
    key: string,
    value: string,
    previous: string | undefined,
    revision: number,
    createRevision: number,
    version: number,
    expiresAtMs: number,
    valueType: ValueType = 'string',
  ): void {
    const bytes = key.length + value.length + (previous === undefined ? 0 : previous.length) + EVENT_BYTES;
    if (!this.#mayKeep(revision, bytes)) return;
    const chunk = this.#chunkFor(revision);
    chunk.add(kind, key, value, previous, revision, createRevision, version, expiresAtMs, valueType);
    this.#bytes += bytes;
    this.#end += 1;
  }

  /** The event at a position from `first` to `end`, without the latter. */
  at(position: number): ChangeEvent {
    return this.#chunkOf(position).at(position);
  }

  revisionAt(position: number): number {
    return this.#chunkOf(position).revisionAt(position);
  }

  /** Without the rest of the event. Undefined for a clear, which has none. */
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

  /** False when this revision takes too much; then everything up to it is forgotten. */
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

  /** Where the next event goes. */
  #chunkFor(revision: number): HistoryChunk {
    const last = this.#chunks.at(-1);
    if (last !== undefined && !last.isFull) return last;
    const chunk =
      this.#dropOldest(revision) ??
      new HistoryChunk(Math.ceil(this.#eventsMax / CHUNKS), Math.ceil(this.#bytesMax / CHUNKS));
    chunk.beginAt(this.#end);
    this.#chunks.push(chunk);
    return chunk;
  }

  /** Drops what is over the limits once another event is there. Returns a chunk that is free now, if any. */
  #dropOldest(revision: number): HistoryChunk | undefined {
    let free: HistoryChunk | undefined;
    while (this.size + 1 > this.#eventsMax || this.#bytes >= this.#bytesMax) {
      const oldest = this.#chunks[0];
      if (oldest === undefined) break;
      const dropped = oldest.revisionAt(oldest.first + oldest.count - 1);
      // The newest revision stays whole: its watchers have yet to get it.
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
