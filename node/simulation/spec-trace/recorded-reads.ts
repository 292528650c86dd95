/** Tracks the linearizable reads of all replicas while a trace is recorded. */
import type { ReplicaId } from '../../src/paxos/ballot.ts';
import type { Line } from './trace-lines.ts';

interface OpenRead {
  readonly number: number;
  readonly line: Line;
}

export class RecordedReads {
  /** By the replica at which the read has arrived, and the id that it has there. */
  readonly #open = new Map<ReplicaId, Map<number, OpenRead>>();
  readonly #unanswered = new Set<Line>();
  #arrivals = 0;

  /** The number of the newest read that has no answer yet, or 0 if there is none. */
  get newestOpen(): number {
    const open = [...this.#open.values()].flatMap((reads) => [...reads.values()]);
    return Math.max(0, ...open.map(({ number }) => number));
  }

  arrive(replica: ReplicaId, id: number): Line {
    this.#arrivals += 1;
    const line = { action: 'ReadArrives', replica, args: [this.#arrivals] };
    const reads = this.#open.get(replica) ?? new Map<number, OpenRead>();
    this.#open.set(replica, reads.set(id, { number: this.#arrivals, line }));
    this.#unanswered.add(line);
    return line;
  }

  /** Returns the number of the read, or undefined if it no longer waits for an answer. */
  answer(replica: ReplicaId, id: number): number | undefined {
    const read = this.#open.get(replica)?.get(id);
    if (read === undefined) return undefined;
    this.abandon(replica, id);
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
