/**
 * The snapshot files in a directory. An incomplete snapshot has a temporary name. It gets its final name only
 * when it is durable (sync, rename, sync of the directory), so every file with a final name is complete. At
 * most two of these are kept: the newest, and an older one while a peer reads it.
 *
 * The runs of a local snapshot are durable before it gets its name, and stay until a newer snapshot has one.
 */
import assert from 'node:assert/strict';
import { Corruption } from '../../../lib/errors.ts';
import type { HeldRuns } from '../../kv/heap/cold/held-runs.ts';
import type { Run } from '../../kv/heap/cold/run.ts';
import type { Slot } from '../../paxos/ballot.ts';
import { runName, runSerial } from '../cold/run-name.ts';
import { openFailure } from '../cold/run-verifier.ts';
import { isMissing } from '../failures.ts';
import type { Done, File, Files } from '../files/files.ts';
import {
  isWrittenName,
  receivedName,
  receivedSlot,
  snapshotName,
  snapshotSlot,
  writtenName,
} from './file-name.ts';
import { FORM_BYTES, isPortable } from './format/header.ts';
import { RECEIVED_SYNC_BYTES, SnapshotPart, WRITTEN_SYNC_BYTES } from './snapshot-part.ts';

export interface SnapshotFile {
  /** The last slot that the snapshot covers. */
  readonly slot: Slot;
  readonly bytes: number;
  /** True once the file has been found to differ from what was written. */
  readonly isDamaged: boolean;
  /** The runs that a local snapshot refers to, while it is the newest. Undefined for a portable snapshot. */
  readonly runs: Iterable<Run> | undefined;
}

interface CompleteSnapshot extends SnapshotFile {
  isDamaged: boolean;
  /** Whether another snapshot of the same slot may replace it. */
  isOutdated: boolean;
  runs: HeldRuns | undefined;
  readonly file: File;
}

export class Snapshots {
  readonly #files: Files;
  /** Ordered by ascending slot. */
  readonly #complete: CompleteSnapshot[] = [];
  /** Deleting a large file takes seconds, during which its space is not free yet. */
  readonly #removing = new Set<CompleteSnapshot>();
  /** The queue of publications. The first one is in progress. */
  readonly #publications: (() => void)[] = [];
  /** The slot of the partly received snapshot, which may be left from an earlier process or transfer. */
  #received: Slot | undefined;
  /** The names of the runs that earlier processes have left, until it is known which of them are needed. */
  #foundRuns: readonly string[] = [];

  private constructor(files: Files) {
    this.#files = files;
  }

  /** Finds the newest complete snapshot, and removes obsolete files. */
  static open(files: Files, done: Done<Snapshots>): void {
    const snapshots = new Snapshots(files);
    // The last process may have exited between a rename and its sync. Make durable what is about to be
    // listed.
    files.syncDirectory((syncError) => {
      if (syncError !== undefined) return done(syncError, snapshots);
      files.list((listError, names) => {
        if (listError !== undefined) return done(listError, snapshots);
        snapshots.#recover(names, (error) => done(error, snapshots));
      });
    });
  }

  get newest(): SnapshotFile | undefined {
    return this.#complete.at(-1);
  }

  /** The slot of the newest snapshot, or 0 if there is none or it is damaged. */
  get intactThrough(): Slot {
    const { newest } = this;
    return newest === undefined || newest.isDamaged ? 0 : newest.slot;
  }

  /** The size of the portable snapshots, including those that are being removed. */
  get portableBytes(): number {
    const all = this.#removing.size === 0 ? this.#complete : [...this.#complete, ...this.#removing];
    return all.reduce((sum, { runs, bytes }) => sum + (runs === undefined ? bytes : 0), 0);
  }

  /** Whether an older snapshot is far larger than the newest, so that it should not wait for the next one. */
  get hasLargeOlder(): boolean {
    return this.#complete.some(({ bytes }) => bytes > 2 * (this.newest?.bytes ?? 0));
  }

  /** Returns the portable snapshot at exactly `slot`, unless there is none or it is damaged. */
  at(slot: Slot): SnapshotFile | undefined {
    const complete = this.#at(slot);
    return complete?.isDamaged === true || complete?.runs !== undefined ? undefined : complete;
  }

  /** Whether a snapshot at `slot` would go further than the newest one, or may replace it. */
  isImprovedBy(slot: Slot): boolean {
    const newest = this.#complete.at(-1);
    return slot === newest?.slot ? newest.isDamaged || newest.isOutdated : slot > (newest?.slot ?? 0);
  }

  /** Lets another snapshot of the same slot replace the newest one. */
  markOutdated(): void {
    const newest = this.#complete.at(-1);
    if (newest !== undefined) newest.isOutdated = true;
  }

