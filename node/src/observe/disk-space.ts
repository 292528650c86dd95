/**
 * Reads the size of the file system, with a timeout. On a hung disk even `statfs` can block, and that is when
 * the other metrics matter most.
 */
import type { StatsFs } from 'node:fs';
import { statfs } from 'node:fs/promises';

/** Well below any scrape timeout. */
const ANSWER_MS_MAX = 500;

export class DiskSpace {
  readonly #directory: string;
  readonly #statfs: (directory: string) => Promise<StatsFs>;
  /** Only one call is in flight, because each hung call occupies one of the few threads in the I/O pool. */
  #underWay: Promise<StatsFs | undefined> | undefined;
  #latest: StatsFs | undefined;

  /** `ask` has the signature of `statfs`. */
  constructor(directory: string, ask: (directory: string) => Promise<StatsFs> = statfs) {
    this.#directory = directory;
    this.#statfs = ask;
  }

  /** The latest answer, or zeros before the first. Space that is reserved for root counts as used. */
  get usage(): { readonly diskUsedBytes: number; readonly diskTotalBytes: number } {
    const { blocks = 0, bavail = 0, bsize = 0 } = this.#latest ?? {};
    return { diskUsedBytes: (blocks - bavail) * bsize, diskTotalBytes: blocks * bsize };
  }

  /** Returns undefined if the call fails or times out. */
  async ask(): Promise<StatsFs | undefined> {
    this.#underWay ??= this.#begin().finally(() => (this.#underWay = undefined));
    const { promise: late, resolve } = Promise.withResolvers<undefined>();
    const timer = setTimeout(resolve, ANSWER_MS_MAX, undefined);
    try {
      return await Promise.race([this.#underWay, late]);
    } finally {
      clearTimeout(timer);
    }
  }

  async #begin(): Promise<StatsFs | undefined> {
    try {
      this.#latest = await this.#statfs(this.#directory);
      return this.#latest;
    } catch {
      // The file system does not report it: the metrics are omitted.
      return undefined;
    }
  }
}
