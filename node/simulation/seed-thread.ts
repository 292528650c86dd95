/** A worker thread that runs the seeds of one simulation, one at a time. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { SeedOutcome } from './seed-worker.ts';
import type { ResultOf, Subject } from './subjects.ts';

/**
 * The CPU time limit of a run, a hundred times the typical figure. Exceeding it indicates an infinite loop.
 * A limit on elapsed time would fail correct runs on a busy machine.
 */
const SEED_CPU_MS_MAX = 120_000;
const CPU_CHECK_MS = 250;

export interface SeedThreadOptions<Of extends Subject = Subject> {
  /** The default is `replicas`. */
  readonly subject?: Of;
  /** The worker's file: `seed-worker.ts` of this checkout or of a changed copy, or its bundle. */
  readonly worker?: URL;
  /** The default is the environment of this process. */
  readonly environment?: NodeJS.ProcessEnv;
  readonly cpuMsMax?: number;
}

export class SeedThread<Of extends Subject = 'replicas'> implements AsyncDisposable {
  readonly #worker: Worker;
  readonly #cpuMsMax: number;

  private constructor(worker: Worker, cpuMsMax: number) {
    this.#worker = worker;
    this.#cpuMsMax = cpuMsMax;
  }

  /** Rejects if the worker's code fails to load. */
  static async start<Of extends Subject = 'replicas'>(
    options: SeedThreadOptions<Of>,
  ): Promise<SeedThread<Of>> {
    const worker = new Worker(options.worker ?? new URL('seed-worker.ts', import.meta.url), {
      workerData: options.subject ?? 'replicas',
      env: options.environment ?? process.env,
    });
    // Its first message says that it is ready; an error before that rejects.
    await once(worker, 'message');
    return new SeedThread(worker, options.cpuMsMax ?? SEED_CPU_MS_MAX);
  }

  /** A crash or timeout of the thread also counts as a failure, so do not use the thread after a failure. */
  async run(seed: number): Promise<SeedOutcome<ResultOf<Of>>> {
    const worker = this.#worker;
    const start = await worker.cpuUsage();
    return await new Promise((resolve) => {
      const finish = (outcome: SeedOutcome<ResultOf<Of>>): void => {
        clearInterval(timer);
        worker.off('message', finish);
        worker.off('error', fail);
        resolve(outcome);
      };
      const fail = (error: Error): void => finish({ seed, failure: error.stack ?? error.message });
      const check = ({ user, system }: NodeJS.CpuUsage): void => {
        if ((user + system) / 1_000 > this.#cpuMsMax)
          finish({
            seed,
            failure: `Endless: the run took more than ${this.#cpuMsMax / 1_000} s of CPU time`,
          });
      };
      const timer = setInterval(() => void worker.cpuUsage(start).then(check, fail), CPU_CHECK_MS);
      worker.once('message', finish);
      worker.once('error', fail);
      worker.postMessage(seed, []);
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#worker.terminate();
  }
}
