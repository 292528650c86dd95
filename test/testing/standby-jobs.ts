/** Runs BullMQ jobs at a chosen rate. BullMQ must have been installed. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { Writable } from 'node:stream';

const PROGRAM = path.join(import.meta.dirname, '../programs/node/bullmq-steady.mjs');

export class SteadyJobs {
  readonly #input: Writable;
  readonly #lines: AsyncIterator<string>;
  readonly #kill: () => Promise<unknown>;

  /** No job is added until a rate is set. The program describes the arguments. */
  constructor(...queues: readonly (number | string)[]) {
    const child = spawn(process.execPath, [PROGRAM, ...queues.map(String)], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    const closed = once(child, 'close');
    // A program that has exited is noticed at the end of its output.
    this.#input = child.stdin.on('error', () => undefined);
    this.#lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    this.#kill = () => {
      child.kill('SIGKILL');
      return closed;
    };
  }

  /** Returns the number of jobs that have been completed so far. Throws if BullMQ has seen any error. */
  async setRate(jobsPerSecond: number): Promise<number> {
    this.#input.write(`${jobsPerSecond}\n`);
    for (;;) {
      const line = await this.#lines.next();
      if (line.done === true) throw new Error('the BullMQ load has failed: see its error above');
      // The library may also print advice about the server's settings.
      if (/^\d+$/.test(line.value)) return Number(line.value);
    }
  }

  async stop(): Promise<void> {
    await this.#kill();
  }
}
