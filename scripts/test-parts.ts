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
  'test/archive/restore.test.ts',
  'test/bootstrap.test.ts',
  'test/clients.test.ts',
  'test/copied-directory.test.ts',
  'test/differential.test.ts',
  'test/exactly-once.test.ts',
  'test/full-disk.test.ts',
  'test/kill.test.ts',
  'test/manifests.test.ts',
  'test/members.test.ts',
  'test/released/released.test.ts',
  'test/restart.test.ts',
  'test/scripts-like-redis.test.ts',
  'test/snapshot-catch-up.test.ts',
  'test/start.test.ts',
  'test/upgrade/newer-data.test.ts',
  'test/upgrade/rolling-restart.test.ts',
  'test/upgrade/same-rules.test.ts',
  'test/whole-transactions.test.ts',
];

/** `part` is between 1 and `PARTS`. The files outside the first part are dealt out to the others in turn. */
export function filesOfPart(files: readonly string[], part: number): string[] {
  if (part === 1) return files.filter((file) => FIRST_PART.includes(file));
  const others = slowestFirst(files.filter((file) => !FIRST_PART.includes(file)));
  return others.filter((_, index) => index % (PARTS - 1) === part - 2);
}
