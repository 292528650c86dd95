/** A long command between two of its steps: see `work/long-work.ts`. */
import type { MomentReader, PageHistory } from '../pages/page-history.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import { refuseCount } from '../work/budgets.ts';
import { type LongWork, type ReadSteps, runAtOnce, type Steps } from '../work/long-work.ts';
import { RefusedCommand } from '../refused-command.ts';
import { ErrorReply, type Reply } from '../../../lib/redis/reply.ts';

const TOO_MANY_CHANGES = new ErrorReply(
  'ERR too much data has changed during this read: try again, or read fewer elements at a time',
);

/** The read sees the pages as they were when it began, whatever is written between its steps. */
export class PausedRead implements MomentReader {
  readonly moment: number;
  /** Called if the read cannot continue because too much is kept for it. */
  onLost: ((error: ErrorReply) => void) | undefined;
  readonly cost: number;
  /** The memory that a metered read took in its first step. It is 0 if the read has declared its memory. */
  readonly initialBytes: number;
  /** These steps, and the parts of a lazy reply that they return, may only be taken inside `resume`. */
  readonly steps: ReadSteps;
  /** Turns an exception in a step into the reply. Without it, the exception propagates. */
  onError: ((error: unknown) => ErrorReply) | undefined;
  readonly #keyspace: Keyspace;
  readonly #history: PageHistory;
  readonly #work: LongWork;
  #isClosed = false;

  constructor(work: LongWork, keyspace: Keyspace, history: PageHistory, revision: number) {
    this.cost = work.cost;
    this.initialBytes = work.heldBytes - work.declaredBytes;
    this.steps = work.steps;
    this.#work = work;
    this.#keyspace = keyspace;
    this.#history = history;
    this.moment = history.open(revision);
    history.addReader(this);
  }

  /** See `LongWork`. */
  get heldBytes(): number {
    return this.#work.heldBytes;
  }

  /** Runs `work` on the data of the read's moment. After an error, the read cannot continue. */
  resume<Result>(work: () => Result): Result | ErrorReply {
    if (this.#isClosed) return TOO_MANY_CHANGES;
    return this.#history.at(this.moment, () => {
      try {
        return work();
      } catch (error) {
        if (error instanceof RefusedCommand) return error.reply;
        if (this.onError === undefined) throw error;
        return this.onError(error);
      }
    });
  }

  /** Finishes the read for a caller that cannot take steps. */
  atOnce(): Reply {
    const reply =
      refuseCount(this.cost, this.#keyspace.rules.fixedLimits.costAtOnce) ??
      this.resume(() => runAtOnce(this.#keyspace, this.steps));
    this.close();
    return reply;
  }

  lose(): void {
    this.close();
    this.onLost?.(TOO_MANY_CHANGES);
  }

  /** Must be called when the read has finished or is abandoned. */
  close(): void {
    if (this.#isClosed) return;
    this.#history.removeReader(this);
    this.#work.release?.();
    this.#isClosed = true;
  }
}

/**
 * Until the write's last step, reads see the pages as they were before the write, and no other write may be
 * executed.
 */
export class PausedWrite {
  readonly #steps: Steps;
  readonly #history: PageHistory;
  readonly #end: (reply: Reply) => Reply;

  constructor({ steps }: LongWork, history: PageHistory, revision: number, end: (reply: Reply) => Reply) {
    this.#steps = withRefusals(steps as Steps);
    this.#history = history;
    this.#end = end;
    history.hideChanges(revision);
  }

  /** Finishes the write for a caller that cannot take steps. */
  atOnce(): Reply {
    let reply = this.step();
    while (reply === undefined) reply = this.step();
    return reply;
  }

  /** Returns the reply, or undefined if more steps remain. */
  step(): Reply | undefined {
    const { done, value } = this.#history.at(undefined, () => this.#steps.next());
    if (done !== true) return undefined;
    this.#history.showChanges();
    return this.#end(value);
  }
}

function* withRefusals(steps: Steps): Steps {
  try {
    return yield* steps;
  } catch (error) {
    if (error instanceof RefusedCommand) return error.reply;
    throw error;
  }
}
