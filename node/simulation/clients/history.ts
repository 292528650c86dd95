/** Records the requests and replies of all clients in virtual time, for the checkers to verify. */
import type { Outcome } from '../../src/replica/replica-api.ts';
import type { Slot } from '../../src/paxos/ballot.ts';

export interface Operation {
  readonly client: number;
  /** Whether the request goes through the log, is a linearizable read, or is a stale read. */
  readonly path: 'log' | 'read' | 'stale';
  readonly code: number;
  readonly args: readonly string[];
  /** The process and the request number. They are set only for requests that go through the log. */
  readonly process: number;
  readonly request: number;
  readonly calledAtMs: number;
  /** The highest slot that any client had seen in a reply when this request was sent. */
  readonly slotAtCall: Slot;
  /** Undefined while the request is pending, and permanently if the replica crashed before it replied. */
  outcome: Outcome | undefined;
  /** The last slot that the replica had applied when it replied. */
  slotAtReturn: Slot;
  /** The revision of the replica's store, which may include some commands of the next slot. */
  revisionAtReturn?: number | undefined;
}

export class History {
  readonly operations: Operation[] = [];
  /** The highest slot that any client has seen in a reply. */
  #acknowledged: Slot = 0;
  answered = 0;
  notDone = 0;
  unknown = 0;
  stale = 0;
  /** The number of stored replies that sessions returned for repeated requests. */
  replayed = 0;
  /** The number of requests whose session no longer existed. */
  sessionsGone = 0;
  /** An upload that waits for memory asks repeatedly, and has no open operation in between. */
  uploadsInFlight = 0;
  /** Whether the clients use JSON documents and search indexes. */
  hasDocuments = false;

  get acknowledged(): Slot {
    return this.#acknowledged;
  }

  call(operation: Omit<Operation, 'slotAtCall' | 'outcome' | 'slotAtReturn'>): Operation {
    const called = { ...operation, slotAtCall: this.#acknowledged, outcome: undefined, slotAtReturn: 0 };
    this.operations.push(called);
    return called;
  }

  acknowledge(slot: Slot): void {
    if (slot > this.#acknowledged) this.#acknowledged = slot;
  }
}
