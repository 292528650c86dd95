/** Finds, runs and stops third-party programs. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { accessSync, constants } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';

/** A load generator that takes longer is considered hung. This is several times the longest run. */
const TOOL_TIMEOUT_MS = 1_800_000;
const TOOL_OUTPUT_BYTES_MAX = 16 * 1024 * 1024;
const START_TIMEOUT_MS = 120_000;
const GOODBYE_MS = 5_000;
const POLL_MS = 50;

const launchers = new AsyncLocalStorage<readonly string[]>();

/** Puts the words of `launcher` before the command of every tool and server that `work` starts. */
export function launchedBy<T>(launcher: readonly string[], work: () => T): T {
  return launchers.run(launcher, work);
}

function commandOf(program: string, args: readonly string[]): [program: string, args: string[]] {
  const [first = program, ...rest] = [...(launchers.getStore() ?? []), program, ...args];
  return [first, rest];
}

/** `program` is a path, or a name to look for on PATH. */
export function isInstalled(program: string): boolean {
  const folders = program.includes(path.sep) ? [''] : (process.env['PATH'] ?? '').split(path.delimiter);
  return folders.some((folder) => {
    try {
      accessSync(path.join(folder, program), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}

/**
 * Runs a program to completion and returns its standard output. If it fails, the error includes its message.
 */
export async function runTool(program: string, args: readonly string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(...commandOf(program, args), {
    timeout: TOOL_TIMEOUT_MS,
    maxBuffer: TOOL_OUTPUT_BYTES_MAX,
    killSignal: 'SIGKILL',
  });
  return stdout;
}

/** A third-party server that runs as a child process. */
export class ServerProcess {
  readonly #program: string;
  readonly #child: ChildProcess;
  readonly #closed: Promise<void>;
  #running = true;

  constructor(program: string, args: readonly string[]) {
    this.#program = program;
    // The server gets its own session, like each PaxosKV replica, because Linux shares a busy CPU among
    // sessions.
    this.#child = spawn(...commandOf(program, args), {
      detached: true,
      stdio: ['ignore', 'ignore', 'inherit'],
    });
    this.#closed = new Promise((resolve) => {
      const ended = () => {
        this.#running = false;
        resolve();
      };
      this.#child.once('exit', ended).once('error', ended);
    });
  }

  get isRunning(): boolean {
    return this.#running;
  }

  get pid(): number {
    this.assertRunning();
    return this.#child.pid as number;
  }

  /** Throws if the server has exited, because its measurements would be invalid. */
  assertRunning(): void {
    if (!this.#running || this.#child.pid === undefined) throw new Error(`${this.#program} has exited`);
  }

  /** Sends SIGKILL, and resolves when the process has exited. */
  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#closed;
  }

  async stop(): Promise<void> {
    if (!this.#running) return;
    this.#child.kill('SIGTERM');
    const impatience = setTimeout(() => this.#child.kill('SIGKILL'), GOODBYE_MS);
    await this.#closed;
    clearTimeout(impatience);
  }
}

/** Polls until the result is not undefined. */
export async function until<T>(what: string, ask: () => Promise<T | undefined>): Promise<T> {
  const deadline = performance.now() + START_TIMEOUT_MS;
  for (;;) {
    const answer = await ask();
    if (answer !== undefined) return answer;
    if (performance.now() > deadline)
      throw new Error(`timed out after ${START_TIMEOUT_MS} ms waiting until ${what}`);
    await pause(POLL_MS);
  }
}
