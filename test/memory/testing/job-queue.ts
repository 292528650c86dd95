/** The producer and the worker of a real job queue, and a count of the runs of each job. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { ApplicationProcess } from '../../programs/testing/application-process.ts';
import { type CommandLine, folderOf, type Language } from '../../programs/testing/languages.ts';

export interface QueueLibrary {
  readonly language: Language;
  readonly client: CommandLine;
  readonly worker: CommandLine;
}

const JOBS_PER_BULK = 100;
const PAUSE_MS = 10;
/** Only a failing run waits this long for its next job. */
const SILENCE_MS_MAX = 120_000;

export class JobQueue {
  added = 0;
  readonly #library: QueueLibrary;
  readonly #port: number;
  readonly #client: ApplicationProcess;
  #worker: ApplicationProcess | undefined;
  readonly #done = new Set<number>();
  #doneAtMs = 0;
  readonly #failures: string[] = [];
  readonly #output: string[] = [];

  constructor(library: QueueLibrary, port: number) {
    this.#library = library;
    this.#port = port;
    this.#client = this.#run(library.client);
  }

  get backlog(): number {
    return this.added - this.#done.size;
  }

  startWorker(): void {
    this.#worker = this.#run(this.#library.worker);
  }

  async fillTo(backlog: number): Promise<void> {
    while (this.backlog < backlog) await this.#add(Math.min(JOBS_PER_BULK, backlog - this.backlog));
  }

  /** Replaces the jobs that the worker completes, until `event` has ended. */
  async holdDuring(event: Promise<void>): Promise<void> {
    const { backlog } = this;
    const state = { hasEnded: false };
    const hold = async (): Promise<void> => {
      while (!state.hasEnded)
        await (this.backlog + JOBS_PER_BULK <= backlog ? this.#add(JOBS_PER_BULK) : pause(PAUSE_MS));
    };
    await Promise.all([hold(), event.finally(() => (state.hasEnded = true))]);
  }

  async drain(): Promise<void> {
    for (this.#doneAtMs = performance.now(); this.backlog > 0; await pause(PAUSE_MS)) {
      if (performance.now() - this.#doneAtMs > SILENCE_MS_MAX)
        this.#failures.push(`${this.backlog} jobs have not run`);
      this.assertSound();
    }
  }

  /** Throws if a request has failed, a process has exited, or a job was damaged or has run again. */
  assertSound(): void {
    if (this.#failures.length > 0)
      assert.fail([...this.#failures.slice(0, 10), ...this.#output.slice(-20)].join('\n'));
  }

  stop(): void {
    this.#client.stop();
    this.#worker?.stop();
  }

  async #add(jobs: number): Promise<void> {
    this.added += jobs;
    await this.#client.ask(this.added);
    this.assertSound();
  }

  #run(command: CommandLine): ApplicationProcess {
    return new ApplicationProcess(command, folderOf(this.#library.language), this.#port, (line) => {
      if (line.startsWith('@done ')) this.#count(Number(line.slice('@done '.length)));
      else if (line.startsWith('@failed')) this.#failures.push(line);
      else if (!line.startsWith('@ok')) this.#output.push(line);
    });
  }

  #count(job: number): void {
    if (this.#done.has(job)) this.#failures.push(`job ${job} has run again`);
    else if (job >= 0 && job < this.added) this.#done.add(job);
    else this.#failures.push(`job ${job} was never added`);
    this.#doneAtMs = performance.now();
  }
}
