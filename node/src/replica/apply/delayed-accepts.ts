/**
 * Backpressure from a follower that applies more slowly than its leader. If it voted at once all the same, its backlog would grow, and its
 * clients and the next failover would wait for it. To consensus this is a slow link.
 */
import type { Event } from '../../paxos/message.ts';
import { ACCEPT_DELAY_MS_MAX } from '../limits.ts';

export class DelayedAccepts {
  readonly #applying: { readonly isLate: boolean };
  readonly #nowMs: () => number;
  /** In the order of their arrival. */
  readonly #delayed: { readonly event: Event; readonly untilMs: number }[] = [];

  constructor(applying: { readonly isLate: boolean }, nowMs: () => number) {
    this.#applying = applying;
    this.#nowMs = nowMs;
  }

  /** False when the event is to be handled now. */
  delay(event: Event): boolean {
    if (event.kind !== 'message' || event.message.kind !== 'accept') return false;
    if (this.#delayed.length === 0 && !this.#applying.isLate) return false;
    this.#delayed.push({ event, untilMs: this.#nowMs() + ACCEPT_DELAY_MS_MAX });
    return true;
  }

  takeDue(): Event[] {
    if (!this.#applying.isLate) return this.takeAll();
    const nowMs = this.#nowMs();
    const count = this.#delayed.findLastIndex(({ untilMs }) => untilMs <= nowMs) + 1;
    return this.#delayed.splice(0, count).map(({ event }) => event);
  }

  takeAll(): Event[] {
    return this.#delayed.splice(0).map(({ event }) => event);
  }
}
