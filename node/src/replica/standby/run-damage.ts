/** Checks a run before it enters the log, where an unreadable batch would halt every replica. */
import type { FollowedRun } from '../../../lib/admin-api/replication.ts';
import { Corruption, InvalidInput } from '../../../lib/errors.ts';
import { BatchReader, checkBatch } from '../../codec/command-batch.ts';
import { commandByCode } from '../../kv/execution/registry.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { entriesOf } from '../../replication/runs.ts';
import { checkLoggedStep } from '../../replication/step-fields.ts';

/** This is several times the largest entry, and half of the largest frame between replicas. */
const RUN_BYTES_MAX = 16 * 1024 * 1024;

/** Returns what is wrong with the run, or undefined if it is well formed. */
export function runDamage(run: FollowedRun, version: number): string | undefined {
  const bytes = run.records.length;
  if (bytes > RUN_BYTES_MAX) return `the records take ${bytes} bytes, but may take at most ${RUN_BYTES_MAX}`;
  try {
    for (const { value } of entriesOf(run, version).entries)
      if (value.kind === 'commands') checkCommands(value.bytes);
    return undefined;
  } catch (error) {
    if (error instanceof Corruption || error instanceof InvalidInput)
      return `the records are invalid: ${error.message}`;
    throw error;
  }
}

/** Arguments are decoded only in the rare batch that holds a step. */
function checkCommands(bytes: Uint8Array): void {
  let hasSteps = false;
  checkBatch(bytes, (code) => {
    hasSteps ||= code === INTERNAL.replicate;
    return commandByCode(code) !== undefined;
  });
  if (!hasSteps) return;
  const batch = new BatchReader(bytes);
  while (batch.nextBundle())
    while (batch.nextCommand()) if (batch.code === INTERNAL.replicate) checkLoggedStep(batch.args);
}
