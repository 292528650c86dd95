/** Runs the commands of stages. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Environment } from './stage.ts';

/** A stage did not pass. The message says why. */
export class StageFailure extends Error {}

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
