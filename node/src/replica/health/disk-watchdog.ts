/** Notices that this replica's own disk is slow or hung, even while there is nothing to write. */
import type { Observer } from '../../events/replica-events.ts';
import type { WriteAheadLog } from '../../storage/write-ahead-log.ts';
import { DISK_HUNG_MS, DISK_PROBE_MS, DISK_SLOW_MS } from '../limits.ts';

/**
 * A busy replica learns late that a write has finished, so a longer gap between ticks counts only this much.
 */
const COUNTED_TICK_MS_MAX = 50;
/** The leader normally asks for a probe first. */
const IDLE_MS_MAX = 1.5 * DISK_PROBE_MS;

export const DISK_HUNG = `its disk has not completed a write for ${DISK_HUNG_MS / 1_000} seconds`;

type Log = Pick<WriteAheadLog, 'durability' | 'probe'>;

export class DiskWatchdog {
  readonly #log: Log;
  readonly #observe: Observer;
  #tickedAtMs = 0;
  #completed = 0;
  #idleMs = 0;
  #waitedMs = 0;
  #lastWriteMs = 0;

  constructor(log: Log, observe: Observer) {
    this.#log = log;
    this.#observe = observe;
  }

  get isHung(): boolean {
    return this.#waitedMs >= DISK_HUNG_MS;
  }

  get isSlow(): boolean {
    return Math.max(this.#waitedMs, this.#lastWriteMs) >= DISK_SLOW_MS;
  }

  /** The disk is not probed during an election, which a probe would delay. */
  tick(nowMs: number, hasLeader: boolean): void {
    const passedMs = Math.min(nowMs - this.#tickedAtMs, COUNTED_TICK_MS_MAX);
    this.#tickedAtMs = nowMs;
    const { completed, isPending } = this.#log.durability;
    const wasHung = this.isHung;
    if (completed > this.#completed) {
      this.#completed = completed;
      this.#lastWriteMs = this.#waitedMs;
      this.#waitedMs = 0;
      this.#idleMs = 0;
    } else if (isPending) this.#waitedMs += passedMs;
    else this.#idleMs += passedMs;
    if (hasLeader && this.#idleMs >= IDLE_MS_MAX) this.#log.probe();
    if (this.isHung === wasHung) return;
    this.#observe(
      wasHung
        ? { kind: 'notice', name: 'disk-resumed', text: 'the disk completes writes again' }
        : { kind: 'notice', name: 'disk-hung', text: `this replica cannot vote, because ${DISK_HUNG}` },
    );
  }
}
