/**
 * The past values of strings in pieces, for watches. A change is reported without a copy of the value: the
 * listener gets a version, and reads it only if a watcher needs it.
 *
 *     oldest version ──► … ──► newest version ──► the pieces in the store
 *
 * Each older version holds only the bytes that the next change overwrote. Nothing refers back to it, so the
 * garbage collector frees it when the listener forgets it. The pieces of a string that was deleted or
 * overwritten stay in the heap until the listener has forgotten that revision.
 *
 * A read that has to revert many changes leaves checkpoints, which are whole copies of some versions on its
 * way. Later reads start at the nearest one, so reading all versions takes time linear in their total length.
 */
import type { SequenceRoot } from '../../pages/sequence.ts';
import type { StringPatch } from '../../keyspace/keyspace.ts';
import { type LongValue, REPORTED_BYTES_MAX } from '../changes/change-listener.ts';
import type { PiecesPlace, StringPieces } from './string-pieces.ts';

/** The memory of a version without its patches, and that of a patch without its bytes. */
const VERSION_BYTES = 200;
const PATCH_BYTES = 100;

/** Reverting one change takes as long as copying this many bytes. */
const REVERTED_BYTES = 256;

/**
 * A version becomes a checkpoint if reverting the changes between it and the next checkpoint costs this many
 * times as much as copying it. Those changes outlive the checkpoint, and their `heldBytes` include its
 * memory.
 */
const CHECKPOINT_SPACING = 4;

/** The part of the undo journal through which versions are rolled back. */
interface Journal {
  onUndo(action: () => void): void;
}

/** What all versions of one string share. */
interface Lineage {
  readonly owner: StringVersions;
  /** It is undefined once the pieces have been freed, or changed without a new version. */
  newest: Version | undefined;
}

class Version implements LongValue {
  readonly lineage: Lineage;
  readonly place: PiecesPlace;
  heldBytes = 0;
  next: Version | undefined;
  /** The patches that turn the next version back into this one. */
  reverts: readonly StringPatch[] = [];
  /** The cost of applying `reverts`, in copied bytes. */
  revertBytes = 0;
  #checkpoint: Buffer | undefined;

  constructor(lineage: Lineage, place: PiecesPlace) {
    this.lineage = lineage;
    this.place = place;
  }

  get length(): number {
    return this.place.length;
  }

  read(): string | undefined {
    const { owner, newest } = this.lineage;
    if (newest === this) return owner.open?.(this.place).read(0, this.length);
    const newestFirst = Version.#upToSource(this).toReversed();
    const source = newestFirst.shift() as Version;
    const checkpoints = dueForCheckpoint(newestFirst);
    // A patch never shortens a string, so a later version covers all earlier ones.
    const [longest = this] = checkpoints;
    const bytes = source.#copy(longest.length);
    if (bytes === undefined) return undefined;
    for (const version of newestFirst) {
      for (const { offset, text } of version.reverts)
        if (offset < bytes.length) bytes.latin1Write(text, offset);
      if (checkpoints.has(version)) version.#checkpoint = Buffer.from(bytes.subarray(0, version.length));
    }
    return bytes.latin1Slice(0, this.length);
  }

  /** Returns the versions from `first` up to the nearest checkpoint, or else up to the newest version. */
  static #upToSource(first: Version): Version[] {
    const versions = [first];
    for (let last = first; last.#checkpoint === undefined && last.next !== undefined; last = last.next)
      versions.push(last.next);
    return versions;
  }

  /** Copies the start of a checkpoint or of the newest version. */
  #copy(length: number): Buffer | undefined {
    if (this.#checkpoint !== undefined) return Buffer.from(this.#checkpoint.subarray(0, length));
    const { owner, newest } = this.lineage;
    return newest === this ? owner.open?.(this.place).toBuffer(0, length) : undefined;
  }
}

/** A version that a client has written as a whole. Unlike other versions, it can be read after a flush. */
class WrittenValue implements LongValue {
  readonly length: number;
  readonly reservedBytes: number;
  readonly heldBytes = 0;
  readonly version: Version;
  #copy: string | undefined;

  constructor(version: Version) {
    this.length = this.reservedBytes = version.length;
    this.version = version;
  }

  read(): string | undefined {
    return this.#copy ?? this.version.read();
  }

  /** Must be called before the pieces are freed. */
  preserve(): void {
    this.#copy = this.read();
  }
}

function dueForCheckpoint(newestFirst: readonly Version[]): Set<Version> {
  const due = new Set<Version>();
  let revertBytes = 0;
  for (const version of newestFirst) {
    revertBytes += version.revertBytes;
    if (revertBytes < CHECKPOINT_SPACING * version.length || version.length > REPORTED_BYTES_MAX) continue;
    due.add(version);
    revertBytes = 0;
  }
  return due;
}

