/** Runs each command of `paxosctl` in a memory cgroup of its own, and prints its duration and its peak. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { PROGRAM, withoutOurs } from '../../testing/paxosctl.ts';
import { poll } from '../../testing/poll.ts';
import { MemoryCgroup } from './cgroup.ts';

const MIB = 1024 * 1024;
const SAMPLE_MS = 20;
/** Only a failing run reaches this timeout. */
export const WAIT_MS_MAX = 3_600_000;

export class LimitedPaxosctl {
  readonly #directory: string;
  readonly #limitBytes: number;
  readonly #runs = new Map<ChildProcess, Promise<unknown>>();

  /** The directory is the working directory of the commands, and their `TMPDIR`. */
  constructor(directory: string, limitBytes: number) {
    this.#directory = directory;
    this.#limitBytes = limitBytes;
  }

  /** Asserts that the command succeeds. */
  async run(...args: string[]): Promise<void> {
    await this.read(args, text);
  }

  /** Like `run`, and passes the standard output to `consume`. */
  async read(
    args: readonly string[],
    consume: (texts: AsyncIterable<string>) => Promise<unknown>,
  ): Promise<void> {
    const { child, ended } = this.#spawn(args);
    const consumed = consume(child.stdout.setEncoding('latin1'));
    await Promise.allSettled([consumed]);
    // The failure of the command explains an incomplete output, but a consumer that fails also ends the command.
    const problem = await ended;
    await consumed.catch((cause: unknown) =>
      assert.fail(new Error(problem ?? 'the output is wrong', { cause })),
    );
    assert.equal(problem, undefined);
  }

  /** Starts a command that runs until it is stopped. */
  start(...args: string[]) {
    const { child, ended } = this.#spawn(args);
    const hasEnded = (): boolean => (child.exitCode ?? child.signalCode) !== null;
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (part: Buffer) => (output += part.toString()));
    return {
      async logged(pattern: RegExp): Promise<void> {
        await poll(`it logs ${pattern}`, async () => hasEnded() || pattern.test(output), WAIT_MS_MAX);
        assert.match(output, pattern);
      },
      async stop(): Promise<void> {
        child.kill('SIGTERM');
        assert.equal(await ended, undefined);
      },
    };
  }

  /** Kills the commands that still run. */
  async end(): Promise<void> {
    for (const child of this.#runs.keys()) child.kill('SIGKILL');
    await Promise.all(this.#runs.values());
  }

  /** `ended` resolves with a description of the failure, if there was one. */
  #spawn(args: readonly string[]) {
    const group = new MemoryCgroup(`paxoskv-${process.pid}-paxosctl-${this.#runs.size}`, this.#limitBytes);
    const [file = '', ...rest] = group.enclose([process.execPath, PROGRAM, ...args]);
    const env = { ...withoutOurs(process.env), TMPDIR: this.#directory };
    const child = spawn(file, rest, { cwd: this.#directory, env, timeout: WAIT_MS_MAX });
    const startMs = performance.now();
    let peakBytes = 0;
    let errors = '';
    child.stderr.on('data', (part: Buffer) => (errors += part.toString()));
    const sampler = setInterval(() => (peakBytes = Math.max(peakBytes, group.anonymousBytes)), SAMPLE_MS);
    const ended = once(child, 'close').then(() => {
      clearInterval(sampler);
      const command = `paxosctl ${args.filter((arg) => !/^--(?:endpoints|dir|address)=/.test(arg)).join(' ')}`;
      const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
      console.log(`${command}: ${seconds} s, with a peak of ${Math.round(peakBytes / MIB)} MiB`);
      const how = group.kills > 0 ? 'was OOM-killed' : `ended with ${child.exitCode ?? child.signalCode}`;
      group.remove();
      return child.exitCode === 0 ? undefined : `${command} ${how}: ${errors}`;
    });
    this.#runs.set(child, ended);
    return { child, ended };
  }
}
