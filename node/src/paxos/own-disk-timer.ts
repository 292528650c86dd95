/**
 * Decides when a leader steps down because of its own disk. Such a leader still sends heartbeats, so no
 * follower would replace it. This is the last resort: the driver normally transfers leadership earlier.
 */
import type { Timing } from './timing.ts';

/** How long a sync may take, in election timeouts: while peers are ahead, and while they are waiting too. */
const ALONE_TIMEOUTS = 2;
const SHARED_TIMEOUTS = 10;

export class OwnDiskTimer {
  readonly #timeoutMs: number;
  /** When the disk last made progress, or got work after it had been idle. */
  #sinceMs: number;
  /** When a quorum was last seen to be no further than this disk. */
  #sharedAtMs: number;
  #lastSyncMs = 0;

  constructor(timing: Timing, nowMs: number) {
    this.#timeoutMs = timing.electionMaxMs;
    this.#sinceMs = nowMs;
    this.#sharedAtMs = nowMs;
  }

  /** Called when an idle disk gets an entry to write. */
  start(nowMs: number): void {
    this.#sinceMs = nowMs;
  }

  noteSynced(nowMs: number): void {
    // One sync can complete several votes at the same time.
    if (nowMs > this.#sinceMs) this.#lastSyncMs = nowMs - this.#sinceMs;
    this.#sinceMs = nowMs;
  }

  notePause(pausedMs: number): void {
    this.#sinceMs += pausedMs;
    this.#sharedAtMs += pausedMs;
  }

  /**
   * Called on every tick while entries wait for the disk. `isShared` is true if a quorum is no further, so
   * that another leader would do no better.
   */
  hasExpired(nowMs: number, isShared: boolean): boolean {
    if (isShared) this.#sharedAtMs = nowMs;
    if (nowMs - this.#sinceMs > SHARED_TIMEOUTS * this.#timeoutMs) return true;
    // Equally slow disks finish their syncs at different times, so each of them is often one sync behind.
    const aloneMs = nowMs - Math.max(this.#sinceMs, this.#sharedAtMs);
    return aloneMs > ALONE_TIMEOUTS * this.#timeoutMs + this.#lastSyncMs;
  }
}
