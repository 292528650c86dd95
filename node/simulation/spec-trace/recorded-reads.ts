/** Tracks the linearizable reads of all replicas while a trace is recorded. */
import assert from 'node:assert/strict';
import type { ReplicaId, Slot } from '../../src/paxos/ballot.ts';
import type { Line } from './trace-lines.ts';

interface OpenRead {
  readonly number: number;
  readonly line: Line;
  /** The index with which a leader has answered it. */
  index?: Slot;
}

export class RecordedReads {
  /** By the replica at which the read has arrived, and the id that it has there. */
  readonly #open = new Map<ReplicaId, Map<number, OpenRead>>();
  readonly #unanswered = new Set<Line>();
  #arrivals = 0;

  /** The number of the newest read that has no answer yet, or 0 if there is none. */
  get newestOpen(): number {
    const open = [...this.#open.values()].flatMap((reads) => [...reads.values()]);
    return Math.max(0, ...open.filter(({ index }) => index === undefined).map(({ number }) => number));
  }

  arrive(replica: ReplicaId, id: number): Line {
    this.#arrivals += 1;
    const line = { action: 'ReadArrives', replica, args: [this.#arrivals] };
    const reads = this.#open.get(replica) ?? new Map<number, OpenRead>();
    this.#open.set(replica, reads.set(id, { number: this.#arrivals, line }));
    this.#unanswered.add(line);
    return line;
  }

  /** False if the read is over, or if an earlier answer justifies this index. */
  needsAnswer(replica: ReplicaId, id: number, index: Slot): boolean {
    const read = this.#open.get(replica)?.get(id);
    return read !== undefined && (read.index === undefined || index < read.index);
  }

  /** Returns the number of the read. */
  answer(replica: ReplicaId, id: number, index: Slot): number {
    const read = this.#open.get(replica)?.get(id);
    assert(read !== undefined, 'only an open read is answered');
    read.index = index;
    this.#unanswered.delete(read.line);
    return read.number;
  }

  abandon(replica: ReplicaId, id: number): void {
    this.#open.get(replica)?.delete(id);
  }

  abandonAll(replica: ReplicaId): void {
    this.#open.delete(replica);
  }

  /** A read that never got an answer has no effect, and would only enlarge all later states. */
  isUnanswered(line: Line): boolean {
    return this.#unanswered.has(line);
  }
}