  /**
   * Takes the runs of the local snapshot that has been loaded at startup, and removes all others. Fails with
   * `Corruption` if one is missing or too short.
   */
  adopt(runs: HeldRuns, done: Done): void {
    (this.#complete.at(-1) as CompleteSnapshot).runs = runs;
    const needed = new Set(Array.from(runs, ({ file }) => runName(file.serial)));
    const obsolete = this.#foundRuns.filter((name) => !needed.has(name));
    this.#foundRuns = [];
    this.#checkSizes(Iterator.from(runs), (error) => {
      if (error === undefined) this.#unlinkAll(obsolete, done);
      else done(error);
    });
  }

  #checkSizes(runs: Iterator<Run, undefined>, done: Done): void {
    const { value: run } = runs.next();
    if (run === undefined) return done(undefined);
    const name = runName(run.file.serial);
    this.#files.open(name, (openError, file) => {
      if (openError !== undefined) return done(openFailure(name, openError));
      file.size((sizeError, bytes) =>
        file.close((closeError) => {
          if ((sizeError ?? closeError) !== undefined) return done(sizeError ?? closeError);
          if (bytes >= run.bytes) return this.#checkSizes(runs, done);
          done(new Corruption(`its file ${name} has ${bytes} bytes instead of ${run.bytes}`));
        }),
      );
    });
  }

  /** Returns false if the damage is already known, or the snapshot has been removed or replaced. */
  markDamaged(snapshot: SnapshotFile): boolean {
    const complete = this.#complete.find((each) => each === snapshot);
    if (complete === undefined || complete.isDamaged) return false;
    complete.isDamaged = true;
    return true;
  }

  /** Creates the file for a snapshot of this replica's own data. */
  create(slot: Slot, done: Done<SnapshotPart>): void {
    this.#files.create(writtenName(slot), (error, file) => {
      if (error !== undefined) return done(error, undefined as never);
      done(undefined, new SnapshotPart(slot, file, 0, WRITTEN_SYNC_BYTES));
    });
  }

  /**
   * Creates or reopens the file for a snapshot from a peer. A partly received one of another slot is deleted.
   */
  receive(slot: Slot, done: Done<SnapshotPart>): void {
    const before = this.#received;
    this.#received = slot;
    if (before === slot) return this.#resume(slot, done);
    const create = (error: Error | undefined): void => {
      if (error !== undefined) return done(error, undefined as never);
      this.#files.create(receivedName(slot), (createError, file) => {
        if (createError !== undefined) {
          this.#received = undefined;
          return done(createError, undefined as never);
        }
        done(undefined, new SnapshotPart(slot, file, 0, RECEIVED_SYNC_BYTES));
      });
    };
    if (before === undefined) create(undefined);
    else this.#files.unlink(receivedName(before), create);
  }

  /**
   * Gives a complete part its final name. When `done` is called without an error, this snapshot or one that
   * covers at least as much is durable. Parts are published one at a time, because a written and a received
   * snapshot of the same slot may be ready together. It releases the `runs` of a local snapshot when
   * no restart can need them any more.
   */
  publish(part: SnapshotPart, done: Done, runs?: HeldRuns): void {
    const published = (error: Error | undefined): void => {
      this.#publications.shift();
      done(error);
      this.#publications[0]?.();
    };
    this.#publications.push(() => {
      if (!this.isImprovedBy(part.slot)) {
        runs?.release();
        return this.discard(part, published);
      }
      if (runs === undefined) return this.#publish(part, undefined, published);
      runs.sync(() =>
        this.#files.syncDirectory((error) => {
          if (error === undefined) return this.#publish(part, runs, published);
          runs.release();
          published(error);
        }),
      );
    });
    if (this.#publications.length === 1) this.#publications[0]?.();
  }

  #publish(part: SnapshotPart, runs: HeldRuns | undefined, done: Done): void {
    const { slot, bytes } = part;
    const name = snapshotName(slot);
    const unnamed = (error: Error): void => {
      runs?.release();
      done(error);
    };
    part.sync((syncError) => {
      if (syncError !== undefined) return unnamed(syncError);
      part.close((closeError) => {
        if (closeError !== undefined) return unnamed(closeError);
        this.#files.rename(part.name, name, (renameError) => {
          if (renameError !== undefined) return unnamed(renameError);
          if (part.name === receivedName(slot)) this.#received = undefined;
          this.#files.syncDirectory((directoryError) => {
            if (directoryError !== undefined) return done(directoryError);
            this.#files.open(name, (openError, file) => {
              if (openError !== undefined) return done(openError);
              this.#add({ slot, bytes, file, runs, isDamaged: false, isOutdated: false }, done);
            });
          });
        });
      });
    });
  }

  /** The rename has already replaced the file of a snapshot of the same slot. */
  #add(complete: CompleteSnapshot, done: Done): void {
    assert(
      this.isImprovedBy(complete.slot),
      'SnapshotsGrow: a snapshot goes further than all before it, or replaces the newest',
    );
    this.#complete.at(-1)?.runs?.release();
    const replaced = complete.slot === this.newest?.slot ? this.#complete.pop() : undefined;
    this.#complete.push(complete);
    if (replaced === undefined) done(undefined);
    else replaced.file.close(done);
  }

  /** Closes and deletes an incomplete snapshot. */
  discard(part: SnapshotPart, done: Done): void {
    if (part.name === receivedName(part.slot)) this.#received = undefined;
    part.close((closeError) => {
      if (closeError !== undefined) return done(closeError);
      this.#files.unlink(part.name, done);
    });
  }

  /** Behaves like `File.readInto`. A complete snapshot of `slot` must exist. */
  readInto(slot: Slot, offset: number, target: Uint8Array, done: Done<number>): void {
    const complete = this.#at(slot);
    assert(complete !== undefined, 'a snapshot is read while it is there');
    complete.file.readInto(offset, target, done);
  }

  /**
   * Removes all complete snapshots except the newest one and the one at slot `kept`, which a peer is reading.
   */
  removeOlder(kept: Slot | undefined, done: Done): void {
    const position = this.#complete.findIndex(
      (complete) => complete !== this.newest && complete.slot !== kept,
    );
    const [complete] = position < 0 ? [] : this.#complete.splice(position, 1);
    if (complete === undefined) return done(undefined);
    this.#removing.add(complete);
    // Reads that were already requested complete before the file is closed.
    complete.file.close((closeError) => {
      if (closeError !== undefined) return done(closeError);
      this.#files.unlink(complete.file.name, (unlinkError) => {
        this.#removing.delete(complete);
        if (unlinkError !== undefined && !isMissing(unlinkError)) return done(unlinkError);
        this.removeOlder(kept, done);
      });
    });
  }

  close(done: Done): void {
    const complete = this.#complete.pop();
    if (complete === undefined) return done(undefined);
    complete.file.close((error) => {
      if (error !== undefined) return done(error);
      this.close(done);
    });
  }

  #at(slot: Slot): CompleteSnapshot | undefined {
    return this.#complete.find((complete) => complete.slot === slot);
  }

  #recover(names: readonly string[], done: Done): void {
    const newest = Math.max(0, ...names.map((name) => snapshotSlot(name) ?? 0));
    const received = Math.max(newest, ...names.map((name) => receivedSlot(name) ?? 0));
    if (received > newest) this.#received = received;
    const obsolete = names.filter(
      (name) =>
        isWrittenName(name) ||
        (snapshotSlot(name) ?? newest) !== newest ||
        (receivedSlot(name) ?? this.#received) !== this.#received,
    );
    const runs = names.filter((name) => runSerial(name) !== undefined);
    this.#unlinkAll(obsolete, (error) => {
      if (error !== undefined) return done(error);
      if (newest === 0) return this.#unlinkAll(runs, done);
      this.#openComplete(newest, (openError, mayBeLocal) => {
        if (openError !== undefined) return done(openError);
        // Loading a portable snapshot writes new runs, which need the space.
        if (!mayBeLocal) return this.#unlinkAll(runs, done);
        this.#foundRuns = runs;
        done(undefined);
      });
    });
  }

  #unlinkAll(names: readonly string[], done: Done): void {
    const [first, ...rest] = names;
    if (first === undefined) return done(undefined);
    this.#files.unlink(first, (error) => {
      if (error !== undefined) return done(error);
      this.#unlinkAll(rest, done);
    });
  }

  /** `done` gets false if the snapshot is portable. */
  #openComplete(slot: Slot, done: Done<boolean>): void {
    this.#files.open(snapshotName(slot), (openError, file) => {
      if (openError !== undefined) return done(openError, true);
      file.size((error, bytes) => {
        if (error !== undefined) return done(error, true);
        this.#complete.push({ slot, bytes, file, runs: undefined, isDamaged: false, isOutdated: false });
        const first = new Uint8Array(FORM_BYTES);
        file.readInto(0, first, (readError) => done(readError, !isPortable(first)));
      });
    });
  }

  #resume(slot: Slot, done: Done<SnapshotPart>): void {
    this.#files.open(receivedName(slot), (openError, file) => {
      if (openError !== undefined) return done(openError, undefined as never);
      file.size((error, bytes) => done(error, new SnapshotPart(slot, file, bytes, RECEIVED_SYNC_BYTES)));
    });
  }
}
