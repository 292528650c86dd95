/**
 * Tracks which replica runs at each place, which disks are lost, and which replicas have exited permanently.
 * A lost disk counts until its replica is removed. At most a minority of the voters may be lost at a time, or
 * no leader could be elected.
 */
import type { ReplicaId, Slot } from '../../src/paxos/ballot.ts';
import type { Configuration } from '../../src/paxos/configuration.ts';
import { votersOf } from '../checkers/configurations.ts';
import { Violation } from '../violation.ts';

export type RetirementKind = 'removed' | 'forgot' | 'superseded' | 'outdated';

export class Placement {
  /** The last identity seen at each place. */
  readonly #idOf = new Map<number, ReplicaId>();
  /** For each replica whose disk was lost, the last slot that was chosen by then or that it had voted for. */
  readonly lost = new Map<ReplicaId, Slot>();
  /** The places whose disk was replaced with an older copy, until peers have refused that replica. */
  readonly rolledBack = new Set<number>();
  readonly #retired = new Map<number, RetirementKind>();
  /** The places whose retired replica has been started once more on the same disk. */
  readonly #startedAgain = new Set<number>();
  retirements = 0;

  settled(place: number, id: ReplicaId): void {
    this.#idOf.set(place, id);
  }

  idAt(place: number): ReplicaId | undefined {
    return this.#idOf.get(place);
  }

  placeOf(id: ReplicaId): number | undefined {
    for (const [place, other] of this.#idOf) if (other === id) return place;
    return undefined;
  }

  /** True if the replica's disk is gone, regardless of which replica runs at its place now. */
  isLost(id: ReplicaId): boolean {
    return this.lost.has(id) || this.placeOf(id) === undefined;
  }

  /** Whether every one of `configurations` would keep a quorum if the disk at `place` were lost. */
  mayLose(place: number, configurations: readonly Configuration[]): boolean {
    const id = this.idAt(place);
    if (id === undefined || this.lost.has(id) || this.#retired.has(place)) return false;
    return configurations.every((configuration) => {
      const voters = votersOf(configuration);
      if (!voters.has(id)) return true;
      const lost = [...voters].filter((voter) => this.lost.has(voter)).length;
      return (lost + 1) * 2 < voters.size;
    });
  }

  /** Records that a replica has exited permanently, and checks that it had a reason. */
  retire(place: number, why: RetirementKind, isRemoved: boolean): void {
    // A rolled-back disk may also be detected by its start number.
    const rightly = why === 'removed' ? isRemoved : this.lost.has(this.idAt(place) ?? 0);
    if (!rightly)
      throw new Violation(`EndsOnlyWithReason: replica ${place} exited as "${why}" without cause`);
    this.retirements += 1;
    this.#retired.set(place, why);
    this.rolledBack.delete(place);
  }

  /**
   * Returns true if the disk must be wiped before the next start. A removed replica is first restarted once
   * on the same disk, where it must exit in the same way again.
   */
  wipesBeforeStart(place: number): boolean {
    const why = this.#retired.get(place);
    if (why === undefined) return false;
    // A refused disk is not started again, because the peers that can detect it may be gone by then.
    if (why === 'removed' && !this.#startedAgain.has(place)) {
      this.#startedAgain.add(place);
      return false;
    }
    this.#startedAgain.delete(place);
    this.#retired.delete(place);
    return true;
  }
}
