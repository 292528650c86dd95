/**
 * Watches the real memory of the process, which can run ahead of the budget's accounts because of garbage and
 * fragmentation. V8 does not know the limit of a container, and would let garbage fill it. As memory runs
 * short, the guard collects garbage ever more often, makes caches give way, and then reports pressure:
 *
 *     collect ──► move values to disk ──► high: writers slow down ──► critical: growth is refused
 */
import type { MemoryBudget } from '../../../lib/memory/budget.ts';
import { type ExternalMemory, GarbageAllowance } from './garbage-allowance.ts';
import type { Caches, MemoryPressure, RequestGuard } from './pressure.ts';
import type { ProcessMemory } from './process-memory.ts';

const MIB = 1024 * 1024;
/** A cgroup is also charged for the code that runs, the sockets of peers and unwritten pages of files. */
export const KERNEL_BYTES = 16 * MIB;
/** The pressure is high while the free memory is less than this many times the memory of one command. */
const HIGH_COMMANDS = 1.25;
const CRITICAL_COMMANDS = 0.5;
/** Values make this much more room than is needed, so that they do not have to do so again at once. */
const HEADROOM_COMMANDS = 0.25;
/** A command that builds its reply in parts announces each one. Only an increase by this much is examined. */
const EXPECTED_STEP_BYTES = 4 * MIB;
/** Garbage may take this share of the memory that was free after the last collection. */
const GARBAGE_SHARE = 1 / 6;
const GARBAGE_BYTES_MIN = 4 * MIB;
/** While an incremental collection runs, garbage may grow to this multiple of its usual limit. */
const INCREMENTAL_GROWTH = 2;
/** Under pressure, memory that deletions have freed is collected after this time at the latest. */
const PRESSURE_COLLECTION_MS = 500;
/** Those collections take at most this share of the time, however large the heap is. */
const PRESSURE_COLLECTION_SHARE = 1 / 10;
/** V8 frees buffers on another thread, so the effect of a collection shows only after this time. */
const SWEEPING_MS = 20;
/** Measuring takes tens of microseconds. A replica allocates a few MiB in this time at most. */
const MEASUREMENT_INTERVAL_MS = 2;
/** Far from the limit, the interval is the time in which allocating at this rate makes a collection due. */
const ALLOCATED_BYTES_PER_MS_MAX = 4 * MIB;
const MEASUREMENT_INTERVAL_MS_MAX = 100;

export type PressureLevel = 'normal' | 'high' | 'critical';

export interface MemoryGuardOptions {
  readonly memory: Pick<ProcessMemory, 'residentBytes' | 'collect' | 'beginCollection'> & ExternalMemory;
  /** The kernel's buffers for the sockets of clients. They count as resident memory. */
  readonly socketBytes?: () => number;
  readonly nowMs: () => number;
  readonly onChange: (level: PressureLevel, residentBytes: number) => void;
}

export class MemoryGuard implements MemoryPressure, RequestGuard {
  caches: Caches | undefined;
  /** While data is loaded, growth is not garbage, so the allowance for garbage stays unused. */
  isLoading = false;
  readonly #options: MemoryGuardOptions;
  readonly #garbage: GarbageAllowance;
  #usableBytes = 0;
  #highBytes = 0;
  #criticalBytes = 0;
  #headroomBytes = 0;
  #expectedBytes = 0;
  #level: PressureLevel = 'normal';
  #processBytes = 0;
  /** The lowest resident memory since the last collection. Anything above it may be garbage. */
  #lowestBytes = Infinity;
  /** The count of collections at which the incremental one will have ended. Infinity if none was begun. */
  #awaitedCollections = Infinity;
  #nextMeasurementMs = -Infinity;
  #nextPressureCollectionMs = -Infinity;
  /** The time from which critical memory cannot be blamed on garbage. Undefined while it is not critical. */
  #criticalFromMs: number | undefined;

  constructor(budget: MemoryBudget, options: MemoryGuardOptions) {
    this.#options = options;
    this.#garbage = new GarbageAllowance(budget.garbageBytes, options.memory);
    this.resize(budget);
  }

  resize({ limitBytes, commandBytes }: MemoryBudget): void {
    this.#usableBytes = limitBytes - KERNEL_BYTES;
    this.#highBytes = this.#usableBytes - HIGH_COMMANDS * commandBytes;
    this.#criticalBytes = this.#usableBytes - CRITICAL_COMMANDS * commandBytes;
    this.#headroomBytes = HEADROOM_COMMANDS * commandBytes;
    this.#nextMeasurementMs = -Infinity;
  }

  get isHigh(): boolean {
    return this.#level !== 'normal';
  }

  get isCritical(): boolean {
    return this.#level === 'critical';
  }

  /** The memory that sockets could take before the pressure becomes critical. It may be negative. */
  get freeBytes(): number {
    return this.#criticalBytes - this.#processBytes;
  }

