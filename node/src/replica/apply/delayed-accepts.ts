/**
 * Backpressure from a follower that applies more slowly than its leader. If it kept voting immediately, its
 * backlog would grow, and delay both its clients and the next failover. To the consensus protocol, the delay
 * looks like a slow link.
 */
import type { Event } from '../../paxos/message.ts';
import { ACCEPT_DELAY_MS_MAX } from '../limits.ts';

export class DelayedAccepts {
  readonly #applyLoop: { readonly isLate: boolean };
  readonly #nowMs: () => number;
  /** The delayed events, in order of arrival. */
  readonly #delayed: { readonly event: Event; readonly untilMs: number }[] = [];

  constructor(applyLoop: { readonly isLate: boolean }, nowMs: () => number) {
    this.#applyLoop = applyLoop;
    this.#nowMs = nowMs;
  }

  /** Returns false if the event is not delayed, and must be handled now. */
  delay(event: Event): boolean {
    if (event.kind !== 'message' || event.message.kind !== 'accept') return false;
    if (this.#delayed.length === 0 && !this.#applyLoop.isLate) return false;
    this.#delayed.push({ event, untilMs: this.#nowMs() + ACCEPT_DELAY_MS_MAX });
    return true;
  }

  takeDue(): Event[] {
    if (!this.#applyLoop.isLate) return this.takeAll();
    const nowMs = this.#nowMs();
    const count = this.#delayed.findLastIndex(({ untilMs }) => untilMs <= nowMs) + 1;
    return this.#delayed.splice(0, count).map(({ event }) => event);
  }

  takeAll(): Event[] {
    return this.#delayed.splice(0).map(({ event }) => event);
  }
}
