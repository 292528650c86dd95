/**
 * A command that exhausts the heap would end paxosctl, too, and nothing can catch that. So the log is first
 * replayed in a child process, which only reads. If the child dies, its `ApplyTrail` names the command. The
 * trail goes through a pipe, because there may be no writable directory.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { PROCESS_DIED } from '../../lib/admin-api/halt.ts';
import type { TrailRecord } from '../../src/process/apply-trail.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure, throwIfInterrupted } from '../../lib/cli/failure.ts';
import { memoryFailure, MORE_MEMORY } from './memory-failure.ts';
import type { SkipRules } from './skip-rules.ts';

/** An installed package has `.js` files. */
const TRIAL_PROGRAM = path.join(import.meta.dirname, `trial-replay${path.extname(import.meta.filename)}`);
/** The first crash narrows the search, and the second should identify a command. */
const UNEXPLAINED_CRASHES_MAX = 3;

/** What the child reads from its standard input. */
export interface Trial {
  readonly directories: readonly string[];
  readonly rules: SkipRules;
  /** The last record of the previous trial. */
  readonly previous: TrailRecord | undefined;
}

/** The child writes each record of its trail to this file descriptor, as one line of JSON. */
export const TRAIL_DESCRIPTOR = 3;

/** Throws `CommandFailure` if a replay with these rules would end the process. */
export async function requireSurvivableReplay(
  directories: readonly string[],
  rules: SkipRules,
  signal: AbortSignal,
): Promise<void> {
  let previous: TrailRecord | undefined;
  for (let deaths = 0; deaths < UNEXPLAINED_CRASHES_MAX; deaths += 1) {
    const { survived, record } = await runTrial({ directories, rules, previous }, signal);
    throwIfInterrupted(signal);
    if (survived) return;
    if (record !== undefined && record.deaths > 0) throw memoryFailure({ ...record, error: PROCESS_DIED });
    previous = record;
  }
  throw new CommandFailure(
    EXIT.no,
    'loading these directories crashes the process, and no single command is the cause: the data probably does not fit into memory',
    MORE_MEMORY,
  );
}

async function runTrial(
  trial: Trial,
  signal: AbortSignal,
): Promise<{ survived: boolean; record: TrailRecord | undefined }> {
  const child = spawn(process.execPath, [...process.execArgv, TRIAL_PROGRAM], {
    stdio: ['pipe', 'ignore', 'ignore', 'pipe'],
  });
  let record = trial.previous;
  createInterface(child.stdio[TRAIL_DESCRIPTOR] as Readable).on('line', (line) => {
    record = JSON.parse(line) as TrailRecord;
  });
  const stop = (): void => void child.kill('SIGKILL');
  signal.addEventListener('abort', stop);
  // A child that dies before it has read its input is handled by its exit status.
  child.stdin?.on('error', stop).end(JSON.stringify(trial));
  try {
    const [code] = (await once(child, 'close')) as [number | null];
    // After an ordinary error, the replay in this process meets the same error and reports it.
    return { survived: code === EXIT.ok || code === EXIT.no, record };
  } finally {
    signal.removeEventListener('abort', stop);
  }
}
