/**
 * Finds out whether a client has read a reply that may have crossed its timeout. A client that closes without
 * reading resets the connection. If it has ended its input first, only a write to the socket reveals that.
 */
import type { ApplicationSocket } from './gateway-io.ts';
import { LATE_POP_TICKS, PROBE_TICKS, RECEIPT_TICKS } from './limits.ts';

interface UnconfirmedPop {
  readonly from: number;
  readonly followsOutage: boolean;
  readonly awaitsReceipt: boolean;
  /** Whether the request that records its job may have had to wait. */
  isStalled: boolean;
  ticks: number;
}

export class LateReplies {
  /** The position before the replies that the client has provably not read. */
  unreadFrom: number | undefined;
  /** A reply with popped elements that is late or awaits a receipt. It stays unconfirmed, so they can return. */
  #pop: UnconfirmedPop | undefined;
  #probeTicks = 0;

  /** The position beyond which no reply may be confirmed yet. */
  get unconfirmedFrom(): number | undefined {
    return this.#pop?.from;
  }

  get isProbing(): boolean {
    return this.#probeTicks > 0;
  }

  notePop(from: number, followsOutage: boolean, awaitsReceipt: boolean): void {
    const ticks = awaitsReceipt ? RECEIPT_TICKS : LATE_POP_TICKS;
    this.#pop = { from, followsOutage, awaitsReceipt, isStalled: false, ticks };
  }

  /** A client that sends another request has neither timed out nor dropped its job. */
  noteInput(): void {
    this.#pop = undefined;
  }

  /** Some clients, such as Jedis, reset every connection instead of ending it, so that alone proves little. */
  noteReset(): void {
    if (this.isProbing || this.#pop?.followsOutage === true) this.unreadFrom = this.#pop?.from;
  }

  /** A worker drops its job if the request that records it times out. */
  noteEnd(): void {
    if (this.#pop?.isStalled === true) this.unreadFrom = this.#pop.from;
  }

  /** Called at the end of the input, when all requests are answered. */
  beginProbe(): void {
    this.#probeTicks = PROBE_TICKS;
  }

  /** Returns true when the probe has ended without a reset. `isStalled` says that requests are waiting. */
  tick(socket: ApplicationSocket, isStalled: boolean): boolean {
    if (!this.isProbing) {
      const pop = this.#pop;
      if (pop?.awaitsReceipt === true && isStalled) pop.isStalled = true;
      else if (pop !== undefined && (pop.ticks -= 1) === 0) this.#pop = undefined;
      return false;
    }
    this.#probeTicks -= 1;
    if (this.#probeTicks === 1) socket.probe();
    return !this.isProbing;
  }
}
