/** Decides how much input a gateway may send on one stream. The window grows while it limits the stream. */
import { MalformedFrame } from '../../../../lib/gateway-protocol/frame-body.ts';
import { INITIAL_CREDIT_BYTES, PAYLOAD_BYTES_MAX } from '../../../../lib/gateway-protocol/limits.ts';
import { WINDOW_BYTES_MAX } from './limits.ts';
import type { LinkMemory } from './link-memory.ts';

const GROWTH_FACTOR = 8;

export class InputWindow {
  /** The bytes that may still arrive. */
  credit = INITIAL_CREDIT_BYTES;
  readonly #memory: LinkMemory;
  /** It is never less than the credit plus the input that the stream holds. */
  #size = INITIAL_CREDIT_BYTES;
  #wantedSize = INITIAL_CREDIT_BYTES;
  #hadLargeInput = false;

  constructor(memory: LinkMemory) {
    this.#memory = memory;
  }

  get isLow(): boolean {
    return 2 * this.credit <= this.#size;
  }

  use(bytes: number): void {
    this.release(bytes);
    if (2 * bytes < this.#size && 4 * bytes < PAYLOAD_BYTES_MAX) return;
    this.#hadLargeInput = true;
    this.#wantedSize = Math.min(GROWTH_FACTOR * this.#size, WINDOW_BYTES_MAX);
  }

  release(bytes: number): void {
    if (bytes > this.credit)
      throw new MalformedFrame(`a frame uses ${bytes} bytes of credit, but its stream has ${this.credit}`);
    this.credit -= bytes;
  }

  /** Returns the credit to grant. The stream must hold no input. */
  refill(): number {
    const allowed = INITIAL_CREDIT_BYTES + this.#memory.shareFor(this.#size - INITIAL_CREDIT_BYTES);
    this.#resize(Math.max(this.credit, Math.min(this.#wantedSize, allowed)));
    const granted = this.#size - this.credit;
    this.credit = this.#size;
    return granted;
  }

  /** Called periodically. Returns true if the gateway should release credit that it no longer needs. */
  review(): boolean {
    if (!this.#hadLargeInput) this.#wantedSize = INITIAL_CREDIT_BYTES;
    this.#hadLargeInput = false;
    return this.credit > this.#wantedSize;
  }

  close(): void {
    this.#resize(INITIAL_CREDIT_BYTES);
  }

  #resize(size: number): void {
    this.#memory.lentBytes += size - this.#size;
    this.#size = size;
  }
}
