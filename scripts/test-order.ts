/**
 * The order in which test files start. A slow file that starts last would run alone while the other
 * processors are idle, so the slow ones go first. The summary of a run names its slowest files.
 */

/** The slowest first. Quick tests and cluster tests typically run apart, so each kind has its own order. */
export const SLOW_FILES: readonly string[] = [
  // Quick tests.
  'node/src/servers/resp/output/reply-memory.test.ts',
  'operator/src/kube/leader-election.test.ts',
  'node/client/client.test.ts',
  'node/simulation/simulate.test.ts',
  'operator/src/controller/paxos-cluster-controller.test.ts',
  'operator/testing/takeover.test.ts',
  'node/src/servers/resp/connection/pipelines.test.ts',
  'node/src/servers/resp/client/authentication.test.ts',
  'node/src/servers/resp/dispatch/hostile-values.test.ts',
  'node/simulation/shards/run.test.ts',
  'node/src/kv/execution/work-bounds.test.ts',
  // Cluster tests.
  'test/upgrade/same-rules-odd.test.ts',
  'test/upgrade/same-rules-even.test.ts',
  'test/upgrade/large-stores.test.ts',
  'test/upgrade/rollback.test.ts',
  'test/durability/old-copies.test.ts',
  'test/monitoring/dashboards.test.ts',
  'test/load/real-load.test.ts',
  'test/paxosctl/offline.test.ts',
  'test/released/data.test.ts',
  'test/released/answers.test.ts',
  'test/paxosctl/migration.test.ts',
  'test/durability/copied-directory.test.ts',
  'test/upgrade/newer-data.test.ts',
  'test/durability/snapshot-catch-up.test.ts',
  'test/durability/halt.test.ts',
  'test/paxosctl/prepare.test.ts',
  'test/paxosctl/commands.test.ts',
  'test/paxosctl/doc.test.ts',
  'test/paxosctl/members.test.ts',
  'test/load/real-sizes.test.ts',
  'test/monitoring/console-faults.test.ts',
  'test/http/watch.test.ts',
  'test/upgrade/rolling-restart.test.ts',
];

export function slowestFirst(files: readonly string[]): string[] {
  const slow = SLOW_FILES.filter((file) => files.includes(file));
  return [...slow, ...files.filter((file) => !slow.includes(file)).toSorted()];
}
