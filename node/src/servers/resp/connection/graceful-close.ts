/**
 * Chooses the moment at which a connection ends when its replica shuts down. Programs survive a closed
 * connection best if they find it closed before they send a request, so the connection is served as usual
 * until one of these moments:
 *
 * 1. The client is blocked, or has been idle for `QUIET_MS`. That time begins when no replica delivers a
 *    further job that the client would record on this connection: see `JobDeliveries`.
 * 2. The client sends a blocking pop, which is not executed. A worker holds no job at that moment, whereas RQ
 *    abandons a job if the connection closes during the requests that follow the pop.
 * 3. After `AWAIT_QUIET_MS`, the client has sent a complete pipeline or transaction.
 * 4. `CLOSING_SERVICE_MS_MAX` has passed.
 *
 * The connection then executes no further request, sends the replies to all that it has executed, and is
 * half-closed.
 */
import {
  AWAIT_QUIET_MS,
  CLOSE_SWEEP_MS,
  CLOSING_SERVICE_MS_MAX,
  HALF_CLOSED_MS,
  QUIET_MS,
} from '../limits.ts';

export class GracefulClose {
  #elapsedMs = 0;
  /** It is counted in sweeps, because after a stall of this process, a request may wait in the socket. */
  #quietMs = 0;

  /** Called when input arrives. */
  noteInput(): void {
    this.#quietMs = 0;
  }

  /** Called every `CLOSE_SWEEP_MS`, with the time since the server began to close. */
  sweep(elapsedMs: number, isIdle: boolean): void {
    this.#elapsedMs = elapsedMs;
    this.#quietMs = isIdle ? this.#quietMs + CLOSE_SWEEP_MS : 0;
  }

  get endsNow(): boolean {
    return this.#quietMs > QUIET_MS || this.#elapsedMs >= CLOSING_SERVICE_MS_MAX;
  }

  get endsAfterPipeline(): boolean {
    return this.#elapsedMs >= AWAIT_QUIET_MS;
  }

  /** True if the client is not expected to close its side, like an unused connection in a pool. */
  get isAbandoned(): boolean {
    return this.#quietMs > HALF_CLOSED_MS;
  }
}
