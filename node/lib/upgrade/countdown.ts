/** Measures for how long one replica has been told, without interruption, that an upgrade has no obstacle. */

/**
 * An election or a long command takes less than this. After a longer time without news, nobody knows whether
 * there was an obstacle.
 */
export const SILENCE_MS_MAX = 30_000;

/** All times are monotonic, so that a jump of the system clock finishes nothing early. */
export class Countdown {
  readonly #waitMs: number;
  #startedAtMs = 0;
  #confirmedAtMs = -Infinity;

  constructor(waitMs: number) {
    this.#waitMs = waitMs;
  }

  isRunning(nowMs: number): boolean {
    return nowMs - this.#confirmedAtMs <= SILENCE_MS_MAX;
  }

  /** Records whether the upgrade is free of obstacles now, and returns the remaining time. */
  note(isClear: boolean, nowMs: number): number {
    if (!isClear || !this.isRunning(nowMs)) this.#startedAtMs = nowMs;
    this.#confirmedAtMs = isClear ? nowMs : -Infinity;
    return Math.max(0, this.#startedAtMs + this.#waitMs - nowMs);
  }
}
