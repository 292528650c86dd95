/**
 * Divides the cluster tests into parts of similar duration. CI always runs the first part, and the others as
 * long as it has time for them.
 */
import { slowestFirst } from './test-order.ts';

export const PARTS = 5;

/**
 * These check the main promises: no acknowledged write is lost, stored data opens, and replies match Redis.
 */
export const FIRST_PART: readonly string[] = [
  'test/paxosctl/archive/restore.test.ts',
  'test/durability/bootstrap.test.ts',
  'test/redis/clients.test.ts',
  'test/durability/copied-directory.test.ts',
  'test/redis/differential.test.ts',
  'test/durability/exactly-once.test.ts',
  'test/durability/full-disk.test.ts',
  'test/durability/kill.test.ts',
  'test/kubernetes/manifests.test.ts',
  'test/durability/members.test.ts',
  'test/released/released.test.ts',
  'test/durability/restart.test.ts',
  'test/redis/scripts-like-redis.test.ts',
  'test/durability/snapshot-catch-up.test.ts',
  'test/local/start.test.ts',
  'test/upgrade/newer-data.test.ts',
  'test/upgrade/rolling-restart.test.ts',
  'test/upgrade/same-rules.test.ts',
  'test/durability/whole-transactions.test.ts',
];

/** `part` is between 1 and `PARTS`. The files outside the first part are dealt out to the others in turn. */
export function filesOfPart(files: readonly string[], part: number): string[] {
  if (part === 1) return files.filter((file) => FIRST_PART.includes(file));
  const others = slowestFirst(files.filter((file) => !FIRST_PART.includes(file)));
  return others.filter((_, index) => index % (PARTS - 1) === part - 2);
}
