/** Keeps writes out of the log, in their order, while a restarted replica awaits news of other clusters. */
import { COST_BYTES } from '../../flow/limits.ts';
import { encodedBytes } from '../../kv/wrappers/uploaded-request.ts';
import { runsInEveryRole } from '../apply/batch-executor.ts';
import { NO_LEADER } from '../quorum-failures.ts';
import { Failure, type ReplicaApi } from '../replica-api.ts';
import type { PendingWrites, WriteSink } from '../bundles/pending-writes.ts';

interface HeldWrite {
  readonly code: number;
  readonly args: readonly string[];
  readonly sink: WriteSink;
  readonly token: number;
}

export interface HeldWritesOptions {
  readonly restartGuard: { readonly holdsWrites: boolean };
  readonly pendingWrites: Pick<PendingWrites, 'costs' | 'refuseUnsubmitted'>;
  /** Receives the writes that may go on. */
  readonly write: ReplicaApi['write'];
}

export class HeldWrites {
  /** The expected cost of the held writes, by which flow control bounds them. */
  cost = 0;
  readonly #options: HeldWritesOptions;
  readonly #writes: HeldWrite[] = [];
  readonly #sinks = new Set<WriteSink>();
  #hasBegun = false;

  constructor(options: HeldWritesOptions) {
    this.#options = options;
  }

  write(code: number, args: readonly string[], sink: WriteSink, token: number): void {
    const { restartGuard, pendingWrites, write } = this.#options;
    if (this.#writes.length === 0 && !restartGuard.holdsWrites) return write(code, args, sink, token);
    // These do not touch the store, and the steps `enlist` and `fence` end the wait.
    if (runsInEveryRole(code) && !this.#sinks.has(sink) && sink.sessionTag?.(token) === undefined)
      return write(code, args, sink, token);
    this.#writes.push({ code, args, sink, token });
    this.#sinks.add(sink);
    this.cost += pendingWrites.costs.expectedWork(code, args) + encodedBytes(args) / COST_BYTES;
  }

  /** Passes the writes on once the wait has ended. Must be called between applying and submitting. */
  review(): void {
    const { restartGuard, pendingWrites, write } = this.#options;
    if (!this.#hasBegun && restartGuard.holdsWrites) {
      this.#hasBegun = true;
      // The standby may be recorded in a slot that only the new leader has found to be chosen. The writes
      // that have waited for that leader are past this queue, but none of them has been submitted yet.
      pendingWrites.refuseUnsubmitted(NO_LEADER);
    }
    if (this.#writes.length === 0 || restartGuard.holdsWrites) return;
    // A refusal may make its client send another write, which this loop then reaches last.
    for (const { code, args, sink, token } of this.#writes) write(code, args, sink, token);
    this.#takeAll();
  }

  refuseAll(reason: string): void {
    for (const { sink, token } of this.#takeAll()) sink.settle(token, new Failure('notDone', reason));
  }

  #takeAll(): HeldWrite[] {
    this.#sinks.clear();
    this.cost = 0;
    return this.#writes.splice(0);
  }
}
