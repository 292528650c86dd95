/** The protocol between the test and its client pod. */
import type { Call } from '../../testing/linearizability.ts';

export const CONTROL_PORT = 8000;
export const REDIS_PORT = 6379;

export interface LoadCounts {
  /**
   * The numbers of requests that were executed, that were certainly not executed, and whose outcome is
   * unknown.
   */
  readonly done: number;
  readonly notDone: number;
  readonly unknown: number;
  readonly refusedConnections: number;
}

export interface LoadProgress extends LoadCounts {
  /** The longest time without an acknowledged write since the last mark. */
  readonly longestGapMs: number;
  /** The time since that gap ended. Unlike a point in time, it does not depend on the clock of the pod. */
  readonly sinceLongestGapMs: number;
}

export interface LoadResult extends LoadCounts {
  /** The number of keys that were written once: acknowledged, and with an unknown outcome. */
  readonly acknowledged: number;
  readonly perhaps: number;
  /** A message for each lost write. */
  readonly lost: readonly string[];
  /** Error replies that the documentation does not mention. */
  readonly undocumented: readonly string[];
  /** By key. `returnedAt` is null if the outcome is unknown. */
  readonly histories: Readonly<
    Record<string, (Omit<Call, 'returnedAt'> & { readonly returnedAt: number | null })[]>
  >;
}
