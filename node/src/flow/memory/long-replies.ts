/**
 * Remembers which keys and scripts have recently had long replies. A new connection has no replies of its own
 * from which the size of the next one could be predicted.
 */
import { KNOWN_LONG_REPLIES_MAX } from './limits.ts';

/** Keys and scripts of equal length that agree in this many bytes share a prediction. */
const PREFIX_BYTES = 128;

export class LongReplies {
  /** The oldest comes first. */
  readonly #bytes = new Map<string, number>();

  /** Returns 0 if the reply is expected to be short. */
  expectedBytes(name: string, args: readonly string[]): number {
    return this.#bytes.size === 0 ? 0 : (this.#bytes.get(keyOf(name, args)) ?? 0);
  }

  /** `bytes` is 0 for a short reply. */
  learn(name: string, args: readonly string[], bytes: number): void {
    const key = keyOf(name, args);
    this.#bytes.delete(key);
    if (bytes > 0) this.#bytes.set(key, bytes);
    if (this.#bytes.size > KNOWN_LONG_REPLIES_MAX) this.#bytes.delete(this.#bytes.keys().next().value ?? '');
  }
}

function keyOf(name: string, [first = '']: readonly string[]): string {
  return `${name} ${first.length} ${first.slice(0, PREFIX_BYTES)}`;
}