export class StringVersions {
  /** It is undefined after a flush, so that old versions do not keep the flushed records in memory. */
  open: ((place: PiecesPlace) => StringPieces) | undefined;
  /** The newest version of each string that has been reported, by the root page of its pieces. */
  readonly #newest = new Map<number, Version>();
  /** The strings that no key holds any more, with the revisions that removed them, oldest first. */
  readonly #retired = new Map<Version, number>();
  /** The written values that the listener may still read, with their revisions, oldest first. */
  readonly #written = new Map<WrittenValue, number>();

  constructor(open: (place: PiecesPlace) => StringPieces) {
    this.open = open;
  }

  /** Returns the version that the pieces hold now. */
  current(place: PiecesPlace, journal: Journal | undefined): LongValue {
    return this.#current(place, journal);
  }

  /** Like `current`, for a string that is written as a whole at `revision`. */
  written(place: PiecesPlace, revision: number, journal: Journal | undefined): LongValue {
    const value = new WrittenValue(this.#current(place, journal));
    this.#written.set(value, revision);
    journal?.onUndo(() => this.#written.delete(value));
    return value;
  }

  /** Copies the written values after this revision, because a flush is about to free their pieces. */
  preserveAfter(revision: number): void {
    for (const [value, writtenAt] of this.#written) if (writtenAt > revision) value.preserve();
  }

  /** Records that the string has been patched. `reverts` hold the bytes that were overwritten. */
  advance(
    before: PiecesPlace,
    after: PiecesPlace,
    reverts: readonly StringPatch[],
    journal: Journal | undefined,
  ): LongValue {
    const previous = this.#current(before, journal);
    const next = new Version(previous.lineage, after);
    previous.next = next;
    previous.reverts = reverts;
    const patchBytes = reverts.reduce((sum, { text }) => sum + PATCH_BYTES + text.length, 0);
    previous.revertBytes = REVERTED_BYTES + patchBytes;
    previous.heldBytes = VERSION_BYTES + patchBytes + Math.ceil(previous.revertBytes / CHECKPOINT_SPACING);
    this.#replaceNewest(previous, next);
    journal?.onUndo(() => {
      previous.next = undefined;
      previous.reverts = [];
      previous.heldBytes = previous.revertBytes = 0;
      this.#replaceNewest(next, previous);
    });
    return previous;
  }

  /** Records that the pieces change without a new version, which makes all earlier ones unreadable. */
  forget({ root }: PiecesPlace, journal: Journal | undefined): void {
    const version = this.#newest.get(root.page);
    if (version === undefined) return;
    this.#replaceNewest(version, undefined);
    journal?.onUndo(() => this.#replaceNewest(undefined, version));
  }

  /**
   * Records that no key holds the string since `revision`. Returns true if the listener may still read it, in
   * which case the pieces must be kept until `takeForgotten` returns them.
   */
  retire(place: PiecesPlace, revision: number): boolean {
    const version = this.#newest.get(place.root.page);
    if (version === undefined || place.length > REPORTED_BYTES_MAX) {
      if (version !== undefined)
        for (const value of this.#written.keys())
          if (value.version.lineage === version.lineage) value.preserve();
      this.forget(place, undefined);
      return false;
    }
    version.heldBytes = place.length;
    this.#retired.set(version, revision);
    return true;
  }

  /** Returns the pieces of the strings that were retired up to this revision, for the caller to free. */
  takeForgotten(revision: number): SequenceRoot[] {
    for (const [value, writtenAt] of this.#written) {
      if (writtenAt > revision) break;
      this.#written.delete(value);
    }
    const roots: SequenceRoot[] = [];
    for (const [version, retiredAt] of this.#retired) {
      if (retiredAt > revision) break;
      this.#retired.delete(version);
      this.#replaceNewest(version, undefined);
      roots.push(version.place.root);
    }
    return roots;
  }

  get hasRetired(): boolean {
    return this.#retired.size > 0;
  }

  get hasWritten(): boolean {
    return this.#written.size > 0;
  }

  /** Makes all versions unreadable, because their records have been flushed. */
  close(): void {
    this.open = undefined;
    this.#newest.clear();
    this.#retired.clear();
    this.#written.clear();
  }

  #current(place: PiecesPlace, journal: Journal | undefined): Version {
    const known = this.#newest.get(place.root.page);
    if (known !== undefined) return known;
    const version = new Version({ owner: this, newest: undefined }, place);
    this.#replaceNewest(undefined, version);
    journal?.onUndo(() => this.#replaceNewest(version, undefined));
    return version;
  }

  #replaceNewest(before: Version | undefined, after: Version | undefined): void {
    if (before !== undefined) {
      before.lineage.newest = undefined;
      this.#newest.delete(before.place.root.page);
    }
    if (after !== undefined) {
      after.lineage.newest = after;
      this.#newest.set(after.place.root.page, after);
    }
  }
}
