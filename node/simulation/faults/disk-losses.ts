/**
 * Loses or rolls back disks. It decides which replicas may lose a disk, and tracks the votes from that disk
 * that must not be forgotten.
 */
import assert from 'node:assert/strict';
import type { ReplicaId } from '../../src/paxos/ballot.ts';
import type { Directory } from '../disk/directory.ts';
import type { Placement } from './placement.ts';
import type { ChosenLog } from '../checkers/agreement-checker.ts';
import type { Machine } from '../machine/machine.ts';
import type { Random } from '../random.ts';
import type { VoteChecker } from '../checkers/vote-checker.ts';
import type { Time } from '../runtime/time.ts';
import { VolumeCopies } from './volume-copies.ts';

export class DiskLosses {
  readonly #machines: readonly Machine[];
  readonly #placement: Placement;
  readonly #chosen: ChosenLog;
  readonly #voteChecker: VoteChecker;
  readonly #time: Time;
  #copies: VolumeCopies | undefined;
  /** The time of the last disk loss. */
  lastAtMs = Number.NEGATIVE_INFINITY;

  constructor(
    machines: readonly Machine[],
    placement: Placement,
    chosen: ChosenLog,
    voteChecker: VoteChecker,
    time: Time,
  ) {
    this.#machines = machines;
    this.#placement = placement;
    this.#chosen = chosen;
    this.#voteChecker = voteChecker;
    this.#time = time;
  }

  /** Starts taking copies of the disks. Call it once the machines are running. */
  begin(random: Random): void {
    this.#copies = new VolumeCopies(this.#machines, this.#time, random);
  }

  oldCopy(place: number, id: ReplicaId): Directory | undefined {
    return this.#copies?.of(place, id);
  }

  mayWipe(place: number): boolean {
    const { configurations, last } = this.#chosen;
    return this.#placement.mayLose(place, configurations.from(last));
  }

  wipe(place: number): void {
    this.#lose(place);
    this.#machine(place).disk.wipe();
  }

  /** A rollback is allowed only if all other replicas are running and would detect it in time. */
  mayRollBack(place: number): boolean {
    const id = this.#placement.idAt(place);
    if (id === undefined || this.#chosen.configurations.wasOnlyVoter(id)) return false;
    return this.#placement.rolledBack.size === 0 && this.#copies?.wouldBeNoticed(place, id) === true;
  }

  rollBack(place: number): void {
    this.#lose(place);
    this.#placement.rolledBack.add(place);
    this.#copies?.rollBack(place);
  }

  /**
   * The replica that is stopping might be the only one that could detect a rolled-back disk, so such disks
   * are wiped instead.
   */
  giveUpOlderDisks(): void {
    for (const place of this.#placement.rolledBack) {
      const machine = this.#machine(place);
      if (machine.isUp) machine.crash('kill');
      machine.disk.wipe();
      this.#placement.rolledBack.delete(place);
    }
  }

  #lose(place: number): void {
    const id = this.#placement.idAt(place) ?? 0;
    this.#placement.lost.set(id, Math.max(this.#chosen.last, this.#voteChecker.lastAccepted(id)));
    this.lastAtMs = this.#time.now;
  }

  #machine(place: number): Machine {
    const machine = this.#machines[place];
    assert(machine !== undefined, `no machine at place ${place}`);
    return machine;
  }
}