  /** Measures the memory, unless it has just been measured. Call this between any two pieces of work. */
  readonly review = (): void => {
    const { nowMs, memory } = this.#options;
    if (nowMs() < this.#nextMeasurementMs) return;
    if (!this.isLoading) this.#garbage.review(nowMs());
    let bytes = this.#measure();
    if (memory.collections >= this.#awaitedCollections) {
      // What was allocated after the collection became due may still be garbage.
      this.#noteCollected(Math.min(bytes, this.#lowestBytes + this.#garbageBytesMax()));
    }
    const becomesCritical = bytes > this.#criticalBytes && this.#criticalFromMs === undefined;
    if (becomesCritical || this.#isCollectionDue(bytes)) bytes = this.#makeRoom(this.#highBytes, 0);
    else if (bytes - this.#lowestBytes > this.#garbageBytesMax()) this.#beginCollection();
    this.#lowestBytes = Math.min(this.#lowestBytes, bytes);
    this.#nextMeasurementMs = nowMs() + this.#intervalMs(bytes);
    this.#expectedBytes = 0;
    const spareBytes = this.#highBytes - this.#headroomBytes - bytes;
    if (spareBytes > 0) this.caches?.allowValues(spareBytes);
    if (bytes <= this.#criticalBytes) this.#criticalFromMs = undefined;
    else this.#criticalFromMs ??= nowMs() + SWEEPING_MS;
    const isCritical = nowMs() >= (this.#criticalFromMs ?? Infinity);
    const level = isCritical ? 'critical' : bytes > this.#highBytes ? 'high' : 'normal';
    if (level === this.#level) return;
    this.#level = level;
    this.#options.onChange(level, bytes);
  };

  /** Makes room for memory that will be allocated before the next review. */
  readonly expect = (bytes: number): void => {
    if (bytes <= this.#expectedBytes + EXPECTED_STEP_BYTES) return;
    this.#expectedBytes = bytes;
    if (this.#measure() + bytes > this.#criticalBytes) this.#makeRoom(this.#criticalBytes, bytes);
  };

  /** Frees memory until `expectedBytes` more fit below `bytesMax`. Returns the resident memory afterwards. */
  #makeRoom(bytesMax: number, expectedBytes: number): number {
    const bytes = this.#collect();
    const { caches } = this;
    if (caches === undefined || bytes + expectedBytes <= bytesMax) return bytes;
    const freedBytes = caches.moveValues(bytes + expectedBytes - bytesMax + this.#headroomBytes);
    if (freedBytes === 0 && bytes + expectedBytes <= this.#criticalBytes) return bytes;
    // V8 is still freeing the buffers of this collection, but has finished with those of the previous one.
    const leftBytes = Math.min(this.#collect(), bytes - freedBytes);
    if (leftBytes + expectedBytes > this.#criticalBytes) caches.dropOthers();
    return leftBytes;
  }

  #measure(): number {
    const { memory, socketBytes } = this.#options;
    this.#processBytes = memory.residentBytes();
    return this.#processBytes + (socketBytes?.() ?? 0);
  }

  #intervalMs(bytes: number): number {
    if (this.#garbage.isInUse) return MEASUREMENT_INTERVAL_MS;
    const safeMs = ((this.#highBytes - bytes) * GARBAGE_SHARE) / ALLOCATED_BYTES_PER_MS_MAX;
    return Math.min(Math.max(safeMs, MEASUREMENT_INTERVAL_MS), MEASUREMENT_INTERVAL_MS_MAX);
  }

  #isCollectionDue(bytes: number): boolean {
    if (bytes > this.#highBytes && this.#options.nowMs() >= this.#nextPressureCollectionMs) return true;
    const canWait = !this.isLoading && bytes <= this.#highBytes;
    return bytes - this.#lowestBytes > this.#garbageBytesMax() * (canWait ? INCREMENTAL_GROWTH : 1);
  }

  #garbageBytesMax(): number {
    return Math.max(GARBAGE_BYTES_MIN, (this.#usableBytes - this.#lowestBytes) * GARBAGE_SHARE);
  }

  #beginCollection(): void {
    if (this.#awaitedCollections !== Infinity) return;
    const { memory } = this.#options;
    this.#awaitedCollections = memory.collections + 1;
    memory.beginCollection();
  }

  /** Returns the resident memory afterwards. */
  #collect(): number {
    const { nowMs, memory } = this.#options;
    const startMs = nowMs();
    memory.collect();
    const pauseMs = Math.max(PRESSURE_COLLECTION_MS, (nowMs() - startMs) / PRESSURE_COLLECTION_SHARE);
    this.#nextPressureCollectionMs = nowMs() + pauseMs;
    this.#noteCollected(this.#measure());
    return this.#lowestBytes;
  }

  #noteCollected(bytes: number): void {
    this.#lowestBytes = bytes;
    this.#awaitedCollections = Infinity;
  }
}
