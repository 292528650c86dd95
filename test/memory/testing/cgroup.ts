/**
 * Memory cgroups of version 1 or 2, created near the group of this process. No existing group is changed.
 */
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { THOROUGH } from '../../../node/lib/testing/thorough.ts';
import { cgroupFigure, CgroupUnavailable, createCgroup } from '../../testing/own-cgroup.ts';

const FILES = {
  1: { limit: 'memory.limit_in_bytes', swap: 'memory.memsw.limit_in_bytes', events: 'memory.oom_control' },
  2: { limit: 'memory.max', swap: 'memory.swap.max', events: 'memory.events' },
} as const;

const CHILD = 'child';

export class MemoryCgroup {
  readonly #directory: string;
  readonly #version: 1 | 2;

  /** @throws {CgroupUnavailable} */
  constructor(name: string, limitBytes: number) {
    const { directory, version } = createCgroup('memory', name);
    this.#directory = directory;
    this.#version = version;
    this.resize(limitBytes);
  }

  resize(limitBytes: number): void {
    const version = this.#version;
    const files = FILES[version];
    // Version 1 rejects a limit above that of memory and swap.
    if (version === 1 && existsSync(this.#file(files.swap))) writeFileSync(this.#file(files.swap), '-1');
    writeFileSync(this.#file(files.limit), String(limitBytes));
    // Swap would hide an excess. Version 1 limits memory and swap together.
    if (existsSync(this.#file(files.swap)))
      writeFileSync(this.#file(files.swap), String(version === 1 ? limitBytes : 0));
  }

  /** Does what Docker's `--memory-reservation` does. */
  reserve(bytes: number): void {
    writeFileSync(
      this.#file(this.#version === 1 ? 'memory.soft_limit_in_bytes' : 'memory.low'),
      String(bytes),
    );
  }

  /** Returns a command that runs `command` in this group from its first instruction on. */
  enclose(command: readonly string[]): string[] {
    return ['sh', '-c', 'echo $$ > "$0" && exec "$@"', this.#file('cgroup.procs'), ...command];
  }

  /** Like `enclose`, but in a group below this one, which has no limit of its own. */
  encloseBelow(command: readonly string[]): string[] {
    mkdirSync(this.#file(CHILD), { recursive: true });
    return this.enclose(command).with(3, this.#file(`${CHILD}/cgroup.procs`));
  }

  /** The memory that the kernel cannot reclaim by dropping pages of files. */
  get anonymousBytes(): number {
    return this.#figure('memory.stat', this.#version === 1 ? 'rss' : 'anon');
  }

  get kills(): number {
    return this.#figure(FILES[this.#version].events, 'oom_kill');
  }

  get isEmpty(): boolean {
    const files = ['cgroup.procs', `${CHILD}/cgroup.procs`].map((name) => this.#file(name));
    return files.every((file) => !existsSync(file) || readFileSync(file, 'utf8') === '');
  }

  /** All processes in the group must have exited. */
  remove(): void {
    if (existsSync(this.#file(CHILD))) rmdirSync(this.#file(CHILD));
    rmdirSync(this.#directory);
  }

  #figure(file: string, name: string): number {
    return cgroupFigure(this.#file(file), name);
  }

  #file(name: string): string {
    return path.join(this.#directory, name);
  }
}

/** Returns false if cgroups can be created. A thorough run fails without them. */
export function reasonToSkip(): string | false {
  try {
    new MemoryCgroup(`paxoskv-${process.pid}`, 256 * 2 ** 20).remove();
    return false;
  } catch (error) {
    if (THOROUGH || !(error instanceof CgroupUnavailable)) throw error;
    return `SKIPPED, nothing was tested: ${error.message}`;
  }
}
