/**
 * Requests that are encoded once and then sent over and over. The load generator shares the processors with
 * the servers, so it must do almost nothing for a request.
 */
import { encodeCommands } from '../../node/lib/redis/encode-commands.ts';

export class RequestRing {
  readonly length: number;
  readonly #bytes: Buffer;
  /** Where each request starts, and where the last one ends. */
  readonly #offsets: number[] = [0];

  constructor(length: number, commandAt: (index: number) => readonly string[]) {
    this.length = length;
    const requests = Array.from({ length }, (_, index) =>
      Buffer.from(encodeCommands([commandAt(index)]), 'latin1'),
    );
    this.#bytes = Buffer.concat(requests);
    let offset = 0;
    for (const request of requests) {
      offset += request.length;
      this.#offsets.push(offset);
    }
  }

  /** Returns `count` requests from position `first` on, without copying them. Positions wrap around. */
  slices(first: number, count: number): Buffer[] {
    const slices: Buffer[] = [];
    for (let start = first % this.length, left = count; left > 0; start = 0) {
      const end = Math.min(this.length, start + left);
      slices.push(this.#bytes.subarray(this.#offsets[start], this.#offsets[end]));
      left -= end - start;
    }
    return slices;
  }
}
