/**
 * Decides when the values of a store move to disk, and from which heap. Nothing moves while the data fits in
 * the memory for data, and nothing else needs that. Most steps run between commands. A command that outruns them
 * takes steps itself, in proportion to the memory that it takes.
 */
import { noteProgress } from '../../../../lib/progress-counter.ts';
import type { ColdTier } from '../../heap/cold/cold-tier.ts';
import { emptySlabs, mergeRuns, type Move } from '../../heap/cold/moves.ts';
import type { Runs } from '../../heap/cold/runs.ts';
import type { ColdHost } from '../../heap/record-heap.ts';
import { type Slab, UNIT } from '../../heap/slab.ts';
import type { WorkMeter } from '../../metering/work-meter.ts';
import type { Records } from '../records.ts';

/** A read from the page cache takes about this long. Counting it makes a turn end in time. */
const READ_WORK = 16;
/** A command writes this many times what it takes, and looks at up to this many times as much for that. */
const WRITTEN_PER_GROWN = 2;
const VISITED_PER_GROWN = 8;
/** Data that fits in its share may take this much of it, so that its gaps alone move nothing to disk. */
const OVERDRAWN_SHARE = 1.1;

export interface MoverOwner {
  readonly work: WorkMeter;
  readonly state: { readonly rules: { readonly namesRuns: boolean } };
  readonly quota: { readonly usedBytes: number };
  readonly reclaimer: { readonly allRecords: readonly Records[] };
}

interface Task {
  readonly records: Records;
  readonly move: Move;
}

export class ColdMover implements ColdHost {
  readonly tier: ColdTier;
  readonly #owner: MoverOwner;
  #emptying: Task | undefined;
  #merging: Task | undefined;
  /** After the disk has refused a write, the memory must grow by this much before the next attempt. */
  #pauseBytes = 0;
  /** The memory that the records may take while the process is short of it. */
  #allowedBytes = Infinity;

  constructor(owner: MoverOwner, tier: ColdTier) {
    this.#owner = owner;
    this.tier = tier;
  }

  noteReads(count: number): void {
    this.#owner.work.chargeLocally(count * READ_WORK);
  }

