/**
 * The memory that the links of gateways use apart from their connections. Its limits follow the memory of
 * all clients.
 */
import { UNSENT_BYTES_MIN } from '../../../flow/memory/limits.ts';
import { LINK_BUFFERS_BYTES_MIN, LINK_UNSENT_BYTES_MAX } from './limits.ts';

export class LinkMemory {
  /** The input credit that streams have beyond their initial credit. */
  lentBytes = 0;
  /** Incomplete incoming frames, and unsent outgoing ones. */
  bufferedBytes = 0;
  /** The states of the connections that are being resumed. */
  stateBytes = 0;
  readonly #clients: { readonly limitBytes: number };

  constructor(clients: { readonly limitBytes: number }) {
    this.#clients = clients;
  }

  /** The limit of `bufferedBytes`, and also that of `stateBytes`. */
  get limitBytes(): number {
    return Math.max(Math.floor(this.#clients.limitBytes / 4), LINK_BUFFERS_BYTES_MIN);
  }

  /** How much output one link may buffer. */
  get unsentBytesMax(): number {
    return this.bufferedBytes > this.limitBytes / 4 ? UNSENT_BYTES_MIN : LINK_UNSENT_BYTES_MAX;
  }

  /**
   * Returns the most that a stream may borrow, including what it has. It is a fraction of what the others
   * have left, so busy streams converge on equal shares.
   */
  shareFor(borrowedBytes: number): number {
    return Math.max(0, Math.floor((this.#clients.limitBytes / 4 - this.lentBytes + borrowedBytes) / 8));
  }
}
