/** A worker thread that records the runs that it is asked for. It may be loaded from a copy with a mutant. */
import assert from 'node:assert/strict';
import { parentPort } from 'node:worker_threads';
import { recordScenarios, recordSeed } from './record-runs.ts';

/** The reply to each request is an array of `RecordedRun`. */
export type RecordingRequest = 'scenarios' | { readonly seed: number };

const port = parentPort;
assert(port !== null, 'this file is a worker thread');

port.on('message', (request: RecordingRequest) => {
  port.postMessage(request === 'scenarios' ? recordScenarios() : [recordSeed(request.seed)]);
});
