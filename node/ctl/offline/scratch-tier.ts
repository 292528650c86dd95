/** Lets paxosctl load more data than it has memory for. */
import { refused } from '../../lib/cli/failure.ts';
import { memoryBudget } from '../../lib/memory/budget.ts';
import { memoryLimitBytes } from '../../lib/memory-limit.ts';
import type { RunSource } from '../../src/kv/database/local-restorer.ts';
import { ColdTier } from '../../src/kv/heap/cold/cold-tier.ts';
import { HeldRuns } from '../../src/kv/heap/cold/held-runs.ts';
import { DiskRuns } from '../../src/storage/cold/disk-runs.ts';
import { runName } from '../../src/storage/cold/run-name.ts';

const REMEDY = 'set TMPDIR to a directory on another disk';

/** The files have no name, so the directory stays as empty as it was. */
export function scratchTier(
  directory: string,
  memory: { readonly dataBytes: number } = memoryBudget({ memoryBytes: memoryLimitBytes() }),
): ColdTier {
  let hasWarned = false;
  const warn = ({ message }: Error): void => {
    if (!hasWarned)
      console.error(
        `warning: the data stays in memory, because ${directory} takes none: ${message}. If the memory runs out, ${REMEDY}`,
      );
    hasWarned = true;
  };
  const damaged = (_serial: number, problem: string): never => {
    throw refused(`a scratch file in ${directory} has lost a value: ${problem}`, REMEDY);
  };
  const failed = (serial: number, { message }: Error): never => damaged(serial, message);
  const runs = new DiskRuns(directory, { refused: warn, damaged, failed });
  const files = { create: () => runs.create(true), open: (serial: number) => runs.open(serial) };
  return new ColdTier(files, memory);
}

/** The runs beside a local snapshot. They are held for ever, so they are only read. */
export function runsIn(directory: string): RunSource {
  const damaged = (serial: number, problem: string): never => {
    throw refused(
      `the file ${runName(serial)} in ${directory} cannot be used: ${problem}`,
      'use the directory of another replica, or a backup',
    );
  };
  const failed = (serial: number, { message }: Error): never => damaged(serial, message);
  const listener = { damaged, failed, refused: (error: Error) => failed(0, error) };
  return { files: new DiskRuns(directory, listener), held: new HeldRuns() };
}
