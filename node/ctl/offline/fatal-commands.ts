/**
 * A command that exhausts the heap would end paxosctl, too, and nothing can catch that. So the log is first replayed in a child process, which
 * only reads. If the child dies, its `ApplyTrail` names the command.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { PROCESS_DIED } from '../../src/admin-api/halt.ts';
import { readTrail, TRAIL_NAME } from '../../src/apply-trail.ts';
import { EXIT } from '../exit-code.ts';
import { CommandFailure, throwIfInterrupted } from '../failure.ts';
import { memoryFailure, MORE_MEMORY } from './memory-failure.ts';
import type { SkipRules } from './skip-rules.ts';

/** An installed package has `.js` files. */
const TRIAL_PROGRAM = path.join(import.meta.dirname, `../trial-replay${path.extname(import.meta.filename)}`);
/** The first death narrows the search, and the second should name a command. */
const UNEXPLAINED_DEATHS_MAX = 3;

/** What the child reads from its standard input. */
export interface Trial {
  readonly directories: readonly string[];
  readonly rules: SkipRules;
  readonly trailFile: string;
}

/** Throws `CommandFailure` if a replay with these rules would end the process. */
export async function requireSurvivableReplay(
  directories: readonly string[],
  rules: SkipRules,
  signal: AbortSignal,
): Promise<void> {
  const scratch = mkdtempSync(path.join(tmpdir(), 'paxosctl-trial-'));
  const trailFile = path.join(scratch, TRAIL_NAME);
  try {
    for (let unexplained = 0; unexplained < UNEXPLAINED_DEATHS_MAX; unexplained += 1) {
      const survived = await survives({ directories, rules, trailFile }, signal);
      throwIfInterrupted(signal);
      if (survived) return;
      const record = readTrail(trailFile);
      if (record !== undefined && record.deaths > 0) throw memoryFailure({ ...record, error: PROCESS_DIED });
    }
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
  throw new CommandFailure(
    EXIT.no,
    'loading these directories ends the process, and no single command is the cause: the data probably does not fit into memory',
    MORE_MEMORY,
  );
}

async function survives(trial: Trial, signal: AbortSignal): Promise<boolean> {
  const child = spawn(process.execPath, [...process.execArgv, TRIAL_PROGRAM], {
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  const stop = (): void => void child.kill('SIGKILL');
  signal.addEventListener('abort', stop);
  // A child that dies before it has read its input is handled by its exit status.
  child.stdin.on('error', stop).end(JSON.stringify(trial));
  try {
    const [code] = (await once(child, 'close')) as [number | null];
    // After an ordinary error, the replay in this process meets the same error and reports it.
    return code === EXIT.ok || code === EXIT.no;
  } finally {
    signal.removeEventListener('abort', stop);
  }
}
