/** Lets paxosctl load more data than it has memory for. */
import { totalmem } from 'node:os';
import { refused } from '../../lib/cli/failure.ts';
import { memoryBudget } from '../../lib/memory/budget.ts';
import { ColdTier } from '../../src/kv/heap/cold/cold-tier.ts';
import { DiskRuns } from '../../src/storage/cold/disk-runs.ts';

const REMEDY = 'set TMPDIR to a directory on another disk';

/** The files have no name, so the directory stays as empty as it was. */
export function scratchTier(directory: string): ColdTier {
  let hasWarned = false;
  const warn = ({ message }: Error): void => {
    if (!hasWarned)
      console.error(
        `warning: the data stays in memory, because ${directory} takes none: ${message}. If the memory runs out, ${REMEDY}`,
      );
    hasWarned = true;
  };
  const damaged = (problem: string): never => {
    throw refused(`the disk of ${directory} has lost a value: ${problem}`, REMEDY);
  };
  const memoryBytes = Math.min(process.constrainedMemory() || Infinity, totalmem());
  const runs = new DiskRuns(directory, { refused: warn, damaged });
  return new ColdTier(runs, memoryBudget({ memoryBytes }));
}
