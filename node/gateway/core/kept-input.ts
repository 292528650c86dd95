/**
 * The input of a connection that may have to be sent again. Offsets count from the connection's start.
 *
 *     start ──── sent ────► next byte to send ──── sendable ────► released ──── held back ────► end
 */
import assert from 'node:assert/strict';
import { ChunkQueue } from './chunk-queue.ts';

export class KeptInput {
  /** True if what is held back cannot be routed without more input. */
  isIncomplete = false;
  readonly #sent = new ChunkQueue();
  readonly #unsent = new ChunkQueue();
  #end: number;
  /** It is undefined unless the connection is routed among shards. */
  #released: number | undefined;
  #sentEnd: number;
  #skippedBytes = 0;

  constructor(start = 0) {
    this.#end = this.#sentEnd = start;
  }

  /** The offset of the oldest byte that is kept. */
  get start(): number {
    return this.#end - this.#unsent.bytes - this.#sent.bytes;
  }

  get end(): number {
    return this.#end;
  }

  /** The input from this offset on is held back, because it may need another shard. */
  get released(): number {
    return this.#released ?? this.#end;
  }

  /** No request that ends after this offset can have run. It lies beyond `end` if sent input was dropped. */
  get sentEnd(): number {
    return this.#sentEnd;
  }

  /** How far renumbering has moved the offsets. */
  get skippedBytes(): number {
    return this.#skippedBytes;
  }

  get unsentBytes(): number {
    return this.#unsent.bytes;
  }

  get sendableBytes(): number {
    return this.#unsent.bytes - (this.#end - this.released);
  }

  /** The unsent bytes that will be sent even if the application is not read. */
  get backlogBytes(): number {
    return this.isIncomplete ? this.sendableBytes : this.#unsent.bytes;
  }

  get memoryBytes(): number {
    return this.#sent.memoryBytes + this.#unsent.memoryBytes;
  }

  add(bytes: string): void {
    this.#unsent.push(bytes);
    this.#end += bytes.length;
  }

  /** Returns the next bytes to send, and keeps them. */
  next(bytesMax: number): string {
    const bytes = this.#unsent.take(Math.min(bytesMax, this.sendableBytes));
    this.#sent.push(bytes);
    this.#sentEnd = Math.max(this.#sentEnd, this.#end - this.#unsent.bytes);
    return bytes;
  }

  /** Yields the input from `offset` on, which must be kept. */
  *from(offset: number): Generator<string> {
    let skipped = offset - this.start;
    for (const bytes of [...this.#sent, ...this.#unsent]) {
      if (skipped < bytes.length) yield bytes.slice(Math.max(0, skipped));
      skipped -= bytes.length;
    }
  }

  /** Returns the kept input from `start` up to `end`. */
  between(start: number, end: number): string {
    const chunks: string[] = [];
    let missing = end - start;
    for (const bytes of this.from(start)) {
      chunks.push(bytes.slice(0, missing));
      if ((missing -= bytes.length) <= 0) break;
    }
    return chunks.join('');
  }

  /** Lets the input before `offset` be sent, and holds back the rest and all that arrives later. */
  holdFrom(offset: number): void {
    assert(
      this.#end - this.#unsent.bytes <= offset && offset <= this.#end,
      'InputIsKept: only input that has arrived is released, and only unsent input is held back',
    );
    this.#released = offset;
  }

  /** Holds back the input from `offset` on, and records that none of it has run or will run at any shard. */
  disownFrom(offset: number): void {
    this.holdFrom(offset);
    this.#sentEnd = offset;
  }

  /** Records that no request after `offset` has run. Nothing may be sent afterwards. */
  noteUnexecuted(offset: number): void {
    this.#sentEnd = offset;
  }

  /** Forgets the bytes before `offset`, which lanes have taken over. None of them may have been sent. */
  handOver(offset: number): void {
    assert(this.#sent.bytes === 0, 'InputIsKept: only unsent input is handed over');
    this.#unsent.keepLast(this.#end - offset);
    this.disownFrom(offset);
  }

  /** Renumbers the input, so that it begins at `start`. None of it may have been sent. */
  renumber(start: number): void {
    this.#skippedBytes += start - this.start;
    this.#end += start - this.start;
    this.disownFrom(start);
  }

  /** Forgets the bytes before `offset` that have been sent. */
  forget(offset: number): void {
    this.#sent.keepLast(Math.max(0, this.#end - this.#unsent.bytes - offset));
  }

  /** Makes `next` continue at `offset`. */
  rewind(offset: number): void {
    assert(
      this.start <= offset && offset <= this.released,
      'InputIsKept: a connection resumes only with all input after its checkpoint',
    );
    this.#unsent.moveTo(this.#sent);
    this.#sent.moveTo(this.#unsent);
    this.#unsent.keepLast(this.#end - offset);
  }

  /** Drops the input from `offset` on, which the current stream must not have received. */
  truncate(offset: number): void {
    const remaining = new ChunkQueue();
    const bytes = offset - (this.#end - this.#unsent.bytes);
    assert(bytes >= 0, 'InputIsKept: only unsent input is withdrawn');
    while (remaining.bytes < bytes) remaining.push(this.#unsent.take(bytes - remaining.bytes));
    this.#unsent.clear();
    remaining.moveTo(this.#unsent);
    this.#end = offset;
    if (this.#released !== undefined) this.holdFrom(Math.min(this.#released, offset));
  }

  clear(): void {
    this.#sent.clear();
    this.#unsent.clear();
    this.#released = undefined;
  }
}
