/**
 * The snapshot files in a directory. An incomplete snapshot has a temporary name. It gets its final name only
 * when it is durable (sync, rename, sync of the directory), so every file with a final name is complete. At
 * most two of these are kept: the newest, and an older one while a peer reads it.
 */
import assert from 'node:assert/strict';
import type { Slot } from '../../paxos/ballot.ts';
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
import { RECEIVED_SYNC_BYTES, SnapshotPart, WRITTEN_SYNC_BYTES } from './snapshot-part.ts';

export interface SnapshotFile {
  /** The last slot that the snapshot covers. */
  readonly slot: Slot;
  readonly bytes: number;
  /** True once the file has been found to differ from what was written. */
  readonly isDamaged: boolean;
}

interface CompleteSnapshot extends SnapshotFile {
  isDamaged: boolean;
  readonly file: File;
}

export class Snapshots {
  readonly #files: Files;
  /** Ordered by ascending slot. */
  readonly #complete: CompleteSnapshot[] = [];
  /** The queue of publications. The first one is in progress. */
  readonly #publications: (() => void)[] = [];
  /** The slot of the partly received snapshot, which may be left from an earlier process or transfer. */
  #received: Slot | undefined;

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

  /** Returns the complete snapshot at exactly `slot`, unless there is none or it is damaged. */
  at(slot: Slot): SnapshotFile | undefined {
    const complete = this.#at(slot);
    return complete?.isDamaged === true ? undefined : complete;
  }

  /** Whether a snapshot at `slot` would go further than the newest one, or would replace a damaged one. */
  isImprovedBy(slot: Slot): boolean {
    return slot > this.intactThrough && slot >= (this.newest?.slot ?? 0);
  }

  /** Returns false if the damage is already known, or the snapshot has been removed or replaced. */
  markDamaged(snapshot: SnapshotFile): boolean {
    const complete = this.#complete.find((each) => each === snapshot);
    if (complete === undefined || complete.isDamaged) return false;
    complete.isDamaged = true;
    return true;
  }

  /** Creates the file for a local snapshot. */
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
   * covers at least as much is durable. Parts are published one at a time, because a local and a received
   * snapshot of the same slot may be ready together.
   */
  publish(part: SnapshotPart, done: Done): void {
    const published = (error: Error | undefined): void => {
      this.#publications.shift();
      done(error);
      this.#publications[0]?.();
    };
    this.#publications.push(() => {
      if (this.isImprovedBy(part.slot)) this.#publish(part, published);
      else this.discard(part, published);
    });
    if (this.#publications.length === 1) this.#publications[0]?.();
  }

  #publish(part: SnapshotPart, done: Done): void {
    const { slot, bytes } = part;
    const name = snapshotName(slot);
    part.sync((syncError) => {
      if (syncError !== undefined) return done(syncError);
      part.close((closeError) => {
        if (closeError !== undefined) return done(closeError);
        this.#files.rename(part.name, name, (renameError) => {
          if (renameError !== undefined) return done(renameError);
          if (part.name === receivedName(slot)) this.#received = undefined;
          this.#files.syncDirectory((directoryError) => {
            if (directoryError !== undefined) return done(directoryError);
            this.#files.open(name, (openError, file) => {
              if (openError !== undefined) return done(openError);
              this.#add({ slot, bytes, file, isDamaged: false }, done);
            });
          });
        });
      });
    });
  }

  /** The rename has already replaced the file of a damaged snapshot of the same slot. */
  #add(complete: CompleteSnapshot, done: Done): void {
    assert(
      this.isImprovedBy(complete.slot),
      'SnapshotsGrow: a snapshot goes further than all before it, or replaces a damaged one',
    );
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
    // Reads that were already requested complete before the file is closed.
    complete.file.close((closeError) => {
      if (closeError !== undefined) return done(closeError);
      this.#files.unlink(complete.file.name, (unlinkError) => {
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
    this.#unlinkAll(obsolete, (error) => {
      if (error !== undefined || newest === 0) return done(error);
      this.#openComplete(newest, done);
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

  #openComplete(slot: Slot, done: Done): void {
    this.#files.open(snapshotName(slot), (openError, file) => {
      if (openError !== undefined) return done(openError);
      file.size((error, bytes) => {
        if (error === undefined) this.#complete.push({ slot, bytes, file, isDamaged: false });
        done(error);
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
