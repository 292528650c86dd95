/** Checks a run before it enters the log, where an unreadable batch would halt every replica. */
import type { FollowedRun } from '../../../lib/admin-api/replication.ts';
import { Corruption } from '../../../lib/errors.ts';
import { checkBatch } from '../../codec/command-batch.ts';
import { commandByCode } from '../../kv/execution/registry.ts';
import { entriesOf } from '../../replication/runs.ts';

/** This is several times the largest entry, and half of the largest frame between replicas. */
const RUN_BYTES_MAX = 16 * 1024 * 1024;

/** Returns what is wrong with the run, or undefined if it is well formed. */
export function runDamage(run: FollowedRun, version: number): string | undefined {
  const bytes = run.records.length;
  if (bytes > RUN_BYTES_MAX) return `the records take ${bytes} bytes, but may take at most ${RUN_BYTES_MAX}`;
  try {
    for (const { value } of entriesOf(run, version).entries)
      if (value.kind === 'commands') checkBatch(value.bytes, (code) => commandByCode(code) !== undefined);
    return undefined;
  } catch (error) {
    if (error instanceof Corruption) return `the records are invalid: ${error.message}`;
    throw error;
  }
}
