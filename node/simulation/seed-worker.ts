/** A worker thread that runs each seed that `seed-thread.ts` sends to it. */
import assert from 'node:assert/strict';
import { flushCompileCache } from 'node:module';
import { parentPort, workerData } from 'node:worker_threads';
import { withSourcePositions } from '../lib/source-positions.ts';
import { type Subject, SUBJECTS } from './subjects.ts';

/** The outcome of one seed. `failure` is the error message, followed by its stack trace. */
export type SeedOutcome<Result> =
  | { readonly seed: number; readonly result: Result; readonly failure?: undefined }
  | { readonly seed: number; readonly failure: string };

const port = parentPort;
assert(port !== null, 'this file is a worker thread');

// A thread that is terminated would not write the cache.
flushCompileCache();
port.postMessage('ready');
port.on('message', (seed: number) => {
  port.postMessage(outcomeOf(seed));
});

function outcomeOf(seed: number): SeedOutcome<unknown> {
  try {
    return { seed, result: SUBJECTS[workerData as Subject](seed) };
  } catch (error) {
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
    return { seed, failure: withSourcePositions(text) };
  }
}
