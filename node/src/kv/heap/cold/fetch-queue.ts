/**
 * Reads blocks in the background. A *fetch* is only a hint: if it fails, or its block leaves the cache again,
 * the synchronous read follows, and reports any damage.
 */
import type { Run } from './run.ts';

/** Node.js has four threads for files, and the log must not wait for one. */
export const FETCHES_IN_FLIGHT_MAX = 2;

/** Counts the fetches that somebody waits for. */
export class Arrival {
  /** Called when the last one has ended, which is never during a command. */
  onDone: (() => void) | undefined;
  pending = 0;
  /** The size of all blocks that it has asked for. */
  bytes = 0;
}

/** The blocks from `first` up to, but not including, `end`. */
export interface Span {
  readonly run: Run;
  readonly first: number;
  readonly end: number;
}

interface Fetch extends Span {
  readonly arrivals: Set<Arrival>;
}

export interface FetchOwner {
  /** Whether the span still has to be read when its turn comes. */
  needs(span: Span): boolean;
  /** `bytes` are undefined if the read has failed. */
  arrived(span: Span, bytes: Uint8Array | undefined): void;
}

export class FetchQueue {
  readonly #owner: FetchOwner;
  readonly #bufferBytes: number;
  readonly #buffers: Uint8Array[] = [];
  /** The fetches that have not begun. Reading ahead comes first, because its misses hold up all clients. */
  readonly #queuedAhead = new Set<Fetch>();
  readonly #queuedOnDemand = new Set<Fetch>();
  /** These two include the fetches in flight. */
  readonly #ahead = new Set<Fetch>();
  readonly #byBlock = new Map<Run, Map<number, Fetch>>();
  #inFlight = 0;

  /** No span may exceed `bufferBytes`. */
  constructor(owner: FetchOwner, bufferBytes: number) {
    this.#owner = owner;
    this.#bufferBytes = bufferBytes;
  }

  /** The number of fetches that read ahead. */
  get aheadCount(): number {
    return this.#ahead.size;
  }

  has(run: Run, block: number): boolean {
    return this.#byBlock.get(run)?.has(block) === true;
  }

  /** None of the blocks may be in the queue. */
  add(span: Span, kind: 'ahead' | 'on demand'): void {
    const fetch: Fetch = { ...span, arrivals: new Set() };
    const blocks = this.#byBlock.get(span.run) ?? new Map<number, Fetch>();
    this.#byBlock.set(span.run, blocks);
    for (let block = span.first; block < span.end; block += 1) blocks.set(block, fetch);
    if (kind === 'ahead') this.#ahead.add(fetch);
    if (this.#inFlight < FETCHES_IN_FLIGHT_MAX) this.#begin(fetch);
    else (kind === 'ahead' ? this.#queuedAhead : this.#queuedOnDemand).add(fetch);
  }

  /** Makes `arrival` wait for the block, if that is in the queue. */
  awaitBlock(run: Run, block: number, arrival: Arrival): void {
    const fetch = this.#byBlock.get(run)?.get(block);
    if (fetch !== undefined) join(fetch, arrival);
  }

  /** Makes `arrival` wait for everything that is being read ahead now. */
  awaitAhead(arrival: Arrival): void {
    for (const fetch of this.#ahead) join(fetch, arrival);
  }

  #begin(fetch: Fetch): void {
    const { run, first, end } = fetch;
    const buffer = this.#buffers.pop() ?? new Uint8Array(this.#bufferBytes);
    const target = buffer.subarray(0, run.startOf(end) - run.startOf(first));
    this.#inFlight += 1;
    run.file.readLater(run.startOf(first), target, (isRead) => {
      this.#owner.arrived(fetch, isRead ? target : undefined);
      this.#buffers.push(buffer);
      this.#inFlight -= 1;
      const ended = [fetch, ...this.#beginNext()];
      for (const arrival of ended.flatMap((each) => this.#end(each))) arrival.onDone?.();
    });
  }

  /** Returns the fetches that it has passed over, because their blocks have been read meanwhile. */
  #beginNext(): Fetch[] {
    const needless: Fetch[] = [];
    for (const queue of [this.#queuedAhead, this.#queuedOnDemand]) {
      for (const fetch of queue) {
        if (this.#inFlight === FETCHES_IN_FLIGHT_MAX) return needless;
        queue.delete(fetch);
        if (this.#owner.needs(fetch)) this.#begin(fetch);
        else needless.push(fetch);
      }
    }
    return needless;
  }

  /** Returns the arrivals that are complete now. */
  #end(fetch: Fetch): Arrival[] {
    const blocks = this.#byBlock.get(fetch.run) as Map<number, Fetch>;
    for (let block = fetch.first; block < fetch.end; block += 1) blocks.delete(block);
    if (blocks.size === 0) this.#byBlock.delete(fetch.run);
    this.#ahead.delete(fetch);
    for (const arrival of fetch.arrivals) arrival.pending -= 1;
    return [...fetch.arrivals].filter(({ pending }) => pending === 0);
  }
}

function join({ arrivals }: Fetch, arrival: Arrival): void {
  if (!arrivals.has(arrival)) arrival.pending += 1;
  arrivals.add(arrival);
}
