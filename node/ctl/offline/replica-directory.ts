/** Reads a replica's directory with the same code that a replica starts with, but without modifying it. */
import { type Ballot, compareBallots, type ReplicaId, type Slot } from '../../src/paxos/ballot.ts';
import type { Entry } from '../../src/paxos/entry.ts';
import { toPromise } from '../../src/storage/to-promise.ts';
import type { File, Files } from '../../src/storage/files/files.ts';
import { LogReader } from '../../src/storage/log-reader.ts';
import { type LossCheck, type Recovery, recover } from '../../src/storage/recovery.ts';
import { snapshotSlot } from '../../src/storage/snapshot/file-name.ts';
import { refused } from '../../lib/cli/failure.ts';

/** The size of one read. */
const READ_BYTES = 4 * 1024 * 1024;

export class ReplicaDirectory {
  /** The path as the user gave it. */
  readonly name: string;
  readonly files: Files;
  readonly replica: ReplicaId;
  readonly cluster: string | undefined;
  /** The highest ballot that the replica has promised or accepted an entry in. */
  readonly highestBallot: Ballot;
  /** Every slot up to this one is known to be chosen. */
  readonly chosen: Slot;
  /** The last entry written for each slot above `chosen`, in slot order. */
  readonly accepted: readonly Entry[];
  /** The slot of the newest complete snapshot, or 0 if there is none. */
  readonly covered: Slot;
  /** The lowest slot that the log holds; 0 when it holds none. */
  readonly firstSlot: Slot;
  readonly recovery: Recovery;
  /** See `salvage`. */
  damage: readonly string[] = [];
  readonly #reader: LogReader;

  private constructor(name: string, files: Files, replica: ReplicaId, covered: Slot, recovery: Recovery) {
    this.name = name;
    this.files = files;
    this.replica = replica;
    this.cluster = recovery.cluster;
    this.chosen = recovery.chosen;
    this.accepted = recovery.entries;
    this.covered = covered;
    this.firstSlot = recovery.index.lowest;
    this.recovery = recovery;
    this.highestBallot = recovery.entries.reduce(
      (highest, { ballot }) => (compareBallots(ballot, highest) > 0 ? ballot : highest),
      recovery.promised,
    );
    this.#reader = new LogReader(files, recovery.index);
  }

  /**
   * Fails with `Corruption` if a replica would refuse to start, or with `CommandFailure` if there is no log.
   * A log that has lost its end is refused only with `lossCheck`.
   */
  static async open(name: string, files: Files, lossCheck?: LossCheck): Promise<ReplicaDirectory> {
    const names = await toPromise<string[]>((done) => files.list(done));
    const covered = Math.max(0, ...names.map((each) => snapshotSlot(each) ?? 0));
    const recovery = await toPromise<Recovery>((done) => recover(files, covered, done, lossCheck));
    const { replica } = recovery;
    const held = recovery.current === undefined ? [] : [recovery.current.file];
    for (const file of [...held, ...recovery.spares.map((spare) => spare.file)]) await close(file);
    if (replica !== undefined) return new ReplicaDirectory(name, files, replica, covered, recovery);
    throw refused(
      `${name} has no log of a replica`,
      'specify the directory of one replica, such as data/replica-0, which has files named log-000000000001 and up',
    );
  }

  /** Reads the entries of consecutive slots from `from` on: at least one, and none after `through`. */
  async read(from: Slot, through: Slot): Promise<readonly Entry[]> {
    return await toPromise<Entry[]>((done) => this.#reader.read(from, through, READ_BYTES, done));
  }

  async close(): Promise<void> {
    await toPromise<void>((done) => this.#reader.close(done));
  }
}

async function close(file: File): Promise<void> {
  await toPromise<void>((done) => file.close(done));
}
