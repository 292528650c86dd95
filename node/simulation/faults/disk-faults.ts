/**
 * Faults of a machine's disk and clock, which can occur whether or not a process is running. Each method
 * returns whether the fault was injected.
 */
import assert from 'node:assert/strict';
import { drawOffset } from '../runtime/clock.ts';
import type { Disk } from '../disk/disk.ts';
import type { FaultKind } from './fault-options.ts';
import type { World } from './fault-targets.ts';
import type { Random } from '../random.ts';

/** The fraction of jumps that affect all clocks together, and their size. */
const ALL_CLOCKS_SHARE = 0.3;
const ALL_CLOCKS_MS = 2 * 60 * 60 * 1_000;

interface Nemesis {
  count(kind: FaultKind, what: string): void;
  /** Ends a fault after its duration, unless the calm phase has already ended all faults. */
  later(end: () => void): void;
}

export class DiskFaults {
  readonly #random: Random;
  readonly #world: World;
  readonly #nemesis: Nemesis;
  readonly #full = new Set<number>();

  constructor(random: Random, world: World, nemesis: Nemesis) {
    this.#random = random;
    this.#world = world;
    this.#nemesis = nemesis;
  }

  slowDisk(place: number): boolean {
    const disk = this.#disk(place);
    disk.slowness = this.#random.pick([3, 10, 50]);
    this.#nemesis.count('slowDisk', `of ${place}, ${disk.slowness} times`);
    this.#nemesis.later(() => {
      disk.slowness = 1;
    });
    return true;
  }

  fullDisk(place: number): boolean {
    const disk = this.#disk(place);
    const { capacityBytes, usedBytes } = disk;
    if (usedBytes >= capacityBytes || this.#full.has(place)) return false;
    this.#full.add(place);
    this.#nemesis.count('fullDisk', `of ${place}`);
    const leftBytes = this.#random.integer(0, 4_096);
    disk.capacityBytes = usedBytes + leftBytes;
    // Every second disk is copy-on-write. This uses no further random draw, which would change the run of
    // every recorded seed.
    disk.overwritesTakeSpace = ([undefined, 'write', undefined, 'sync'] as const)[leftBytes % 4];
    this.#nemesis.later(() => {
      this.#full.delete(place);
      disk.capacityBytes = capacityBytes;
      disk.overwritesTakeSpace = undefined;
    });
    return true;
  }

  /** Makes the next write or sync of the process at that place fail. */
  diskError(place: number | undefined): boolean {
    if (place === undefined) return false;
    this.#disk(place).failNext = this.#random.pick(['write', 'sync']);
    this.#nemesis.count('diskError', `of ${place}`);
    return true;
  }

  clockJump(place: number): boolean {
    const { clocks } = this.#world;
    if (this.#random.chance(ALL_CLOCKS_SHARE)) {
      // This imitates a faulty time server.
      const byMs = this.#random.pick([-ALL_CLOCKS_MS, -ALL_CLOCKS_MS, ALL_CLOCKS_MS]);
      this.#nemesis.count('clockJump', `of all by ${byMs} ms`);
      for (const clock of clocks) clock.jump(byMs);
      return true;
    }
    const byMs = drawOffset(this.#random);
    this.#nemesis.count('clockJump', `of ${place} by ${byMs} ms`);
    clocks[place]?.jump(byMs);
    return true;
  }

  #disk(place: number): Disk {
    const disk = this.#world.disks[place];
    assert.ok(disk, `no disk ${place}`);
    return disk;
  }
}
