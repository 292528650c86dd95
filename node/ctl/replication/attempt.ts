/** The two ways in which replicators deal with a failed request. */
import { setTimeout as pause } from 'node:timers/promises';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure, isExpected } from '../../lib/cli/failure.ts';
import { isRefusal } from '../client/problem.ts';

/** This is longer than an election, even if the old leader hangs. */
const ELECTION_MS = 15_000;
const RETRY_MS = 200;

/** Returns the failure of a network, a disk or a server instead of throwing it. A bug is still thrown. */
export async function attempt<Result>(work: Promise<Result>): Promise<Result | Error> {
  try {
    return await work;
  } catch (error) {
    if (isExpected(error)) return error;
    throw error;
  }
}

/** Repeats `work` while a cluster may be replacing its leader. A wrong address still fails at once. */
export async function throughElection<Result>(
  work: () => Promise<Result>,
  signal: AbortSignal,
): Promise<Result> {
  const deadlineMs = performance.now() + ELECTION_MS;
  for (;;) {
    const outcome = await attempt(work());
    if (!(outcome instanceof Error)) return outcome;
    if (!isTransient(outcome) || performance.now() > deadlineMs) throw outcome;
    await pause(RETRY_MS, undefined, { signal });
  }
}

function isTransient(error: unknown): boolean {
  if (!(error instanceof CommandFailure)) return false;
  const isCutOff =
    error.exitCode === EXIT.unreachable && /ECONNRESET|EPIPE|no data|no response/.test(error.message);
  return isCutOff || isTransient(error.cause) || isRefusal(error, 502, 503, 504);
}
