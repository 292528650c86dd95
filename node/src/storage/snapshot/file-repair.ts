/**
 * Repairs damaged files from the state in memory. A damaged snapshot is replaced by a new one. A damaged
 * segment is removed, with all before it, once a snapshot covers its entries. Its other records are repeated
 * at the beginning of the next segment. The values in a damaged run are not in memory, so that ends the process.
 */
import type { Run } from '../../kv/heap/cold/run.ts';
import type { Slot } from '../../paxos/ballot.ts';
import { runName } from '../cold/run-name.ts';
import { RunVerifier } from '../cold/run-verifier.ts';
import type { NamedSegment, WriteAheadLog } from '../write-ahead-log.ts';
import { snapshotName } from './file-name.ts';
import { SnapshotVerifier } from './format/snapshot.ts';
import type { SnapshotParts } from './parts.ts';
import type { ScrubbedFile } from './scrubber.ts';
import type { SnapshotFile } from './snapshots.ts';

export interface FileRepairOptions extends Pick<SnapshotParts, 'snapshots' | 'observe'> {
  readonly log: WriteAheadLog;
  /** See `SnapshotTaker.require`. */
  readonly requireSnapshot: (through: Slot) => void;
}

export class FileRepair {
  /** The number of damaged files that this process has found. */
  found = 0;
  readonly #options: FileRepairOptions;
  /** The damaged files that are still there. */
  readonly #snapshots = new Set<SnapshotFile>();
  /** The names of the segments, by their numbers. */
  readonly #segments = new Map<number, string>();

  constructor(options: FileRepairOptions) {
    this.#options = options;
    options.log.repairWith((segment, finding) => this.#noteSegment(segment, finding));
  }

  get unrepaired(): number {
    return this.#snapshots.size + this.#segments.size;
  }

  /** Returns the files that a restart would read, except those that are known to be damaged. */
  filesToCheck(): ScrubbedFile[] {
    const { log, snapshots } = this.#options;
    const files: ScrubbedFile[] = [];
    const { newest } = snapshots;
    if (newest !== undefined && !newest.isDamaged) {
      files.push({
        name: snapshotName(newest.slot),
        bytesMin: newest.bytes,
        verifier: new SnapshotVerifier(true),
        isObsolete: () => snapshots.newest !== newest,
        damaged: (finding) => this.noteSnapshot(newest, finding),
      });
      for (const run of newest.runs ?? []) files.push(this.#checkOf(run, newest));
    }
    for (const segment of log.segmentChecks()) {
      if (this.#segments.has(segment.number)) continue;
      files.push({
        ...segment,
        isObsolete: () => log.isTrimmed(segment.number),
        damaged: (finding) => this.#noteSegment(segment, finding),
      });
    }
    return files;
  }

  #checkOf(run: Run, snapshot: SnapshotFile): ScrubbedFile {
    const { snapshots } = this.#options;
    const name = runName(run.file.serial);
    const verifier = new RunVerifier(run);
    return {
      name,
      bytesMin: verifier.bytes,
      checkedBytes: verifier.bytes,
      verifier,
      isObsolete: () => run.isObsolete && snapshots.newest !== snapshot,
      damaged: (finding) => {
        if (run.isObsolete) {
          if (snapshots.newest === snapshot) this.noteSnapshot(snapshot, `${name}: ${finding}`);
        } else if (verifier.isDamaged) run.file.damaged(finding);
        // An error of the disk may pass. A direct read tells that from a file that is missing or too short.
        else run.file.read(0, new Uint8Array(run.bytes));
      },
    };
  }

  /** Records damage, unless the snapshot has been removed or replaced. */
  readonly noteSnapshot = (snapshot: SnapshotFile, finding: string): void => {
    if (!this.#options.snapshots.markDamaged(snapshot)) return;
    this.#snapshots.add(snapshot);
    this.#report(snapshotName(snapshot.slot), finding);
  };

  #noteSegment({ number, name }: NamedSegment, finding: string): void {
    if (this.#options.log.isTrimmed(number) || this.#segments.has(number)) return;
    this.#segments.set(number, name);
    this.#report(name, finding);
  }

  /** Takes the next step of each repair. Called at the end of every turn. */
  proceed(): void {
    if (this.unrepaired === 0) return;
    const { log, snapshots, requireSnapshot } = this.#options;
    for (const snapshot of this.#snapshots) {
      if (snapshots.newest?.isDamaged === true) break;
      this.#snapshots.delete(snapshot);
      this.#reportRepair(snapshotName(snapshot.slot));
    }
    for (const [number, name] of this.#segments) {
      if (log.isRemoved(number)) {
        this.#segments.delete(number);
        this.#reportRepair(name);
      } else if (log.leave(number)) {
        const slot = log.highestSlotThrough(number);
        if (slot <= snapshots.intactThrough) log.dropThrough(slot, 0);
        else requireSnapshot(slot);
      }
    }
  }

  #report(name: string, finding: string): void {
    this.found += 1;
    const text =
      `the file ${name} is damaged (${finding}). This replica will write a snapshot that replaces it. ` +
      'Do not restart it until it logs "file-repaired", and check its disk';
    this.#options.observe({ kind: 'notice', name: 'file-damaged', text });
  }

  #reportRepair(name: string): void {
    const text = `a snapshot has replaced the damaged file ${name}`;
    this.#options.observe({ kind: 'notice', name: 'file-repaired', text });
  }
}
