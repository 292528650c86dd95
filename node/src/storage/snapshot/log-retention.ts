/**
 * Decides how much of the log is kept for standby clusters, although a snapshot covers it. A request to keep
 * the log is only a wish: it expires, and it is dropped long before the disk fills. This file is pure.
 */
import type { Slot } from '../../paxos/ballot.ts';
import type { RemovableSegment } from '../log-trimmer.ts';
import { STANDBY_DISK_SHARE, STANDBY_HOLD_MS, STANDBY_HOLDS_MAX } from './limits.ts';

/** A standby renews its request several times in this period, even while it is seeded. */
const STANDBY_SILENCE_MS = 30_000;

export interface RetentionLimits {
  /** The value of `--standby-retention`. */
  readonly bytesMax: number;
  /** The free disk space that the replica does not need itself. It may be negative. */
  readonly spareBytes: number;
}

export interface RetainedLog {
  readonly firstSlot: Slot;
  /** The segments that the replica itself no longer needs. */
  readonly removable: readonly Pick<RemovableSegment, 'highest' | 'bytes'>[];
}

export class LogRetention {
  /** By the cluster ID of the standby, with the least recently renewed first. */
  readonly #holds = new Map<string | undefined, { readonly from: Slot; readonly untilMs: number }>();
  readonly #clock: { nowMs(): number };
  readonly #warn: (text: string) => void;
  #bytes = 0;
  #heldAtMs = -Infinity;

  constructor(clock: { nowMs(): number }, warn: (text: string) => void) {
    this.#clock = clock;
    this.#warn = warn;
  }

  /** The size of the log that is kept only for standbys, as of the last review. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Whether a standby is following this cluster, or is being seeded from it. */
  get hasStandby(): boolean {
    return this.#clock.nowMs() - this.#heldAtMs < STANDBY_SILENCE_MS;
  }

  isHeldFor(standby: string): boolean {
    return (this.#holds.get(standby)?.untilMs ?? -Infinity) > this.#clock.nowMs();
  }

  /** Drops all requests. */
  release(): void {
    this.#holds.clear();
    this.#heldAtMs = -Infinity;
  }

  /** Asks to keep the slots from `from` on. It replaces the earlier request of the same standby. */
  hold(standby: string | undefined, from: Slot): void {
    this.#heldAtMs = this.#clock.nowMs();
    this.#holds.delete(standby);
    if (this.#holds.size === STANDBY_HOLDS_MAX) this.#holds.delete(this.#holds.keys().next().value);
    this.#holds.set(standby, { from, untilMs: this.#clock.nowMs() + STANDBY_HOLD_MS });
  }

  /** Drops the requests that cannot be met. Returns the first slot to keep, or Infinity. */
  review(log: RetainedLog, { bytesMax, spareBytes }: RetentionLimits): Slot {
    let first = Infinity;
    this.#bytes = 0;
    for (const [standby, { from, untilMs }] of this.#holds) {
      // A standby names the last slot that it has, or the next one. After a gap, the log is of no use to it.
      if (from + 1 < log.firstSlot || untilMs <= this.#clock.nowMs()) {
        this.#holds.delete(standby);
        continue;
      }
      const bytes = log.removable.reduce((sum, each) => sum + (each.highest < from ? 0 : each.bytes), 0);
      if (bytes <= bytesMax && bytes <= Math.max(0, spareBytes + bytes) * STANDBY_DISK_SHARE) {
        first = Math.min(first, from);
        this.#bytes = Math.max(this.#bytes, bytes);
        continue;
      }
      this.#holds.delete(standby);
      this.#warn(
        `no longer keeping the log from slot ${from} for ${standby === undefined ? 'a standby' : `standby ${standby}`}, ` +
          `because its ${bytes} bytes ${bytes > bytesMax ? 'exceed --standby-retention' : 'take too much of the free disk space'}. ` +
          'If the standby still lacks these entries, it needs the archive or must be seeded again',
      );
    }
    return first;
  }
}
