/**
 * The space of a `RecordHeap`: its slabs, and the placement of records in them.
 *
 * Each record has an id, which `RecordAddresses` maps to its address. Records are appended to the newest
 * slab, as in a log. A record that is deleted or outgrows its space leaves a gap, which a record of the same
 * size may reuse. When gaps exceed a twelfth of the heap, the slab with the most gap space is compacted: each
 * change moves a few of its records to the newest slab, and the empty slab is released. Memory is thus reused
 * for any mix of sizes, there are no long pauses, and a shrinking store returns its memory.
 *
 * A growing value keeps spare capacity, called room. While the heap exceeds `budgetBytes`, room counts as gap
 * space, and compaction removes most of it.
 */
import assert from 'node:assert/strict';
import { COLD } from './cold/run.ts';
import { RecentGaps } from './recent-gaps.ts';
import { RecordAddresses } from './record-addresses.ts';
import {
  copyRecord,
  idAt,
  keyBytesAt,
  roomFor,
  roomOf,
  setIdAt,
  setShape,
  traitsAt,
  unitsAt,
  valueBytesAt,
} from './record-layout.ts';
import { Slab, UNIT } from './slab.ts';

/**
 * In a small store, a slab is an eighth of the heap, within these bounds. The upper bound is 1.5 MiB, the
 * size at which the C library starts to map allocations directly (see `bin/replica-runtime.mjs`).
 */
const SLAB_UNITS_MIN = 1024;
export const SLAB_UNITS_MAX = 196_608;
const SLAB_SHARE = 8;
/**
 * The data size does not count the unused end of the newest slab. A slab is therefore only 1/64 of the heap,
 * provided that it holds 64 records of the size of its first one.
 */
const SMALL_SLAB_SHARE = 64;
/**
 * Once the heap has reached this size (768 MiB), new slabs are large. The spare slab and the slab that is
 * being compacted are then small relative to the heap.
 */
const LARGE_FROM_UNITS = 96 * 1024 * 1024;
/**
 * A large slab has 33 MiB. The C library maps allocations above 32 MiB directly and unmaps them when they are
 * freed, whereas it may keep smaller ones forever. Only the written part of a slab uses memory.
 */
const LARGE_SLAB_UNITS = 33 * 131_072;
/** A record larger than 1/16 of a slab gets its own slab, so little is wasted at the end of shared slabs. */
const OWN_SLAB_SHARE = 16;
/** A record larger than 64 KiB always gets its own slab, because moving it would be slow. */
const OWN_SLAB_UNITS = 8192;
/**
 * While long strings are overwritten, empty slabs are kept for reuse up to 1/16 of the heap and 4 MiB. A new
 * slab costs a page fault for each 4 KiB and brings the next full garbage collection closer, which takes more
 * time than filling it. A large heap always keeps one large slab.
 */
const SPARE_SHARE = 16;
const SPARE_UNITS_MAX = 4 * 131_072;

/** Compaction starts when gaps exceed 1/12 of the heap. */
export const GAPS_SHARE = 12;
/**
 * Over the budget, gaps and room may take 1/24 of the heap. Below that share, compaction becomes increasingly
 * expensive.
 */
const WASTE_SHARE = 24;
/** Each changed unit pays for moving this many units, so compaction outpaces the creation of gaps. */
const MOVED_PER_CHANGE = WASTE_SHARE;
/**
 * One step moves at most 512 KiB, in a few tenths of a millisecond. Longer values have their own slabs and
 * leave no gaps.
 */
const MOVED_UNITS_MAX = 65_536;
/** Visiting a record or a gap takes as long as moving this many units. */
const VISITED_UNITS = 8;

export const NONE = -1;

export class RecordSpace {
  /** The target for the maximum memory of the records. */
  budgetBytes = Number.POSITIVE_INFINITY;
  /** Gaps, room and empty slabs may take this much memory, however small the heap is. */
  slackBytes = 0;
  /** The growth since the last call of `ColdHost.makeRoom`, and the growth at which the next one is due. */
  protected grownUnits = 0;
  #leaving: readonly Slab[] = [];
  #settling = NONE;
  protected slabs: (Slab | undefined)[] = [];
  readonly #freeSlabs: number[] = [];
  #newest = NONE;
  /** The value of `#taken` when the newest slab was created, which determined that slab's size. */
  #takenAtNewest = 0;
  protected readonly gaps = new RecentGaps();
  protected readonly addresses = new RecordAddresses();
  /** Totals in units: the written part of all slabs, the live records within it, and their room. */
  #taken = 0;
  protected live = 0;
  #room = 0;
  /** Empty slabs, oldest first, so that a store with changing values does not allocate one each time. */
  readonly #spares: Slab[] = [];
  #spareUnits = 0;
  /** Set by `expectTurnover`, and cleared when more slabs are emptied than filled. */
  #expectsTurnover = false;
  /** The slab that is being compacted, and the unit that compaction has reached. */
  #emptying = NONE;
  #emptiedTo = 0;
  /** Whether the current compaction trims the room of the records that it moves. */
  #trims = false;
  /** The record that was looked up or placed last, and its address. A command uses it many times in a row. */
  protected foundId = NONE;
  protected foundSlab = 0;
  protected foundUnit = 0;

