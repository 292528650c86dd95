/**
 * Linearizable reads without the log: one quorum round confirms the leadership for every read that
 * had arrived before the round began, and never for one that came later (invariant ReadAfterRound;
 * Ongaro's ReadIndex). The reads may run once every slot is applied that any replica could have learned
 * before the round.
 */
import type { ReplicaId, Slot } from './ballot.ts';
import type { StepBuilder } from './step.ts';

/** A read from this replica's own clients, or one that a follower requested. */
interface WaitingRead {
  readonly id: number;
  readonly follower: ReplicaId | undefined;
}

export class ReadRounds {
  #waiting: WaitingRead[] = [];
  #inFlight: WaitingRead[] = [];
  #round: number | undefined;
  #index: Slot = 0;

  get wantsRound(): boolean {
    return this.#round === undefined && this.#waiting.length > 0;
  }

  get roundInFlight(): number | undefined {
    return this.#round;
  }

  add(id: number, follower: ReplicaId | undefined): void {
    this.#waiting.push({ id, follower });
  }

  /**
   * Assigns all waiting reads to this round. `index` covers every write that has been acknowledged so far.
   */
  begin(round: number, index: Slot): void {
    this.#round = round;
    this.#index = index;
    this.#inFlight = this.#waiting;
    this.#waiting = [];
  }

  /** Answers the waiting reads without a round. The lease must be valid at this moment. */
  answerAll(index: Slot, out: StepBuilder): void {
    for (const read of this.#waiting) answer(read, index, out);
    this.#waiting = [];
  }

  /** Called when a quorum has answered the round, which proves that this replica led when the round began. */
  finish(out: StepBuilder): void {
    const index = this.#index;
    for (const read of this.#inFlight) answer(read, index, out);
    this.#inFlight = [];
    this.#round = undefined;
  }

  /** Called when the leadership ends. Index 0 tells each reader to ask again. */
  abandon(out: StepBuilder): void {
    for (const read of [...this.#inFlight, ...this.#waiting]) answer(read, 0, out);
    this.#inFlight = [];
    this.#waiting = [];
    this.#round = undefined;
  }
}

function answer(read: WaitingRead, index: Slot, out: StepBuilder): void {
  if (read.follower === undefined) out.reads.push({ id: read.id, index });
  else out.send(read.follower, { kind: 'readIndexReply', id: read.id, index });
}
