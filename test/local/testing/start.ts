/** `npm start` as a process, for one test. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { TestContext } from 'node:test';
import { eventually, inTime } from '../../../node/lib/testing/eventually.ts';
import { hasFailed } from '../../testing/has-failed.ts';

export const PROGRAM = path.join(import.meta.dirname, '../../../node/local/main.ts');
export const ROOT = path.join(import.meta.dirname, '../../..');

export class Start {
  readonly lines: string[] = [];
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown[]>;

  constructor(
    t: TestContext,
    options: readonly string[],
    [command, first]: readonly [string, string[]] = [process.execPath, [PROGRAM]],
  ) {
    const child = spawn(command, [...first, ...options], {
      cwd: ROOT,
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.#child = child;
    this.#closed = once(child, 'close');
    for (const input of [child.stdout, child.stderr])
      createInterface({ input }).on('line', (line) => this.lines.push(line));
    // The replicas exit with their parent, however it is terminated.
    t.after(() => {
      child.kill('SIGKILL');
      if (hasFailed(t)) console.error(this.lines.join('\n'));
    });
  }

  get pid(): number {
    assert(this.#child.pid !== undefined);
    return this.#child.pid;
  }

  /** The process ids of the replicas and other programs that it has started. */
  get pids(): number[] {
    return this.lines.flatMap((line) => {
      const [, pid] =
        /^(?:(?:\[shard \d+\] )?replica \d|gateway|replicator) started, pid (\d+)$/.exec(line) ?? [];
      return pid === undefined ? [] : [Number(pid)];
    });
  }

  async line(pattern: RegExp): Promise<RegExpExecArray> {
    return await eventually(
      () => `${String(pattern)} in\n${this.lines.join('\n')}`,
      () => this.lines.map((line) => pattern.exec(line)).find((match) => match !== null),
    );
  }

  /** Sends Ctrl-C, and returns the exit code. */
  async interrupt(): Promise<unknown> {
    this.#child.kill('SIGINT');
    return await this.exitCode();
  }

  async exitCode(): Promise<unknown> {
    const [code] = await inTime('it ends', this.#closed);
    return code;
  }
}
