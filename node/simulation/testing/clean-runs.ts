/** Runs seeds that a test expects to pass. A failure includes the command that replays its seed. */
import assert from 'node:assert/strict';
import type { RunResult } from '../run.ts';
import { runSeeds } from '../seed-pool.ts';

const THREADS_MAX = 2;
/** Each thread compiles the code anew, which takes as long as several runs. */
const SEEDS_PER_THREAD_MIN = 20;

export async function cleanRuns(first: number, count: number): Promise<RunResult[]> {
  const results: RunResult[] = [];
  const threads = count < THREADS_MAX * SEEDS_PER_THREAD_MIN ? 1 : THREADS_MAX;
  const failure = await runSeeds({ first, count, threads }, (result) => results.push(result));
  if (failure !== undefined) {
    assert.fail(`${failure.text}\nto replay it: npm run simulate -- --seed ${failure.seed}`);
  }
  return results;
}
