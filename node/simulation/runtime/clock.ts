/**
 * The two clocks of a machine, both inaccurate. The monotonic clock runs up to 5% fast or slow and never goes
 * back. The wall clock is also off by seconds or sometimes minutes, and the nemesis can make it jump. The
 * clocks keep running while the machine's process is down or paused.
 */
import type { Random } from '../random.ts';
import type { Time } from './time.ts';

/**
 * Far above the drift of a crystal (0.01%), but realistic for throttled virtual machines and smeared clocks.
 */
const DRIFT_MAX = 0.05;
/** Close to the limit that leases tolerate, which is rates that differ by a fifth. */
const DRIFT_EXTREME = 0.09;

/** The initial wall-clock time of every run: 2026-01-01T00:00:00Z. */
export const WALL_EPOCH_MS = 1_767_225_600_000;

export class Clock {
  #time: Time;
  /** Local milliseconds per millisecond of virtual time. */
  readonly rate: number;
  /** The monotonic time at the start of the run, which differs between machines. */
  #monotonicStartMs: number;
  #wallOffsetMs: number;

  /** With `extreme`, the clock runs as fast or as slow as leases tolerate. */
  constructor(time: Time, random: Random, extreme = false, driftMax = DRIFT_MAX) {
    this.#time = time;
    this.rate = extreme
      ? random.pick([1 - DRIFT_EXTREME, 1 + DRIFT_EXTREME])
      : random.between(1 - driftMax, 1 + driftMax);
    this.#monotonicStartMs = random.integer(0, 1_000_000_000);
    this.#wallOffsetMs = drawOffset(random);
  }

  /** Never goes back; comparable only with itself. */
  monotonicMs(): number {
    return this.#monotonicStartMs + this.#time.now * this.rate;
  }

  /** The machine's wall-clock time in whole milliseconds since 1970, like `Date.now`. */
  wallMs(): number {
    return Math.floor(WALL_EPOCH_MS + this.#wallOffsetMs + this.#time.now * this.rate);
  }

  /**
   * The virtual time that passes while this machine's clock advances by `localMs`. It is used for timer
   * delays.
   */
  worldMs(localMs: number): number {
    return localMs / this.rate;
  }

  /** Moves the wall clock, forwards or backwards. */
  jump(byMs: number): void {
    this.#wallOffsetMs += byMs;
  }
}

/** A clock offset or jump: usually up to 2 s, and in one case out of eight up to 10 min. */
export function drawOffset(random: Random): number {
  const widthMs = random.chance(1 / 8) ? 600_000 : 2_000;
  return Math.round(random.between(-widthMs, widthMs));
}
