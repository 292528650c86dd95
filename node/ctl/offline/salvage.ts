/**
 * Opens the damaged directory of a survivor, as far as it can be read. A replica refuses such a directory,
 * because it may have forgotten its promises. In a recovery nothing votes any more, and the intact part may
 * be the last copy of the data. The log is therefore treated as ending before the damage, and a damaged
 * snapshot as absent. Anything after the damage is left untouched and unused, because it may depend on what
 * is missing.
 */
import { Corruption } from '../../lib/errors.ts';
import { LogCorruption, LogLoss } from '../../src/storage/failures.ts';
import type { Done, File, Files } from '../../src/storage/files/files.ts';
import { HIGH_WATER_NAME } from '../../src/storage/high-water-mark.ts';
import { segmentNumber } from '../../src/storage/segments/segment.ts';
import type { SegmentSizes } from '../../src/storage/segments/segment-size.ts';
import { snapshotName, snapshotSlot } from '../../src/storage/snapshot/file-name.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { ReadOnlyFiles } from './read-only-files.ts';
import { ReplicaDirectory } from './replica-directory.ts';
import { checkSnapshot } from './snapshot-check.ts';

export interface Salvaged {
  /** Undefined if no part of the directory is usable. */
  readonly directory: ReplicaDirectory | undefined;
  /** Descriptions of the damage, in the order in which it was found. Empty if there is none. */
  readonly damage: readonly string[];
}

/** Changes nothing on the disk. Throws `CommandFailure` if it is not the directory of a replica at all. */
export async function salvage(
  name: string,
  source: Files = new ReadOnlyFiles(name),
  sizes?: SegmentSizes,
): Promise<Salvaged> {
  const files = new IntactFiles(source);
  const damage: string[] = [];
  for (;;) {
    try {
      // Once the log is known to be damaged, it is expected to end early.
      const directory = await ReplicaDirectory.open(name, files, damage.length === 0 ? { sizes } : undefined);
      if (directory.covered === 0) return { directory, damage };
      const snapshot = snapshotName(directory.covered);
      const finding = await snapshotDamage(files, snapshot, directory.covered);
      if (finding === undefined) return { directory, damage };
      await directory.close();
      damage.push(`${snapshot}: ${finding}`);
      files.hide(snapshot);
    } catch (error) {
      // Nothing is left of the log. That counts as damage too, unless there never was a log.
      if (error instanceof CommandFailure && damage.length > 0) return { directory: undefined, damage };
      if (!(error instanceof Corruption)) throw error;
      damage.push(error instanceof LogCorruption ? error.finding : error.message);
      if (error instanceof LogLoss) continue;
      const cut = error instanceof LogCorruption && files.endAt(error);
      if (!cut) return { directory: undefined, damage };
    }
  }
}

async function snapshotDamage(files: Files, name: string, slot: number): Promise<string | undefined> {
  try {
    await checkSnapshot(files, name, slot, () => undefined);
    return undefined;
  } catch (error) {
    if (error instanceof Corruption) return error.message;
    throw error;
  }
}

/** A view of a directory that hides its damaged parts. */
class IntactFiles implements Files {
  readonly #files: Files;
  readonly #hidden = new Set<string>();
  /** The log ends here. */
  #end: { readonly segment: number; readonly byte: number } | undefined;

  constructor(files: Files) {
    this.#files = files;
  }

  hide(name: string): void {
    this.#hidden.add(name);
  }

  /** Makes the log end before the damage. Returns false if that would not help. */
  endAt({ file, intactBytes }: LogCorruption): boolean {
    const segment = segmentNumber(file);
    if (segment === undefined || intactBytes === undefined) return false;
    const before = this.#end;
    const isEarlier =
      before === undefined ||
      segment < before.segment ||
      (segment === before.segment && intactBytes < before.byte);
    if (isEarlier) this.#end = { segment, byte: intactBytes };
    return isEarlier;
  }

  list(done: Done<string[]>): void {
    this.#files.list((error, names) =>
      done(
        error,
        names.filter((name) => this.#isVisible(name)),
      ),
    );
  }

  open(name: string, done: Done<File>): void {
    this.#files.open(name, (error, file) => {
      const end = this.#end;
      const isCut = error === undefined && end !== undefined && segmentNumber(name) === end.segment;
      done(error, isCut ? zerosFrom(file, end.byte) : file);
    });
  }

  create(name: string, done: Done<File>): void {
    this.#files.create(name, done);
  }

  rename(from: string, to: string, done: Done): void {
    this.#files.rename(from, to, done);
  }

  unlink(name: string, done: Done): void {
    this.#files.unlink(name, done);
  }

  freeBytes(done: Done<number>): void {
    this.#files.freeBytes(done);
  }

  syncDirectory(done: Done): void {
    this.#files.syncDirectory(done);
  }

  #isVisible(name: string): boolean {
    if (name === HIGH_WATER_NAME) return true;
    if (this.#hidden.has(name) || (snapshotSlot(name) === undefined && segmentNumber(name) === undefined)) {
      return false;
    }
    const end = this.#end;
    const segment = segmentNumber(name);
    if (end === undefined || segment === undefined) return true;
    return end.byte === 0 ? segment < end.segment : segment <= end.segment;
  }
}

/** Returns a view of the file in which everything from `end` on reads as zeros. */
function zerosFrom(file: File, end: number): File {
  return {
    name: file.name,
    size: (done) => file.size(done),
    read: (offset, length, done) =>
      file.read(offset, length, (error, bytes) => {
        if (error === undefined && offset + bytes.length > end) bytes.fill(0, Math.max(0, end - offset));
        done(error, bytes);
      }),
    readInto: (offset, target, done) =>
      file.readInto(offset, target, (error, bytes) => {
        if (error === undefined && offset + bytes > end) target.fill(0, Math.max(0, end - offset), bytes);
        done(error, bytes);
      }),
    write: (offset, chunks, done) => file.write(offset, chunks, done),
    append: (offset, chunks, done) => file.append(offset, chunks, done),
    sync: (done) => file.sync(done),
    close: (done) => file.close(done),
  };
}
