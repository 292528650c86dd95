/**
 * The order in which test files start. A slow file that starts last would run alone while the other
 * processors are idle, so the slow ones go first. The summary of a run names its slowest files.
 */

/** The slowest first. Quick tests and cluster tests typically run apart, so each kind has its own order. */
export const SLOW_FILES: readonly string[] = [
  // Quick tests.
  'node/simulation/simulate.test.ts',
  // Cluster tests.
];

export function slowestFirst(files: readonly string[]): string[] {
  const slow = SLOW_FILES.filter((file) => files.includes(file));
  return [...slow, ...files.filter((file) => !slow.includes(file)).toSorted()];
}
