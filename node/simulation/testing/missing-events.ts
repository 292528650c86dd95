/** Shows that a simulation still reaches the events that its checks depend on. */
import type { CountedResult } from '../run-context.ts';

/** Runs seeds until all events have occurred, and returns those that have not by `seedsMax`. */
export function missingEvents(
  run: (seed: number) => CountedResult,
  events: readonly string[],
  seedsMax: number,
): readonly string[] {
  let missing = events;
  for (let seed = 1; seed <= seedsMax && missing.length > 0; seed += 1) {
    const { counts } = run(seed);
    missing = missing.filter((event) => (counts[event] ?? 0) === 0);
  }
  return missing;
}
