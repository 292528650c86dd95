/**
 * What scripts need to know about the process and the request in which they run. None of it is in snapshots.
 */
import type { FootprintListener } from '../lua/budget.ts';
import { SCRIPT_BUDGET_BYTES_MAX } from '../state/script-memory.ts';
import type { PatternReceivers } from '../state/pattern-receivers.ts';
import type { SubscriberCounts } from '../state/subscriber-counts.ts';

/** The process in which a store runs its scripts. It never affects the result of an entry of the log. */
export interface ScriptHost {
  /** The largest budget that this process can afford. */
  readonly affordableBytes: number;
  /** Is told how much memory a script of the log is taking. */
  readonly onFootprint?: FootprintListener;
  /** The current request is about to hold this much memory. */
  readonly onExpected?: ((bytes: number) => void) | undefined;
  /** A script has finished or has been compiled, and no longer needs this much memory. */
  readonly onGarbage?: ((bytes: number) => void) | undefined;
}

export class ScriptEnvironment {
  host: ScriptHost = { affordableBytes: SCRIPT_BUDGET_BYTES_MAX };
  /** Receives what scripts pass to `redis.log`. */
  onLog: ((text: string) => void) | undefined;
  /** Whether the outermost command is a read, which only this replica executes. The executor sets it. */
  isReading = true;
  /** The scripts of `EVAL` that this process has dropped to make room for newer ones. */
  evictedScripts = 0;
  /** The subscribers as this replica knows them now. Only reads may use them. */
  liveSubscribers: SubscriberCounts | undefined;
  /** It belongs to the current script or transaction. The executor clears it before each write. */
  patternReceivers: PatternReceivers | undefined;
  /** See `scripts/runaways.ts`. It is set only until the end of the current command. */
  unrecordedRunaway: { readonly name: string; readonly steps: number } | undefined;
  /** The read-only scripts that this replica has throttled: see `scripts/runaways.ts`. */
  throttledReads: string | undefined;
  #runaways = 0;

  /**
   * The number of scripts in the current batch that have exhausted their budget. Only version 3 uses it, and
   * not for reads.
   */
  get runaways(): number {
    return this.isReading ? 0 : this.#runaways;
  }

  countRunaway(): void {
    if (!this.isReading) this.#runaways += 1;
  }

  beginBatch(): void {
    this.#runaways = 0;
  }
}
