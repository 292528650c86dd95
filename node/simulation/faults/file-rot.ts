/**
 * Flips bits in the snapshots and logs of running replicas, which must notice and repair that (invariant
 * DamageIsRepaired). A replica that restarts with such a file must be replaced, which lost disks already
 * cover, so the damage ends with the process.
 */
import { segmentNumber } from '../../src/storage/segments/segment.ts';
import { snapshotSlot } from '../../src/storage/snapshot/file-name.ts';
import type { Machine } from '../machine/machine.ts';
import type { Random } from '../random.ts';
import type { Time } from '../runtime/time.ts';
import type { Trace } from '../trace.ts';

/** The fraction of the runs that have this fault. */
const RUNS_SHARE = 0.4;
const GAP_MEAN_MS = 1_500;
/** The other flips hit the log. */
const SNAPSHOT_SHARE = 0.7;

interface World {
  readonly cluster: { readonly machines: readonly Machine[]; readonly members: readonly Machine[] };
  readonly time: Time;
  readonly trace: Trace;
}

export class FileRot {
  readonly counts = { 'snapshot damaged': 0, 'segment damaged': 0 };
  readonly #world: World;
  readonly #random: Random;
  readonly #untilMs: number;

  constructor(world: World, random: Random, untilMs: number) {
    this.#world = world;
    this.#random = random;
    this.#untilMs = untilMs;
    if (random.chance(RUNS_SHARE)) this.#schedule();
  }

  /** Describes a damaged file that a restart of a member would read. */
  get fault(): string | undefined {
    for (const { place, disk } of this.#world.cluster.members) {
      const { names } = disk.directory;
      const newest = Math.max(...[...names.keys()].map((name) => snapshotSlot(name) ?? 0));
      for (const [name, inode] of names) {
        if (inode.isRotten && (snapshotSlot(name) ?? newest) === newest)
          return `DamageIsRepaired: replica ${place} still has the damaged file ${name}`;
      }
    }
    return undefined;
  }

  #schedule(): void {
    const { time } = this.#world;
    time.schedule(this.#random.exponential(GAP_MEAN_MS), () => {
      if (time.now >= this.#untilMs) return;
      this.#damage(this.#random.pick(this.#world.cluster.machines));
      this.#schedule();
    });
  }

  #damage({ place, replica, disk }: Machine): void {
    if (replica === undefined) return;
    const isSnapshot = this.#random.chance(SNAPSHOT_SHARE);
    const numberOf = isSnapshot ? snapshotSlot : segmentNumber;
    const name = disk.rot((each) => numberOf(each) !== undefined, this.#random);
    if (name === undefined) return;
    this.counts[isSnapshot ? 'snapshot damaged' : 'segment damaged'] += 1;
    this.#world.trace.event(`a bit flips in ${name} of ${place}`);
  }
}
