/** A program that runs beside a test. */
import { type ChildProcess, spawn } from 'node:child_process';
import type { Environment } from '../../../scripts/stages/stage.ts';

/** Enough for the reason of a failure. */
const OUTPUT_CHARACTERS_MAX = 8_000;

export class BackgroundProgram {
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown>;
  #output = '';

  constructor(program: string, args: readonly string[], environment: Environment = {}) {
    this.#child = spawn(program, args, { env: { ...process.env, ...environment } });
    const keep = (text: Buffer | Error): void => {
      this.#output = (this.#output + String(text)).slice(-OUTPUT_CHARACTERS_MAX);
    };
    this.#child.on('error', keep);
    this.#child.stdout?.on('data', keep);
    this.#child.stderr?.on('data', keep);
    this.#closed = new Promise((resolve) => this.#child.once('close', resolve));
  }

  /** The end of what the program has printed. */
  get output(): string {
    return this.#output;
  }

  requireRunning(): void {
    const { exitCode, signalCode, spawnargs } = this.#child;
    const end = exitCode ?? signalCode;
    if (end !== null) throw new Error(`${spawnargs.join(' ')} ended with ${end}:\n${this.#output}`);
  }

  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#closed;
  }
}