  /** The total memory allocated for records. */
  get capacityBytes(): number {
    return (this.#taken + this.#spareUnits) * UNIT;
  }

  /** The additional memory of the table that maps ids to addresses. */
  get addressBytes(): number {
    return this.addresses.bytes;
  }

  /** Announces that whole slabs are being filled and emptied, so that some empty ones are worth keeping. */
  expectTurnover(): void {
    this.#expectsTurnover = true;
  }

  /** Runs one step of compaction, which moves at most 512 KiB. Returns true if work remains. */
  tidy(): boolean {
    this.moveSome(MOVED_UNITS_MAX);
    return this.#emptying !== NONE || this.#chooseSlab();
  }

  /** All ids are below this number. */
  get idLimit(): number {
    return this.addresses.idLimit;
  }

  /** The slabs whose records may have values to move to disk. */
  get unsettledSlabs(): Slab[] {
    return this.slabs.filter((slab): slab is Slab => slab?.isSettled === false && slab.live > 0);
  }

  /** No record enters these slabs until the next call. Compaction pauses, because their gaps will go anyway. */
  setLeaving(slabs: readonly Slab[]): void {
    for (const slab of this.#leaving) slab.isLeaving = false;
    for (const slab of slabs) slab.isLeaving = true;
    this.#leaving = slabs;
    this.#emptying = NONE;
    if (this.slabs[this.#newest]?.isLeaving === true) this.#changeNewest(NONE);
  }

  /** Whether the record is in a leaving slab. The id may be free. */
  isLeaving(id: number): boolean {
    if (id !== this.foundId) this.lookUp(id);
    return this.foundSlab !== NONE && this.foundSlab < COLD && (this.slabs[this.foundSlab] as Slab).isLeaving;
  }

  /** Like `reserve`. Such records are kept apart, so that they are not copied again with every run. */
  protected reserveSettled(id: number, units: number): Slab {
    let slab = this.slabs[this.#settling];
    if (slab?.isSettled !== true || slab.end + units > slab.units) {
      const usual = Math.min(
        SLAB_UNITS_MAX,
        Math.max(SLAB_UNITS_MIN, Math.floor(this.#taken / SMALL_SLAB_SHARE)),
      );
      this.#settling = this.#addSlab(Math.max(2 * units, usual), false);
      slab = this.slabs[this.#settling] as Slab;
      slab.isSettled = true;
    }
    slab.end += units;
    this.#taken += units;
    return this.#occupy(id, units, this.#settling, slab.end - units);
  }

  /** Sets `foundUnit`, too. */
  protected slabOf(id: number): Slab {
    if (id !== this.foundId) this.lookUp(id);
    return this.slabs[this.foundSlab] as Slab;
  }

  protected lookUp(id: number): void {
    this.foundId = id;
    this.foundSlab = this.addresses.slabOf(id);
    this.foundUnit = this.addresses.unit;
  }

  /** Allocates space for a record and stores its new address. Also sets `foundUnit`. The caller lays it out. */
  protected reserve(id: number, units: number): Slab {
    let number = this.#newest;
    let slab = this.slabs[number];
    if (slab === undefined || slab.end + units > slab.units || units > OWN_SLAB_UNITS) {
      const usual =
        this.#taken >= LARGE_FROM_UNITS
          ? LARGE_SLAB_UNITS
          : Math.min(SLAB_UNITS_MAX, Math.max(SLAB_UNITS_MIN, Math.floor(this.#taken / SLAB_SHARE)));
      const isOwn = units > OWN_SLAB_UNITS || units * OWN_SLAB_SHARE > usual;
      const enough = Math.max(
        SLAB_UNITS_MIN,
        Math.floor(this.#taken / SMALL_SLAB_SHARE),
        units * SMALL_SLAB_SHARE,
      );
      const shared = usual === LARGE_SLAB_UNITS ? usual : Math.min(usual, enough);
      number = this.#addSlab(isOwn ? units : shared, isOwn);
      slab = this.slabs[number] as Slab;
      if (!isOwn) this.#changeNewest(number);
    }
    slab.end += units;
    this.#taken += units;
    this.grownUnits += units;
    return this.#occupy(id, units, number, slab.end - units);
  }

  /** Like `reserve`, but reuses a known gap of that size. */
  protected reserveGap(id: number, units: number): Slab {
    const gap = this.gaps.take(units);
    if (gap === undefined || gap.slab === this.#emptying) return this.reserve(id, units);
    const slab = this.slabs[gap.slab];
    if (slab?.serial !== gap.serial || slab.isCooling || slab.isLeaving || slab.isSettled)
      return this.reserve(id, units);
    return this.#occupy(id, units, gap.slab, gap.unit);
  }

  #occupy(id: number, units: number, number: number, unit: number): Slab {
    const slab = this.slabs[number] as Slab;
    slab.live += units;
    this.live += units;
    setIdAt(slab, unit, id);
    this.addresses.set(id, number, unit);
    this.foundId = id;
    this.foundSlab = number;
    this.foundUnit = unit;
    return slab;
  }

  /**
   * Moves the record at `foundUnit` to a new allocation of `units`, with the first `valueBytes` of its value.
   * Also sets `foundUnit`.
   */
  protected resize(
    id: number,
    slab: Slab,
    units: number,
    valueBytes: number,
    traits = traitsAt(slab, this.foundUnit),
  ): Slab {
    const from = this.foundUnit;
    const number = this.addresses.slabOf(id);
    const target = this.reserveGap(id, units);
    this.fill(target, units, slab, from, valueBytes, traits);
    this.gaps.add(unitsAt(slab, from), { slab: number, serial: slab.serial, unit: from });
    this.release(number, from);
    return target;
  }

  /** Copies a record into the latest allocation, which has `units`. See `copyRecord`. */
  protected fill(
    target: Slab,
    units: number,
    source: Slab,
    from: number,
    valueBytes = valueBytesAt(source, from),
    traits = traitsAt(source, from),
  ): void {
    copyRecord(source, from, target, this.foundUnit, traits, units, valueBytes);
    this.#addRoom(target, roomOf(target, this.foundUnit));
  }

  /** Sets the value length of the record at `foundUnit`. */
  protected setValueBytes(slab: Slab, bytes: number): void {
    if (valueBytesAt(slab, this.foundUnit) !== bytes)
      this.reshape(slab, traitsAt(slab, this.foundUnit), bytes);
  }

  /** Changes the record at `foundUnit` in a way that leaves its key where it is. */
  protected reshape(slab: Slab, traits: number, valueBytes: number): void {
    const unit = this.foundUnit;
    const units = unitsAt(slab, unit);
    const keyBytes = keyBytesAt(slab, unit);
    const before = roomOf(slab, unit);
    setShape(slab, unit, traits, units, keyBytes, valueBytes);
    this.#addRoom(slab, roomFor(units, keyBytes, valueBytes, traits) - before);
  }

  #addRoom(slab: Slab, units: number): void {
    if (slab.isOwn) return;
    slab.room += units;
    this.#room += units;
  }

  #addSlab(units: number, isOwn: boolean): number {
    const number = this.#freeSlabs.pop() ?? this.slabs.length;
    const slab = (isOwn ? undefined : this.#takeSpare(units)) ?? new Slab(units, isOwn);
    slab.beginUse();
    this.slabs[number] = slab;
    return number;
  }

  /** The wanted size follows the size of the heap, so a slab that is somewhat smaller or larger will do. */
  #takeSpare(units: number): Slab | undefined {
    const index = this.#spares.findIndex((spare) => spare.units >= units / 2 && spare.units <= units * 1.25);
    if (index < 0) return undefined;
    const [spare] = this.#spares.splice(index, 1) as [Slab];
    this.#spareUnits -= spare.units;
    return spare;
  }

  /** Keeps an empty slab if it can be reused, and gives up the spares that the heap no longer justifies. */
  #keepSpare(slab: Slab): void {
    if (!slab.isOwn && (this.#taken < LARGE_FROM_UNITS || slab.units === LARGE_SLAB_UNITS)) {
      this.#spares.push(slab);
      this.#spareUnits += slab.units;
    }
    const turnoverMax = this.#expectsTurnover ? Math.min(SPARE_UNITS_MAX, this.#taken / SPARE_SHARE) : 0;
    const smallMax = Math.max(turnoverMax, this.slackBytes / UNIT / SPARE_SHARE);
    const unitsMax = this.#taken >= LARGE_FROM_UNITS ? LARGE_SLAB_UNITS : smallMax;
    if (this.#spareUnits > unitsMax) this.#expectsTurnover = false;
    while (this.#spareUnits > unitsMax) this.#spareUnits -= (this.#spares.shift() as Slab).units;
  }

  #changeNewest(number: number): void {
    const before = this.#newest;
    this.#newest = number;
    this.#takenAtNewest = this.#taken;
    if (before !== NONE && this.slabs[before]?.live === 0) this.#dropSlab(before);
  }

  /** Releases the space of the record that started at this unit of a slab. */
  protected release(number: number, unit: number): void {
    const slab = this.slabs[number] as Slab;
    const units = unitsAt(slab, unit);
    this.#addRoom(slab, 0 - roomOf(slab, unit));
    slab.live -= units;
    this.live -= units;
    if (slab.live === 0 && number !== this.#newest) this.#dropSlab(number);
  }

  #dropSlab(number: number): void {
    const slab = this.slabs[number] as Slab;
    assert(slab.room === 0, 'gaps-are-counted: a slab without records has no room behind them');
    this.#taken -= slab.end;
    slab.endUse();
    this.#keepSpare(slab);
    this.slabs[number] = undefined;
    this.#freeSlabs.push(number);
    if (this.#emptying === number) this.#emptying = NONE;
  }

  /** Runs compaction in proportion to the size of a change. */
  protected moveSome(unitsChanged: number): void {
    let left = Math.min(MOVED_UNITS_MAX, unitsChanged * MOVED_PER_CHANGE);
    while (left > 0) {
      if (this.#emptying === NONE && !this.#chooseSlab()) return;
      const number = this.#emptying;
      const slab = this.slabs[number] as Slab;
      assert(
        this.#emptiedTo < slab.end,
        'gaps-are-counted: a slab whose records have all moved is given back',
      );
      const from = this.#emptiedTo;
      const id = idAt(slab, from);
      const units = unitsAt(slab, from);
      this.#emptiedTo += units;
      left -= VISITED_UNITS;
      if (this.addresses.slabOf(id) !== number || this.addresses.unit !== from) continue;
      left -= units;
      const kept = this.#trims ? units - roomOf(slab, from) : units;
      this.fill(this.reserve(id, kept), kept, slab, from);
      this.release(number, from);
    }
  }

  /** Chooses the slab with the most gap space for compaction, once the gaps exceed their limit. */
  #chooseSlab(): boolean {
    if (this.#leaving.length > 0) return false;
    if ((this.#taken - this.live + this.#room + this.#spareUnits) * UNIT < this.slackBytes) return false;
    const newest = this.slabs[this.#newest];
    if (newest !== undefined && newest.units > SLAB_UNITS_MIN && this.#taken < this.#takenAtNewest / 2) {
      // The heap has shrunk so much that the unused end of the newest slab is too large.
      this.#emptying = this.#newest;
      this.#emptiedTo = 0;
      this.#trims = false;
      this.#changeNewest(NONE);
      return this.#emptying !== NONE || this.#chooseSlab();
    }
    // The newest slab is still being filled, so its gaps count only when they make up most of it.
    const isSparse = newest !== undefined && newest.end > newest.units / 2 && newest.live < newest.end / 2;
    const trims = this.#taken * UNIT > this.budgetBytes;
    const all = this.#taken - this.live + (trims ? this.#room : 0);
    const gaps = newest === undefined || isSparse ? all : all - gapsIn(newest, trims);
    if (gaps <= this.#taken / (trims ? WASTE_SHARE : GAPS_SHARE)) return false;
    if (isSparse) this.#changeNewest(NONE);
    let largest = 0;
    for (let number = 0; number < this.slabs.length; number += 1) {
      const slab = this.slabs[number];
      if (slab === undefined || slab.isOwn || number === this.#newest) continue;
      if (gapsIn(slab, trims) <= largest) continue;
      largest = gapsIn(slab, trims);
      this.#emptying = number;
    }
    this.#trims = trims;
    this.#emptiedTo = 0;
    return this.#emptying !== NONE;
  }
}

function gapsIn(slab: Slab, countsRoom: boolean): number {
  return slab.end - slab.live + (countsRoom ? slab.room : 0);
}
