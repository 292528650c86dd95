/** Runs the commands of stages. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Environment } from './stage.ts';
import { suggestedCommand } from '../../node/lib/suggested-command.ts';

/** A stage did not pass. The message says why. */
export class StageFailure extends Error {}

/** Turns Ctrl-C and similar signals into an `AbortSignal`, so that the program can clean up. */
export function interruptionSignal(): AbortSignal {
  const interruption = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => interruption.abort());
  return interruption.signal;
}

/** Joins words into a shell command, and quotes those that need it. */
export function shellWords(...words: readonly string[]): string {
  return suggestedCommand(words);
}

/** Shows the output of the command as it runs. Throws `StageFailure`. */
export async function runCommand(
  command: string,
  environment: Environment,
  interruption?: AbortSignal,
): Promise<void> {
  if (interruption?.aborted === true) throw new StageFailure('The run was interrupted.');
  console.log(`$ ${command}`);
  // The command gets its own process group, so that an interruption reaches all of its processes.
  const child = spawn(command, {
    shell: true,
    detached: true,
    stdio: ['ignore', 'inherit', 'inherit'],
    env: { ...process.env, ...environment },
  });
  const terminate = (): void => void process.kill(-Number(child.pid), 'SIGTERM');
  interruption?.addEventListener('abort', terminate);
  const [code, signal] = (await once(child, 'exit')) as [number | null, string | null];
  interruption?.removeEventListener('abort', terminate);
  if (code !== 0) throw new StageFailure(`"${command}" ended with ${signal ?? `exit code ${code}`}.`);
}
