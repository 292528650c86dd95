/** Records traces on a worker thread, which may run a copy of the sources that has a mutant. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { RecordedRun } from '../../node/simulation/spec-trace/record-runs.ts';
import type { RecordingRequest } from '../../node/simulation/spec-trace/worker.ts';

const CURRENT_SOURCES = new URL('../../node/simulation/spec-trace/worker.ts', import.meta.url);
/** A run takes a few seconds. One that takes this long is in an infinite loop. */
const RECORDING_MS_MAX = 300_000;

export class RecordingThread implements AsyncDisposable {
  readonly #worker: Worker;

  constructor(file: URL = CURRENT_SOURCES) {
    this.#worker = new Worker(file);
  }

  async record(requests: readonly RecordingRequest[]): Promise<RecordedRun[]> {
    const runs: RecordedRun[] = [];
    for (const request of requests) {
      this.#worker.postMessage(request, []);
      const [reply] = await once(this.#worker, 'message', { signal: AbortSignal.timeout(RECORDING_MS_MAX) });
      runs.push(...(reply as RecordedRun[]));
    }
    return runs;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#worker.terminate();
  }
}
