/** Gives the endpoints of a starting gateway time to reveal a second lineage, before it chooses the first. */
import { START_MS_MAX } from './limits.ts';

export class StartupWait {
  readonly #awaitsEndpoints: (() => boolean) | undefined;
  /** The time since a serving replica first answered. */
  #sinceAnswerMs: number | undefined;

  constructor(awaitsEndpoints: (() => boolean) | undefined) {
    this.#awaitsEndpoints = awaitsEndpoints;
  }

  get isWaiting(): boolean {
    return (this.#sinceAnswerMs ?? 0) < START_MS_MAX && this.#awaitsEndpoints?.() === true;
  }

  answered(): void {
    this.#sinceAnswerMs ??= 0;
  }

  tick(elapsedMs: number): void {
    if (this.#sinceAnswerMs !== undefined) this.#sinceAnswerMs += elapsedMs;
  }
}
