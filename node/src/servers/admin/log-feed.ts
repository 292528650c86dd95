/**
 * Lets readers of the log wait for new entries, and serves those from memory. It does no work and holds no
 * buffer unless a reader has waited recently.
 */
import { entryRecord } from '../../codec/wal-record.ts';
import type { Slot } from '../../paxos/ballot.ts';
import type { ReadonlyWindow } from '../../paxos/window.ts';
import { RecentEntries } from './recent-entries.ts';

/**
 * Waiting readers are answered at most this often. A response costs as much as dozens of writes, so a nearby
 * standby must not get one for every slot.
 */
const ANSWER_INTERVAL_MS = 20;
/** This much is worth a response at any time. */
const WORTHWHILE_BYTES = 512 * 1024;
/** This covers a round trip between continents at 20 MiB/s. A reader that is further behind uses the disk. */
const RECENT_BYTES = 4 * 1024 * 1024;
/** The buffer is freed when no reader has waited for this long. */
const UNUSED_MS = 10_000;

export interface FedReplica {
  readonly applier: { readonly applied: Slot };
  readonly core: { readonly window: Pick<ReadonlyWindow, 'get'> };
}

interface Reader {
  readonly from: Slot;
  readonly resume: () => void;
  readonly timeout: NodeJS.Timeout;
}

export class LogFeed {
  readonly #replica: FedReplica;
  readonly #readers = new Set<Reader>();
  #recent: RecentEntries | undefined;
  #unusedTimer: NodeJS.Timeout | undefined;
  /** Set for `ANSWER_INTERVAL_MS` after readers were answered. */
  #pause: NodeJS.Timeout | undefined;

  constructor(replica: FedReplica) {
    this.#replica = replica;
  }

  /** Must be called after slots were applied, before the core drops their entries. */
  noteApplied(): void {
    if (this.#recent === undefined) return;
    this.#copyInto(this.#recent);
    if (this.#pause === undefined) this.#answerReaders();
  }

  /** Calls `resume` soon after slot `from` has been applied, and after `waitMs` at the latest. */
  wait(from: Slot, waitMs: number, resume: () => void): void {
    this.#recent ??= new RecentEntries(RECENT_BYTES, this.#replica.applier.applied);
    clearTimeout(this.#unusedTimer);
    this.#unusedTimer = setTimeout(() => (this.#recent = undefined), UNUSED_MS).unref();
    if ((this.#recent.bytesFrom(from) ?? Infinity) >= WORTHWHILE_BYTES) return resume();
    const reader: Reader = { from, resume, timeout: setTimeout(() => this.#answer(reader), waitMs) };
    this.#readers.add(reader);
    this.noteApplied();
  }

  /** Returns the records from `from` to the last applied slot, or undefined if they are not in memory. */
  read(from: Slot): Buffer | undefined {
    if (this.#recent === undefined) return undefined;
    this.#copyInto(this.#recent);
    return this.#recent.read(from);
  }

  #copyInto(recent: RecentEntries): void {
    const { applier, core } = this.#replica;
    while (recent.last < applier.applied) {
      const entry = core.window.get(recent.last + 1);
      // A snapshot from a peer has replaced the missing entries.
      if (entry === undefined) recent.skipThrough(applier.applied);
      else recent.add(entryRecord(entry));
    }
  }

  #answerReaders(): void {
    for (const reader of this.#readers) {
      if (reader.from > this.#replica.applier.applied) continue;
      this.#answer(reader);
      this.#pause ??= setTimeout(() => {
        this.#pause = undefined;
        this.#answerReaders();
      }, ANSWER_INTERVAL_MS);
    }
  }

  #answer(reader: Reader): void {
    this.#readers.delete(reader);
    clearTimeout(reader.timeout);
    // The replica must not be called from within its own turn.
    process.nextTick(reader.resume);
  }
}
