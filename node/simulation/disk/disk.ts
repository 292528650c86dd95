/**
 * A simulated disk in virtual time, with the same `Files` interface as a real one. It outlives the processes
 * that mount it and tracks exactly what was synced. A crash loses a random part of the rest.
 *
 * There are two kinds of crash. A killed process leaves its writes in the page cache, where they are readable
 * but not durable. A power failure keeps or loses each unsynced sector independently. A kill followed by a
 * power failure exposes a log that trusts what it reads after a restart without syncing it first.
 */
import assert from 'node:assert/strict';
import { bytesOf } from '../../src/codec/bytes.ts';
import type { Done, File, Files } from '../../src/storage/files/files.ts';
import { type Change, Directory } from './directory.ts';
import { Inode, SECTOR_BYTES } from './inode.ts';
import type { Trigger } from '../runtime/crash-points.ts';
import type { Process } from '../runtime/process.ts';
import type { Random } from '../random.ts';
import { SimulatedFile } from './simulated-file.ts';
import type { Time } from '../runtime/time.ts';
import type { Trace } from '../trace.ts';

export interface DiskOptions {
  /**
   * The minimum latency of every operation. An exponentially distributed delay, with the mean for its kind,
   * is added.
   */
  readonly latencyMinMs: number;
  readonly accessMeanMs: number;
  readonly syncMeanMs: number;
  /** The fraction of operations that stall, and the maximum duration of a stall. */
  readonly stallProbability: number;
  readonly stallMaxMs: number;
  readonly capacityBytes: number;
  /** How many times longer a sync takes for a snapshot than for the log, because it has far more to write. */
  readonly snapshotSlowness: number;
}

/** From a fast local disk to a busy network volume. */
export function drawDiskOptions(random: Random): DiskOptions {
  return {
    latencyMinMs: random.between(0.01, 0.2),
    accessMeanMs: random.pick([0.02, 0.2, 2]),
    syncMeanMs: random.pick([0.3, 2, 10]),
    stallProbability: random.pick([0, 0.0002, 0.002]),
    stallMaxMs: random.between(200, 2_000),
    capacityBytes: 2 ** 30,
    snapshotSlowness: random.pick([1, 1, 5, 30]),
  };
}

/** The throughput of large reads and writes: 200 MB/s. */
const BYTES_PER_MS = 200_000;

export type CrashKind = 'kill' | 'power';

export class Disk {
  readonly #time: Time;
  readonly #random: Random;
  readonly #options: DiskOptions;
  readonly #trace: Trace | undefined;
  #directory = new Directory();
  #mount: Mount | undefined;
  /** Multiplies every latency, to imitate a noisy neighbour or a volume that is being rebuilt. */
  slowness = 1;
  /** Is added to the duration of every sync. */
  syncDelayMs = 0;
  /** The operations that wait for a hung disk. Undefined unless the disk hangs. */
  #held: (() => void)[] | undefined;
  /** Writes that would grow the files beyond it fail with ENOSPC. */
  capacityBytes: number;
  /**
   * If set, overwriting allocates new space, as on btrfs and ZFS. A lack of space is then reported either
   * after a partial write or only at the sync.
   */
  overwritesTakeSpace: 'write' | 'sync' | undefined;
  #stalls = true;
  #busyUntilMs = 0;
  /** The next operation of that kind fails with EIO; the process must not survive that. */
  failNext: 'write' | 'sync' | undefined;
  /** True if `rot` has damaged a file since the last crash. */
  hasRotted = false;
  /** Notified of each completed write and sync before the process is. */
  trigger: Trigger | undefined;
  readonly counts = { writes: 0, syncs: 0, stalls: 0, failures: 0, crashes: 0 };

  constructor(time: Time, random: Random, options: DiskOptions, trace?: Trace) {
    this.#time = time;
    this.#random = random;
    this.#options = options;
    this.#trace = trace;
    this.capacityBytes = options.capacityBytes;
  }

