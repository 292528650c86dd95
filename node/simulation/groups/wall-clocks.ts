/** The clocks of all groups. They do not drift, so the checkers know exactly how wrong they have been. */
import { Clock, WALL_EPOCH_MS } from '../runtime/clock.ts';
import type { Time } from '../runtime/time.ts';
import type { Random } from '../random.ts';

export class WallClocks {
  readonly #time: Time;
  readonly #clocks: Clock[] = [];
  #offsetMsMax = 0;
  #isSynchronized = false;
  /** The sum of all steps, in either direction. */
  steppedMs = 0;

  constructor(time: Time) {
    this.#time = time;
  }

  /** No clock, and therefore no log time, has shown a later time than this. */
  get latestMs(): number {
    return this.#trueMs + this.#offsetMsMax + 1;
  }

  get #trueMs(): number {
    return Math.floor(WALL_EPOCH_MS + this.#time.now);
  }

  create(random: Random, offsetMs: number): Clock {
    const clock = new Clock(this.#time, random, false, 0);
    this.#clocks.push(clock);
    this.#set(clock, this.#isSynchronized ? this.#offsetMsMax : offsetMs);
    return clock;
  }

  step(clocks: readonly Clock[], byMs: number): void {
    this.steppedMs += Math.abs(byMs);
    for (const clock of clocks) this.#set(clock, this.#offsetOf(clock) + byMs);
  }

  /** Advances all clocks to the latest one. Log time would need minutes to follow a clock backward. */
  synchronize(): void {
    this.#isSynchronized = true;
    this.steppedMs += this.#offsetMsMax - Math.min(...this.#clocks.map((clock) => this.#offsetOf(clock)));
    for (const clock of this.#clocks) this.#set(clock, this.#offsetMsMax);
  }

  #offsetOf(clock: Clock): number {
    return clock.wallMs() - this.#trueMs;
  }

  #set(clock: Clock, offsetMs: number): void {
    clock.jump(offsetMs - this.#offsetOf(clock));
    this.#offsetMsMax = Math.max(this.#offsetMsMax, offsetMs);
  }
}
