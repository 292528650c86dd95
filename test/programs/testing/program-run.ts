/** A program under a steady load, and the history of what it did. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { eventually, inTime } from '../../../node/lib/testing/eventually.ts';
import { ApplicationProcess } from './application-process.ts';
import { type Answer, type History, missing } from './guarantees.ts';
import { type CommandLine, folderOf } from './languages.ts';
import type { Program } from './program-list.ts';

/** The pause between the requests of a client. All programs and three replicas share a small machine. */
const PAUSE_MS = 200;
/** A client slows down when its worker is this many jobs behind. RQ is slow because it forks for each job. */
const BACKLOG_MAX = 8;
const BACKLOG_PAUSE_MS = 1000;
/** asynq takes longest to find a job whose reply was cut off: two minutes. */
const RECOVERY_MS_MAX = 150_000;
/** Only a failing test reaches this timeout. */
const PROGRESS_MS_MAX = 60_000;
/** Sidekiq looks for scheduled jobs after 15 s at the latest. */
const STRAGGLER_MS = 15_000;
/** Enough for a traceback. */
const LINES_SHOWN = 60;

export class ProgramRun implements History {
  readonly answers: Answer[] = [];
  readonly done: number[] = [];
  intervalsWorked = 0;
  readonly program: Program;
  readonly #port: number;
  readonly #lines: string[] = [];
  readonly #clients: readonly ApplicationProcess[];
  readonly #workers: readonly ApplicationProcess[];
  #load: Promise<unknown>;
  #requests = 0;
  #isLoaded = true;

  /** While `isRush` returns true, requests follow each other without a pause. */
  constructor(program: Program, port: number, isRush: () => boolean) {
    const start = (line: CommandLine): ApplicationProcess =>
      new ApplicationProcess(line, folderOf(program.language), port, (text) => this.#hear(text));
    this.program = program;
    this.#port = port;
    this.#workers = program.worker === undefined ? [] : [start(program.worker)];
    this.#clients = Array.from({ length: program.clients ?? 1 }, () => start(program.client));
    this.#load = Promise.all(this.#clients.map((client) => this.#ask(client, isRush)));
  }

  get figures(): string {
    return `${this.answers.length} requests, ${this.failures} failed, ${this.exits} exits`;
  }

  get failures(): number {
    return this.answers.filter(({ values }) => values === undefined).length;
  }

  /** How often a process of the program has exited and been restarted. */
  get exits(): number {
    return [...this.#clients, ...this.#workers].reduce((sum, { starts }) => sum + starts - 1, 0);
  }

  get output(): string {
    return this.#lines.slice(-LINES_SHOWN).join('\n');
  }

  async works(): Promise<void> {
    await eventually(
      () => `${this.program.name} works\n${this.output}`,
      this.#progressFromNow(),
      PROGRESS_MS_MAX,
    );
  }

  /** Counts the interval as productive if the program makes progress during it. */
  async watch(interval: Promise<void>): Promise<void> {
    const hasProgressed = this.#progressFromNow();
    const doneBefore = this.done.length;
    await interval;
    if (hasProgressed() || this.done.length > doneBefore + BACKLOG_MAX) this.intervalsWorked += 1;
  }

  endLoad(): void {
    this.#isLoaded = false;
  }

  /** Loads a drained program until it has done a new job, and drains it again. */
  async workOnce(): Promise<void> {
    this.#isLoaded = true;
    this.#load = Promise.all(this.#clients.map((client) => this.#ask(client, () => false)));
    await this.works();
    await this.drain(0);
  }

  /** Stops the load, and gives the program time to finish the work that it has accepted. */
  async drain(kills: number): Promise<void> {
    this.endLoad();
    await inTime('the last requests are answered', this.#load);
    const { lostPerKill } = this.program.guarantee;
    if (lostPerKill === undefined) return;
    const untilMs = performance.now() + STRAGGLER_MS;
    await eventually('late jobs are done', () => missing(this).length === 0 || performance.now() > untilMs);
    if (this.program.recoversByRestart === true) for (const worker of this.#workers) worker.kill();
    await eventually(
      () => `these jobs are done: ${missing(this).join(' ')}\n${this.output}`,
      () => missing(this).length <= lostPerKill * kills,
      RECOVERY_MS_MAX,
    );
  }

  /** Stops the load, and runs the program's recovery when its worker is idle. Returns the number of jobs found. */
  async recover(kills: number): Promise<number> {
    const { recovery, language } = this.program;
    this.endLoad();
    if (recovery === undefined) return 0;
    await inTime('the last requests are answered', this.#load);
    const last = this.answers.findLast(({ values }) => values !== undefined)?.number ?? 0;
    await eventually(
      () => `job ${last} is done\n${this.output}`,
      () => this.done.includes(last),
    );
    const [file, ...args] = recovery.command;
    const env = { ...process.env, REDIS_PORT: String(this.#port), PYTHONDONTWRITEBYTECODE: '1' };
    const jobs = Number((await promisify(execFile)(file, args, { cwd: folderOf(language), env })).stdout);
    assert(jobs <= recovery.jobsPerKill * kills, `${kills} kills have interrupted ${jobs} jobs`);
    return jobs;
  }

  stop(): void {
    this.endLoad();
    for (const each of [...this.#clients, ...this.#workers]) each.stop();
  }

  /** Returns a function that reports whether a request sent from now on has succeeded and its job is done. */
  #progressFromNow(): () => boolean {
    const first = this.#requests;
    const hasJobs = this.program.guarantee.lostPerKill !== undefined;
    const isServed = ({ number, values }: Answer): boolean =>
      number >= first && values !== undefined && (!hasJobs || this.done.includes(number));
    return () => this.answers.some(isServed);
  }

  async #ask(client: ApplicationProcess, isRush: () => boolean): Promise<void> {
    while (this.#isLoaded) {
      const number = this.#requests;
      this.#requests += 1;
      const [outcome, ...words] = (await client.ask(number)).trim().split(' ');
      const isOk = outcome === '@ok';
      this.answers.push({ number, values: isOk ? words.map(Number) : undefined });
      if (number - (this.done.at(-1) ?? number) > BACKLOG_MAX) await pause(BACKLOG_PAUSE_MS);
      else if (!isOk || !isRush()) await pause(PAUSE_MS);
    }
  }

  #hear(line: string): void {
    if (line.startsWith('@done ')) this.done.push(Number(line.slice('@done '.length)));
    else if (!line.startsWith('@ok')) this.#lines.push(`${new Date().toISOString()} ${line}`);
  }
}
