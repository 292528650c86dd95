/** Occasionally copies volumes, so that a disk can later be replaced with an older copy. */
import assert from 'node:assert/strict';
import type { Ballot, ReplicaId, Slot } from '../../src/paxos/ballot.ts';
import type { Directory } from '../disk/directory.ts';
import type { Machine } from '../machine/machine.ts';
import type { Random } from '../random.ts';
import type { Time } from '../runtime/time.ts';

/** The mean interval between copies of a volume. */
const COPY_MEAN_MS = 1_500;

interface VolumeCopy {
  readonly id: ReplicaId;
  readonly directory: Directory;
  /** An upper bound on the promise that the disk held when it was copied. */
  readonly promised: Ballot;
  readonly held: Slot;
}

export class VolumeCopies {
  readonly #copies = new Map<number, VolumeCopy>();
  readonly #machines: readonly Machine[];
  readonly #time: Time;
  readonly #random: Random;

  constructor(machines: readonly Machine[], time: Time, random: Random) {
    this.#machines = machines;
    this.#time = time;
    this.#random = random;
    this.#copyNow();
  }

  /**
   * True if there must be a copy of the disk of `id` at `place` that every other running replica would
   * recognize as outdated.
   */
  wouldBeNoticed(place: number, id: ReplicaId | undefined): boolean {
    const copy = this.#copies.get(place);
    if (copy === undefined || copy.id !== id) return false;
    return this.#machines.every(({ place: other, replica, process }) => {
      if (other === place) return true;
      if (replica === undefined || process?.paused === true) return false;
      return replica.peerRegistry.isEmpty || replica.peerRegistry.remembersMore(id, copy);
    });
  }

  /** The copy of the disk of `id`, if there is one. */
  of(place: number, id: ReplicaId): Directory | undefined {
    const copy = this.#copies.get(place);
    return copy?.id === id ? copy.directory : undefined;
  }

  rollBack(place: number): void {
    const copy = this.#copies.get(place);
    assert(copy !== undefined, `there must be a copy of the disk of ${place}`);
    this.#machines[place]?.disk.rollBack(copy.directory);
  }

  #copyNow(): void {
    const { replica, id, place, disk } = this.#random.pick(this.#machines);
    // Sometimes keep the existing copy, because an older copy has forgotten more.
    const keeps = this.#copies.get(place)?.id === id && this.#random.chance(0.5);
    if (replica !== undefined && id !== undefined && !keeps) {
      const { promised, window } = replica.core;
      this.#copies.set(place, { id, directory: disk.copy(), promised, held: window.last });
    }
    this.#time.schedule(this.#random.exponential(COPY_MEAN_MS), () => this.#copyNow());
  }
}
