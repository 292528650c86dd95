/** The output of a connection, which waits first for its checkpoint and then for the application. */
import assert from 'node:assert/strict';
import { ChunkQueue } from './chunk-queue.ts';
import type { ApplicationSocket } from './gateway-io.ts';

export class HeldOutput {
  /** True while the reply is only one shard's part, which must not be passed through. */
  isWithheld = false;
  readonly #socket: ApplicationSocket;
  readonly #incomplete = new ChunkQueue();
  readonly #deliverable = new ChunkQueue();
  /** Pushes from other shards, which wait for the end of a reply that is being passed through. */
  readonly #inserted = new ChunkQueue();
  /** The size of the write that filled the socket, or 0 while the socket takes more. */
  #socketBytes = 0;
  #isAheadOfCheckpoint = false;
  #isClosed = false;

  constructor(socket: ApplicationSocket) {
    this.#socket = socket;
  }

  /** True if the application gets output that another replica would send again. */
  get isAheadOfCheckpoint(): boolean {
    return this.#isAheadOfCheckpoint;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** The memory of the output after the last checkpoint. */
  get incompleteBytes(): number {
    return this.#incomplete.memoryBytes;
  }

  /** The memory of the output that the application has yet to read. */
  get unreadBytes(): number {
    return this.#deliverable.memoryBytes + this.#socketBytes;
  }

  get memoryBytes(): number {
    return this.incompleteBytes + this.unreadBytes + this.#inserted.memoryBytes;
  }

  get isBacklogged(): boolean {
    return this.unreadBytes + this.#inserted.bytes > 0;
  }

  /** Delivers complete pushes between two replies. */
  insert(bytes: string): void {
    if (this.#isClosed) return;
    (this.#isAheadOfCheckpoint ? this.#inserted : this.#deliverable).push(bytes);
    this.#deliver();
  }

  takeIncomplete(): string {
    const bytes = [...this.#incomplete].join('');
    this.#incomplete.clear();
    return bytes;
  }

  /** Adds output that no checkpoint covers yet. */
  add(bytes: string): void {
    this.#incomplete.push(bytes);
    if (this.#isAheadOfCheckpoint) this.#release();
  }

  /** Adds the last bytes before a checkpoint, and delivers everything. */
  complete(bytes: string): void {
    this.#isAheadOfCheckpoint = false;
    this.#incomplete.push(bytes);
    this.#inserted.moveTo(this.#incomplete);
    this.#release();
  }

  /** Delivers output as it arrives, until the next checkpoint. */
  passThrough(): void {
    if (this.isWithheld) return;
    this.#isAheadOfCheckpoint = true;
    this.#release();
  }

  /** Returns to the last checkpoint, from which the next replica continues. */
  rewind(): void {
    assert(
      !this.#isAheadOfCheckpoint,
      'OutputOnce: a connection resumes only where its delivered output ends',
    );
    this.discardIncomplete();
  }

  discardIncomplete(): void {
    this.#incomplete.clear();
  }

  clear(): void {
    this.#incomplete.clear();
    this.#inserted.clear();
    this.#deliverable.clear();
    this.#socketBytes = 0;
  }

  /** Discards all present and future output, because the socket has closed. */
  close(): void {
    this.#isClosed = true;
    this.clear();
  }

  writable(): void {
    this.#socketBytes = 0;
    this.#deliver();
  }

  #release(): void {
    if (this.#isClosed) return this.clear();
    this.#incomplete.moveTo(this.#deliverable);
    this.#deliver();
  }

  #deliver(): void {
    while (this.#socketBytes === 0 && this.#deliverable.bytes > 0) {
      const bytes = this.#deliverable.take();
      if (!this.#socket.write(bytes)) this.#socketBytes = bytes.length;
    }
  }
}
