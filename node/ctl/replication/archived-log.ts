/** Reads the log of a primary from its archive. */
import type { FollowingStatus } from '../../lib/admin-api/replication.ts';
import { entryChecksum } from '../../src/codec/wal-record.ts';
import type { Slot } from '../../src/paxos/ballot.ts';
import { isEmpty, joined, type LogSpan } from '../archive/catalog.ts';
import { ClusterArchive, type Warn } from '../archive/cluster-archive.ts';
import type { Destination } from '../archive/destination.ts';
import { inOrder } from '../archive/in-order.ts';
import { CannotFollow, otherHistory, RESEED } from './cannot-follow.ts';
import type { TimeReading } from './current-at.ts';
import type { TimedExcerpt } from './log-source.ts';

/** A listing begins this many files before the standby's position, because two archivers' files overlap. */
const FILES_BEHIND = 4;
/** The search for those files goes back this many times further with each listing. */
const SEARCH_FACTOR = 16;

export class ArchivedLog {
  readonly archive: ClusterArchive;
  readonly url: string;
  /** The first slots of the files in the last listing that have entries, and the end of that listing. */
  #listed: { readonly firsts: readonly Slot[]; readonly last: Slot } = { firsts: [], last: 0 };
  /** The position for which the whole log was listed in search of a missing file. */
  #searched: Slot | undefined;
  /** The last slot that was read. A standby at any other slot is compared with the archive first. */
  #reached: Slot | undefined;
  /** The time of the last file that was read. */
  #reachedMs = 0;

  constructor(destination: Destination, primary: string, warn: Warn) {
    this.archive = new ClusterArchive(destination, primary, warn);
    this.url = destination.url;
  }

  /** A `LogSource` that ends with the newest file. */
  async *read(start: FollowingStatus): AsyncGenerator<TimedExcerpt, void> {
    const { primary } = start;
    const listed = await this.filesAround(start.slot);
    const primarySlot = joined(listed).at(-1)?.last ?? 0;
    const files = listed.filter(
      ({ last, timeMs }) =>
        last > start.slot || (last === start.slot && (this.#reached !== last || timeMs > this.#reachedMs)),
    );
    let through = start.slot;
    for await (const [span, file] of inOrder(
      files,
      async (each) => [each, await this.archive.readLogFile(each)] as const,
    )) {
      if (span.first > through + 1) break;
      // A file of another archiver may have the same slots.
      if (file === undefined || span.last < through) continue;
      const { entries, digest, leadMs } = file;
      const known = entries[start.slot - span.first];
      if (known !== undefined && start.checksum !== null && entryChecksum(known) !== start.checksum)
        throw otherHistory(this.url, start.slot);
      through = span.last;
      this.#reached = through;
      this.#reachedMs = span.timeMs;
      const reading = readingOf(span.timeMs, leadMs);
      yield { primary, entries, through, digest, completeThroughMs: span.timeMs, reading, primarySlot };
    }
    if (through < primarySlot)
      throw new CannotFollow(
        'gap',
        `the log in ${this.url} is damaged or missing at slot ${through + 1}`,
        RESEED,
      );
  }

  /** Lists the files after a slot, and a few before it. Throws `CannotFollow` if there is no file at all. */
  async filesAround(slot: Slot): Promise<LogSpan[]> {
    const behind = (): Slot | undefined =>
      this.#listed.firsts.filter((first) => first <= slot).at(-FILES_BEHIND);
    const wasListed = slot <= this.#listed.last;
    let from = wasListed ? (behind() ?? 0) : Math.max(0, slot - SEARCH_FACTOR);
    let files = await this.#list(from);
    while (from > 0 && behind() === undefined) {
      from = Math.max(0, slot - (slot - from + 1) * SEARCH_FACTOR);
      files = await this.#list(from);
    }
    const next = joined(files).find(({ last }) => last > slot);
    if (from > 0 && next !== undefined && next.first > slot + 1 && this.#searched !== slot) {
      files = await this.#list(0);
      this.#searched = slot;
    }
    if (files.length > 0) return files;
    throw new CannotFollow(
      'cluster',
      `${this.url} has no log of cluster ${this.archive.cluster}, which the standby follows`,
      "set --archive to the --to value of the primary's archiver",
    );
  }

  async #list(from: Slot): Promise<LogSpan[]> {
    const files = await this.archive.listLog(from);
    const firsts = files.filter((file) => !isEmpty(file)).map(({ first }) => first);
    this.#listed = { firsts, last: joined(files).at(-1)?.last ?? 0 };
    return files;
  }
}

/**
 * Nobody answers at an archive, so the age of a file can only be measured with wall clocks: those of the
 * archiver and of this process. Both are right again as soon as they are corrected, unlike a log time.
 */
function readingOf(logTimeMs: number, leadMs = 0): TimeReading {
  const ageMs = Math.max(0, Date.now() - (logTimeMs - leadMs));
  return { logTimeMs, atMs: performance.now() - ageMs };
}
