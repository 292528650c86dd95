/**
 * Runs one replica, a gateway or a replicator as a child process, and restarts it when it exits.
 *
 * The replica's standard input is a pipe from this process. When this process exits, even through kill -9,
 * the kernel closes the pipe and the replica exits too. The replica has its own process group, so that Ctrl-C
 * in the terminal reaches only this process, which then stops the replicas.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { backoffMs, type BackoffPolicy } from '../lib/retry/backoff.ts';
import { memoryLimitBytes } from '../lib/memory-limit.ts';

/** As in `bin/replica-runtime.mjs`: with these, glibc returns the memory of freed buffers. */
const ALLOCATOR_SETTINGS = { MALLOC_MMAP_THRESHOLD_: '66560', MALLOC_TRIM_THRESHOLD_: '4194304' };
const AMPLE_ALLOCATOR_SETTINGS = { MALLOC_MMAP_THRESHOLD_: '1572864', MALLOC_TRIM_THRESHOLD_: '33554432' };
/** Without a share, the machine is assumed to hold this many replicas. */
const USUAL_REPLICAS = 3;
const AMPLE_MEMORY_BYTES = 4 * 1024 ** 3;

export type ReplicaProcessEvent =
  | { readonly kind: 'started'; readonly index: number; readonly pid: number }
  | { readonly kind: 'line'; readonly index: number; readonly text: string }
  | { readonly kind: 'died'; readonly index: number; readonly pid: number; readonly how: string }
  | { readonly kind: 'restarting'; readonly index: number; readonly delayMs: number }
  | { readonly kind: 'givenUp'; readonly index: number; readonly reason: string };

export interface ReplicaProcessOptions {
  readonly index: number;
  /** The arguments of Node.js: its options, the file of the program, and that program's arguments. */
  readonly command: readonly string[];
  readonly restart: boolean;
  /** Added to the environment of this process. */
  readonly environment?: Readonly<Record<string, string>> | undefined;
}

/** A replica that exits sooner than this will probably exit again for the same reason. */
const QUICK_EXIT_MS = 5_000;
/** The restart after the second quick exit in a row waits this long, and each further one twice as long. */
const RESTART_BACKOFF: BackoffPolicy = { initialMs: 250, maxMs: 5_000, jitter: 'none' };
/** A replica is killed if it takes longer than this to shut down. Its own timeouts are shorter. */
const SHUTDOWN_MS_MAX = 10_000;

/** Exit codes after which a restart does not help. */
const PERMANENT_EXITS: Readonly<Record<number, string>> = {
  2: 'its options are invalid',
  3: 'its data directory is damaged or in use',
  4: 'it was removed from its cluster',
  5: 'its data directory was restored from an old copy, or is in use by another replica',
  6: 'its cluster uses features of a newer release',
};

export class ReplicaProcess {
  readonly index: number;
  #options: ReplicaProcessOptions;
  readonly #observe: (event: ReplicaProcessEvent) => void;
  #child: ChildProcess | undefined;
  #startedAt = 0;
  #quickExits = 0;
  #isCrashTest = false;
  #stopping = false;
  #restartTimer: NodeJS.Timeout | undefined;

  constructor(options: ReplicaProcessOptions, observe: (event: ReplicaProcessEvent) => void) {
    this.index = options.index;
    this.#options = options;
    this.#observe = observe;
  }

  /** Undefined while no process runs. */
  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /** Sets the arguments for the next start. */
  setCommand(command: readonly string[]): void {
    this.#options = { ...this.#options, command };
  }

  start(): void {
    assert(this.#child === undefined, 'one process for each replica');
    const child = spawn(process.execPath, this.#options.command, {
      detached: true,
      // The logs are read by a person.
      env: {
        PAXOSKV_LOG_FORMAT: 'text',
        ...allocatorSettings(this.#options.command),
        ...process.env,
        ...this.#options.environment,
      },
      stdio: ['pipe', 'pipe', 'pipe'],
    });
    this.#child = child;
    this.#startedAt = performance.now();
    this.#isCrashTest = false;
    const { index } = this;
    for (const output of [child.stdout, child.stderr]) {
      createInterface({ input: output }).on('line', (text) => this.#observe({ kind: 'line', index, text }));
    }
    // 'close' comes after the last line of output; 'error' alone means that the process did not start.
    child.once('error', (error) => this.#ended(child.pid ?? 0, error.message, undefined));
    child.once('close', (code, signal) => {
      this.#ended(child.pid ?? 0, signal ?? `exit code ${code}`, code ?? undefined);
    });
    if (child.pid !== undefined) this.#observe({ kind: 'started', index, pid: child.pid });
  }

  /** Kills the process with kill -9. It is then restarted. */
  crash(): void {
    this.#isCrashTest = true;
    this.#child?.kill('SIGKILL');
  }

  /** Stops the process permanently with SIGTERM, followed by SIGKILL if it takes too long. */
  async stop(): Promise<void> {
    this.#stopping = true;
    clearTimeout(this.#restartTimer);
    const child = this.#child;
    if (child === undefined) return;
    const closed = new Promise<void>((resolve) => {
      child.once('close', () => resolve());
    });
    child.kill('SIGTERM');
    const killTimer = setTimeout(() => child.kill('SIGKILL'), SHUTDOWN_MS_MAX);
    await closed;
    clearTimeout(killTimer);
  }

  #ended(pid: number, how: string, code: number | undefined): void {
    if (this.#child === undefined) return;
    this.#child = undefined;
    if (this.#stopping) return;
    const { index } = this;
    this.#observe({ kind: 'died', index, pid, how });

    const permanent = code === undefined ? undefined : PERMANENT_EXITS[code];
    if (permanent !== undefined) this.#observe({ kind: 'givenUp', index, reason: permanent });
    else if (!this.#options.restart) this.#observe({ kind: 'givenUp', index, reason: '--no-restart' });
    else this.#restartLater();
  }

  #restartLater(): void {
    const quick = !this.#isCrashTest && performance.now() - this.#startedAt < QUICK_EXIT_MS;
    this.#quickExits = quick ? this.#quickExits + 1 : 0;
    const delayMs = this.#quickExits < 2 ? 0 : backoffMs(this.#quickExits - 2, RESTART_BACKOFF);
    this.#observe({ kind: 'restarting', index: this.index, delayMs });
    this.#restartTimer = setTimeout(() => this.start(), delayMs);
  }
}

function allocatorSettings(command: readonly string[]): Readonly<Record<string, string>> {
  const isLimited = command.some((argument) => argument.startsWith('--memory-limit'));
  const share = /--memory-share=(\d+)/.exec(command.join(' '))?.[1];
  const memoryBytes = share === undefined ? memoryLimitBytes() / USUAL_REPLICAS : Number(share);
  return isLimited || memoryBytes < AMPLE_MEMORY_BYTES ? ALLOCATOR_SETTINGS : AMPLE_ALLOCATOR_SETTINGS;
}
