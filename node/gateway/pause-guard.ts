/**
 * Holds back the frames of replicas after a pause of the gateway, until the core has ticked and the sockets of
 * applications have been polled. A client may have given up meanwhile, and its popped job would be lost.
 */
import { performance } from 'node:perf_hooks';
import { RecentPause } from '../lib/net/recent-pause.ts';

export class PauseGuard {
  readonly #pause = new RecentPause();
  #held: (() => void)[] | undefined;

  tick(nowMs: number): void {
    if (!this.#pause.note(nowMs)) return;
    this.#held ??= [];
    // The sockets are polled between two immediates.
    setImmediate(() => setImmediate(() => this.#release()));
  }

  /** How long input that is read now can have waited for a pause. */
  get unreadMs(): number {
    return this.#pause.unreadMs(performance.now());
  }

  /** Passes the chunk to `receive`, now or later. The caller may reuse its memory. */
  pass(chunk: Buffer, receive: (chunk: Buffer) => void): void {
    if (this.#held === undefined && !this.#pause.isPaused(performance.now())) return receive(chunk);
    const copy = Buffer.from(chunk);
    (this.#held ??= []).push(() => receive(copy));
  }

  #release(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const receive of held) receive();
  }
}
