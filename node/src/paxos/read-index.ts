/**
 * Tracks a follower's linearizable reads. The follower asks the leader for an index, and waits until it has
 * applied that index.
 */
import type { Ballot, ReplicaId, Slot } from './ballot.ts';
import type { StepBuilder } from './step.ts';

export class ReadIndex {
  /** When each request was sent, on the `PausableClock`. Ids are not reused, so a late reply matches none. */
  readonly #askedAtMs = new Map<number, number>();

  /** Sends a request to the leader. Without a leader, the driver is told at once to ask again. */
  ask(id: number, leader: ReplicaId | undefined, promised: Ballot, nowMs: number, out: StepBuilder): void {
    if (leader === undefined) {
      out.reads.push({ id, index: 0 });
      return;
    }
    this.#askedAtMs.set(id, nowMs);
    out.send(leader, { kind: 'readIndexRequest', id, promised });
  }

  finish(id: number, index: Slot, out: StepBuilder): void {
    if (this.#askedAtMs.delete(id)) out.reads.push({ id, index });
  }

  /** Treats requests from before `beforeMs` as lost, so that the driver asks again. */
  expire(beforeMs: number, out: StepBuilder): void {
    for (const [id, askedAtMs] of this.#askedAtMs) {
      if (askedAtMs > beforeMs) return;
      this.finish(id, 0, out);
    }
  }

  abandon(out: StepBuilder): void {
    for (const id of this.#askedAtMs.keys()) this.finish(id, 0, out);
  }
}
