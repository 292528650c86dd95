/**
 * What may happen to the disk and to the clock of one machine, process or not. Each answers whether it
 * happened.
 */
import assert from 'node:assert/strict';
import { drawOffset } from '../cluster/clock.ts';
import type { Disk } from './disk.ts';
import type { FaultKind } from '../faults/fault-options.ts';
import type { World } from '../faults/fault-targets.ts';
import type { Random } from '../random.ts';

/** Share of the jumps that every clock makes together, and how far. */
const ALL_CLOCKS_SHARE = 0.3;
const ALL_CLOCKS_MS = 2 * 60 * 60 * 1_000;

interface Nemesis {
  count(kind: FaultKind, what: string): void;
  /** Ends a fault after its duration, unless the calm has ended all of them by then. */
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
    // Every second disk copies on write. No further draw: every seed that was ever recorded would go another
    // way.
    disk.overwritesTakeSpace = ([undefined, 'write', undefined, 'sync'] as const)[leftBytes % 4];
    this.#nemesis.later(() => {
      this.#full.delete(place);
      disk.capacityBytes = capacityBytes;
      disk.overwritesTakeSpace = undefined;
    });
    return true;
  }

  /** The next write or sync fails, of a process that runs there. */
  diskError(place: number | undefined): boolean {
    if (place === undefined) return false;
    this.#disk(place).failNext = this.#random.pick(['write', 'sync']);
    this.#nemesis.count('diskError', `of ${place}`);
    return true;
  }

  clockJump(place: number): boolean {
    const { clocks } = this.#world;
    if (this.#random.chance(ALL_CLOCKS_SHARE)) {
      // As a wrong server of time does it.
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