  /** The directory as one process sees it, until `crash`. */
  mount(process: Process): Files {
    assert.ok(this.#mount === undefined, 'a disk is mounted by one process at a time');
    this.#mount = new Mount(this, process);
    return this.#mount;
  }

  /**
   * Kills the process that mounted the disk, or cuts the machine's power. No operation completes after this.
   */
  crash(kind: CrashKind): void {
    this.counts.crashes += 1;
    this.failNext = undefined;
    this.trigger = undefined;
    this.#mount?.end((file) => this.#tear(file, kind));
    this.#mount = undefined;
    this.hasRotted = false;
    for (const inode of this.#directory.names.values()) inode.heal();
    if (kind === 'kill') this.#directory.loseProcess(this.#random);
    else this.#directory.losePower(this.#random);
  }

  /** Replaces the disk with an empty one, as if the volume were lost. */
  wipe(): void {
    assert.ok(this.#mount === undefined, 'a disk must be unmounted before it is wiped');
    this.#directory = new Directory();
  }

  /** Returns a copy of the volume, which `rollBack` can restore later. */
  copy(): Directory {
    return this.#directory.durableCopy();
  }

  /** Replaces the volume with an older copy. */
  rollBack(copy: Directory): void {
    assert.ok(this.#mount === undefined, 'a disk must be unmounted before it is rolled back');
    this.#directory = copy.durableCopy();
  }

  /** No operation that begins from now on completes before `calm`. */
  hang(): void {
    this.#held ??= [];
  }

  /** Stops all faults. Only the base latency remains. */
  calm(): void {
    this.slowness = 1;
    this.capacityBytes = this.#options.capacityBytes;
    this.overwritesTakeSpace = undefined;
    this.failNext = undefined;
    this.#stalls = false;
    this.syncDelayMs = 0;
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const resume of held) resume();
  }

  /**
   * Flips one bit in a synced sector of a file that `accepts` allows. Returns the location, or undefined if
   * nothing is synced.
   */
  corrupt(accepts: (name: string) => boolean = () => true): { name: string; offset: number } | undefined {
    const names = [...this.#directory.names.keys()].filter(accepts).toSorted();
    for (const name of this.#random.shuffle(names)) {
      const inode = this.#directory.names.get(name) as Inode;
      if (inode.size === 0) continue;
      const offset = this.#random.integer(0, inode.size - 1);
      if (inode.flipBit(offset, this.#random.integer(0, 7))) return { name, offset };
    }
    return undefined;
  }

  /** Like `corrupt`, but the damage ends with the next crash. Returns the name of the file. */
  rot(accepts: (name: string) => boolean, random: Random): string | undefined {
    const files = [...this.#directory.names].filter(([name]) => accepts(name));
    const [name] = random.shuffle(files).find(([, inode]) => inode.rot(random)) ?? [];
    this.hasRotted ||= name !== undefined;
    return name;
  }

  get usedBytes(): number {
    let bytes = 0;
    for (const inode of this.#directory.names.values()) bytes += inode.size;
    return bytes;
  }

  /** The time until all operations that have begun are complete. */
  get busyMs(): number {
    return Math.max(0, this.#busyUntilMs - this.#time.now);
  }

  get snapshotSlowness(): number {
    return this.#options.snapshotSlowness;
  }

  get directory(): Directory {
    return this.#directory;
  }

  /** Milliseconds that an operation which moves `bytes` takes. */
  latencyMs(kind: 'access' | 'sync', bytes: number): number {
    const options = this.#options;
    const meanMs = kind === 'sync' ? options.syncMeanMs : options.accessMeanMs;
    const ordinaryMs = options.latencyMinMs + this.#random.exponential(meanMs) + bytes / BYTES_PER_MS;
    const stalls = this.#random.chance(options.stallProbability);
    if (!stalls || !this.#stalls) return ordinaryMs * this.slowness;
    this.counts.stalls += 1;
    return ordinaryMs * this.slowness + this.#random.between(options.stallMaxMs / 4, options.stallMaxMs);
  }

  schedule(delayMs: number, run: () => void): void {
    if (this.#held !== undefined) return void this.#held.push(() => this.schedule(delayMs, run));
    this.#busyUntilMs = Math.max(this.#busyUntilMs, this.#time.now + delayMs);
    this.#time.schedule(delayMs, run);
  }

  /** Applies a write to its inode. Returns the operating system's error if it fails. */
  write(inode: Inode, offset: number, chunks: readonly Uint8Array[]): Error | undefined {
    if (this.#fails('write')) return failure('EIO', 'write');
    const growth = offset + bytesOf(chunks) - inode.size;
    if (growth > 0 && this.usedBytes + growth > this.capacityBytes) return failure('ENOSPC', 'write');
    this.counts.writes += 1;
    const leftBytes = this.capacityBytes - this.usedBytes;
    if (this.overwritesTakeSpace === 'write' && bytesOf(chunks) > leftBytes) {
      // Space is allocated in blocks, so a write that runs out of space ends at a block boundary.
      const end = Math.floor((offset + leftBytes) / SECTOR_BYTES) * SECTOR_BYTES;
      inode.write(offset, chunks, Math.max(0, end - offset));
      return failure('ENOSPC', 'write');
    }
    inode.write(offset, chunks, Infinity);
    return undefined;
  }

  sync(inode: Inode): Error | undefined {
    if (this.#fails('sync')) {
      inode.failSync();
      return failure('EIO', 'fdatasync');
    }
    if (this.overwritesTakeSpace === 'sync' && inode.unsyncedBytes > this.capacityBytes - this.usedBytes) {
      inode.failSync();
      return failure('ENOSPC', 'fdatasync');
    }
    this.counts.syncs += 1;
    this.#trace?.number(this.#time.now);
    inode.sync();
    return undefined;
  }

  #fails(kind: 'write' | 'sync'): boolean {
    if (this.failNext !== kind) return false;
    this.failNext = undefined;
    this.counts.failures += 1;
    return true;
  }

  /**
   * Applies as much of the write in progress as the process completed: up to a sector boundary, or all of it.
   */
  #tear(file: SimulatedFile, kind: CrashKind): void {
    const write = file.writeUnderWay;
    if (write === undefined) return;
    const sectors = Math.ceil(bytesOf(write.chunks) / SECTOR_BYTES) + 1;
    const tornBytes = this.#random.integer(0, sectors) * SECTOR_BYTES - (write.offset % SECTOR_BYTES);
    // In a power failure, the whole write may have reached the disk. Each sector then survives or not
    // independently.
    const bytes = kind === 'power' || this.#random.chance(0.5) ? Infinity : Math.max(0, tornBytes);
    file.inode.write(write.offset, write.chunks, bytes);
  }
}

/** The disk as mounted by one process. */
class Mount implements Files {
  readonly #disk: Disk;
  readonly #process: Process;
  readonly #open = new Set<SimulatedFile>();
  ended = false;

  constructor(disk: Disk, process: Process) {
    this.#disk = disk;
    this.#process = process;
  }

  list(done: Done<string[]>): void {
    this.perform('access', 0, () => {
      const names = [...this.#disk.directory.names.keys()];
      this.complete(() => done(undefined, names));
    });
  }

  create(name: string, done: Done<File>): void {
    const inode = new Inode();
    this.#change({ kind: 'create', name, inode }, (error) => {
      done(error, error === undefined ? this.#file(name, inode) : (undefined as never));
    });
  }

  open(name: string, done: Done<File>): void {
    this.perform('access', 0, () => {
      const inode = this.#disk.directory.names.get(name);
      this.complete(() => {
        if (inode === undefined) done(failure('ENOENT', 'open'), undefined as never);
        else done(undefined, this.#file(name, inode));
      });
    });
  }

  rename(from: string, to: string, done: Done): void {
    this.#change({ kind: 'rename', from, to }, (error) => done(error));
  }

  unlink(name: string, done: Done): void {
    this.#change({ kind: 'unlink', name }, (error) => done(error));
  }

  freeBytes(done: Done<number>): void {
    this.perform('access', 0, () => {
      const bytes = Math.max(0, this.#disk.capacityBytes - this.#disk.usedBytes);
      this.complete(() => done(undefined, bytes));
    });
  }

  syncDirectory(done: Done): void {
    if (this.ended) return;
    const covered = this.#disk.directory.beginSync();
    this.perform('sync', 0, () => {
      this.#disk.directory.endSync(covered);
      this.complete(() => done(undefined));
    });
  }

  end(tear: (file: SimulatedFile) => void): void {
    this.ended = true;
    for (const file of this.#open) tear(file);
  }

  closed(file: SimulatedFile): void {
    this.#open.delete(file);
  }

  /** Runs `effect` after the latency of its kind, unless the process is gone by then. */
  perform(kind: 'access' | 'sync', bytes: number, effect: () => void, factor = 1): void {
    if (this.ended) return;
    const delayMs = kind === 'sync' ? this.#disk.syncDelayMs : 0;
    this.#disk.schedule(delayMs + factor * this.#disk.latencyMs(kind, bytes), () => {
      if (!this.ended) effect();
    });
  }

  complete(call: () => void): void {
    this.#process.run(call);
  }

  #change(change: Change, done: (error: Error | undefined) => void): void {
    if (this.ended) return;
    this.#disk.directory.begin(change);
    this.perform('access', 0, () => {
      const code = this.#disk.directory.finish(change);
      this.complete(() => done(code === undefined ? undefined : failure(code, change.kind)));
    });
  }

  #file(name: string, inode: Inode): File {
    const file = new SimulatedFile(this.#disk, this, name, inode);
    this.#open.add(file);
    return file;
  }
}

function failure(code: string, syscall: string): Error {
  return Object.assign(new Error(`${code}: ${syscall} on the simulated disk`), { code, syscall });
}
