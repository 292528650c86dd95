/** One process of a program, with its children. Like a pod, it is restarted when it exits. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { CommandLine } from './languages.ts';

const RESTART_DELAY_MS = 500;

const running = new Set<ApplicationProcess>();
process.once('exit', () => {
  for (const each of running) each.stop();
});
// The processes have their own process groups, which Ctrl-C does not reach.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));

export class ApplicationProcess {
  starts = 0;
  readonly #spawn: () => ChildProcessWithoutNullStreams;
  readonly #onLine: (line: string) => void;
  #child: ChildProcessWithoutNullStreams | undefined;
  #answer: ((line: string) => void) | undefined;

  constructor([file, ...args]: CommandLine, cwd: string, port: number, onLine: (line: string) => void) {
    const env = { ...process.env, REDIS_PORT: String(port), PYTHONDONTWRITEBYTECODE: '1' };
    this.#spawn = () => spawn(file, args, { cwd, env, detached: true });
    this.#onLine = onLine;
    running.add(this);
    this.#start();
  }

  /** Resolves with the line that begins with `@ok` or `@failed`. */
  async ask(number: number): Promise<string> {
    return await new Promise((resolve) => {
      this.#answer = resolve;
      if (this.#child === undefined) resolve('@failed the process is not running');
      else this.#child.stdin.write(`${number}\n`);
    });
  }

  kill(): void {
    const pid = this.#child?.pid;
    this.#child = undefined;
    try {
      if (pid !== undefined) process.kill(-pid, 'SIGKILL');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
  }

  stop(): void {
    running.delete(this);
    this.kill();
  }

  #start(): void {
    if (!running.has(this)) return;
    const child = this.#spawn();
    this.#child = child;
    this.starts += 1;
    for (const input of [child.stdout, child.stderr])
      createInterface({ input }).on('line', (line) => this.#hear(line));
    child.stdin.on('error', (error) => this.#onLine(String(error)));
    child.once('exit', (code, signal) => {
      this.kill();
      this.#hear(`@failed the process ended with ${signal ?? code}`);
      setTimeout(() => this.#start(), RESTART_DELAY_MS);
    });
  }

  #hear(line: string): void {
    this.#onLine(line);
    if (/^@(?:ok|failed)/.test(line)) this.#answer?.(line);
  }
}
