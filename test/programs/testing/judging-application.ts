/** An application that checks its own results, and says in `@failed` what it has seen. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { ApplicationProcess } from './application-process.ts';
import { type CommandLine, folderOf, type Language } from './languages.ts';

/** It exceeds the applications' own timeouts, whose messages say more. */
const ANSWER_MS_MAX = 90_000;
/** The applications share the processors with the replicas. */
const REQUEST_INTERVAL_MS = 200;
const OUTPUT_LINES_MAX = 20;

export interface Application {
  readonly language: Language;
  readonly command: CommandLine;
}

export const inJava = (libraries: string, file: string): Application => ({
  language: 'java',
  command: ['java', '-XX:TieredStopAtLevel=1', '-cp', libraries, file],
});

export const inNode = (...args: readonly string[]): Application => ({
  language: 'node',
  command: [process.execPath, ...args],
});

export class JudgingApplication {
  readonly #process: ApplicationProcess;
  readonly #output: string[] = [];

  constructor(t: TestContext, { language, command }: Application, port: number) {
    this.#process = new ApplicationProcess(command, folderOf(language), port, (line) => {
      if (!line.startsWith('@') && this.#output.length < OUTPUT_LINES_MAX) this.#output.push(line);
    });
    t.after(() => this.stop());
  }

  /** Returns the words after `@ok`, or throws with the reason of the failure and the application's output. */
  async ask(number: number): Promise<string> {
    const late = Promise.withResolvers<string>();
    const timer = setTimeout(() => late.resolve(`@failed no answer in ${ANSWER_MS_MAX} ms`), ANSWER_MS_MAX);
    const answer = await Promise.race([this.#process.ask(number), late.promise]);
    clearTimeout(timer);
    assert(answer.startsWith('@ok'), [`request ${number}: ${answer}`, ...this.#output].join('\n'));
    return answer.slice('@ok'.length).trim();
  }

  stop(): void {
    this.#process.stop();
  }
}

/** Sends one request after the other to an application, until one fails. */
export class SteadyRequests {
  readonly #application: JudgingApplication;
  readonly #sending: Promise<void>;
  #answered = 0;
  #lastAnswer = '';
  #failure: string | undefined;
  #isEnded = false;

  /** `phase` describes what the test is doing to the cluster. */
  constructor(application: JudgingApplication, phase: () => string) {
    this.#application = application;
    this.#sending = this.#send(phase);
  }

  /** Waits for a request that begins after this call, unless one has failed. */
  async progress(): Promise<void> {
    const wanted = this.#answered + 2;
    const isDone = (): boolean => this.#answered >= wanted || this.#failure !== undefined;
    await eventually('the application answers', isDone, 3 * ANSWER_MS_MAX);
  }

  /** Throws if a request has failed, and otherwise returns a summary. */
  async finish(): Promise<string> {
    this.#isEnded = true;
    await this.#sending;
    if (this.#failure !== undefined) assert.fail(this.#failure);
    return `${this.#answered} requests${this.#lastAnswer === '' ? '' : `; ${this.#lastAnswer}`}`;
  }

  async #send(phase: () => string): Promise<void> {
    while (!this.#isEnded) {
      const began = phase();
      try {
        this.#lastAnswer = await this.#application.ask(this.#answered);
      } catch (error) {
        this.#failure = `sent in the phase "${began}", failed in "${phase()}": ${(error as Error).message}`;
        return this.#application.stop();
      }
      this.#answered += 1;
      await pause(REQUEST_INTERVAL_MS);
    }
  }
}