  /** Does one step between commands, and returns whether more remains. */
  step(): boolean {
    this.tier.tidy();
    if (this.#limitBytes() === Infinity) return false;
    const { allRecords } = this.#owner.reclaimer;
    for (const { heap } of allRecords) heap.thawWanted();
    // The arrival of the blocks starts another turn.
    const isMerging = !this.tier.reader.isReadingAhead && this.#merge(allRecords);
    return this.#empty(allRecords) !== undefined || isMerging;
  }

  makeRoom(grownBytes: number): void {
    // A replay has no turns.
    this.tier.tidy();
    this.#pauseBytes -= grownBytes;
    const limitBytes = this.#limitBytes();
    if (limitBytes === Infinity) return;
    const { allRecords } = this.#owner.reclaimer;
    if (takenBytesOf(allRecords) <= limitBytes + this.tier.runBytes / 2) return;
    let writtenBytes = 0;
    for (let bytes = 0; bytes < VISITED_PER_GROWN * grownBytes; bytes += this.tier.stepBytes) {
      this.#merge(allRecords);
      writtenBytes += this.#empty(allRecords) ?? Infinity;
      if (writtenBytes >= WRITTEN_PER_GROWN * grownBytes) return;
    }
  }

  /** See `Caches.moveValues`. It may be called within a command. */
  giveWay(bytes: number): number {
    const { allRecords } = this.#owner.reclaimer;
    const takenBytes = takenBytesOf(allRecords);
    this.#allowedBytes = takenBytes - bytes;
    for (let visited = 0; visited < VISITED_PER_GROWN * takenBytes; visited += this.tier.stepBytes) {
      noteProgress();
      if (this.#empty(allRecords) === undefined) break;
    }
    return Math.max(0, takenBytes - takenBytesOf(allRecords));
  }

  /** See `Caches.allowValues`. */
  allow(bytes: number): void {
    if (this.#allowedBytes === Infinity) return;
    const allowedBytes = Math.max(this.#allowedBytes, takenBytesOf(this.#owner.reclaimer.allRecords) + bytes);
    this.#allowedBytes = allowedBytes < OVERDRAWN_SHARE * this.tier.shareBytes ? allowedBytes : Infinity;
  }

  /** The memory that the records and their indexes may take before a run is begun. */
  #limitBytes(): number {
    return Math.min(this.#allowedBytes, this.#shareBytes());
  }

  #shareBytes(): number {
    const { shareBytes, bufferBytes, runBytes, figures } = this.tier;
    if (this.#owner.quota.usedBytes > shareBytes) return shareBytes - bufferBytes - runBytes;
    return figures.runs === 0 ? Infinity : OVERDRAWN_SHARE * shareBytes - bufferBytes - runBytes;
  }

  /** Takes a step in emptying old slabs, and returns the bytes written, or undefined if there is none to take. */
  #empty(allRecords: readonly Records[]): number | undefined {
    const task = (this.#emptying ??= this.#planEmptying(allRecords));
    if (task === undefined) return undefined;
    const { done, value } = this.#advance(task, allRecords);
    if (done !== true) return value;
    this.#emptying = undefined;
    if (!value) this.#pauseBytes = this.tier.runBytes;
    return value ? 0 : undefined;
  }

  /** The heap with the oldest slab empties its oldest ones. In the older half, records are marked when used. */
  #planEmptying(allRecords: readonly Records[]): Task | undefined {
    if (takenBytesOf(allRecords) <= this.#limitBytes() || this.#pauseBytes > 0) return undefined;
    const { runBytes } = this.tier;
    const all = allRecords
      .flatMap((records) => records.heap.unsettledSlabs.map((slab) => ({ records, slab })))
      .toSorted((one, other) => one.slab.serial - other.slab.serial);
    const totalBytes = all.reduce((sum, { slab }) => sum + slab.end * UNIT, 0);
    const records = all[0]?.records;
    // However much the keys take, the newest values stay.
    if (records === undefined || totalBytes <= runBytes) return undefined;
    const leaving: Slab[] = [];
    let [coolingBytes, leavingBytes] = [0, 0];
    for (const { records: owner, slab } of all) {
      if (coolingBytes >= totalBytes / 2) break;
      slab.isCooling = true;
      coolingBytes += slab.end * UNIT;
      if (owner !== records || leavingBytes >= runBytes) continue;
      leaving.push(slab);
      leavingBytes += slab.end * UNIT;
    }
    const { heap } = records;
    return { records, move: emptySlabs(heap, heap.runs as Runs, leaving, (id) => records.firstPagesOf(id)) };
  }

  /** Takes a step in merging sparse runs, and returns whether there was one to take. */
  #merge(allRecords: readonly Records[]): boolean {
    const task = (this.#merging ??= planMerging(allRecords));
    if (task === undefined) return false;
    const { done, value } = this.#advance(task, allRecords);
    if (done === true) this.#merging = undefined;
    if (value === false) task.records.heap.runs?.postponeReview();
    return true;
  }

  /** A task ends early if its records have been flushed. */
  #advance({ records, move }: Task, allRecords: readonly Records[]): IteratorResult<number, boolean> {
    (records.heap.runs as Runs).areScratch = !this.#owner.state.rules.namesRuns;
    return allRecords.includes(records) ? move.next() : move.return(true);
  }
}

/** The memory of records, including the copies for open views. */
export function takenBytesOf(allRecords: readonly Records[]): number {
  return allRecords.reduce((sum, each) => sum + each.heap.capacityBytes + each.indexBytes, 0);
}

function planMerging(allRecords: readonly Records[]): Task | undefined {
  for (const records of allRecords) {
    const runs = records.heap.runs as Runs;
    const sparse = records.isRetired ? [] : runs.findSparse();
    if (sparse.length > 0) return { records, move: mergeRuns(records.heap, runs, sparse) };
  }
  return undefined;
}
