/**
 * Takes a request with `WITHCURSOR` through the steps of `cursors/staged-rows.ts`. Its rows are held outside
 * the memory of the clients, so only one request at a time continues beyond the first step of its read.
 */
import { ErrorReply, type Reply } from '../../../lib/redis/reply.ts';
import type { EventLoop } from '../../flow/event-loop.ts';
import type { PausedRead } from '../../kv/execution/paused-command.ts';
import {
  isPreparedRows,
  piecesOf,
  type PreparedRows,
} from '../../kv/search/aggregation/cursors/staged-rows.ts';
import { inDatabase } from '../../kv/wrappers/in-database.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { Failure, type Outcome, type ReplicaApi } from '../../replica/replica-api.ts';

/** A turn computes for at least this long, so that a busy replica still finishes. */
const TURN_MS_MIN = 2;

const ABANDONED = new Failure('notDone', 'the connection is closed');

export interface CursorOpening {
  readonly database: number;
  /** The arguments of `FT.AGGREGATE`. */
  readonly args: readonly string[];
  /** It checks the client's permissions, and keeps the reply to its one write for a gateway. */
  readonly replica: Pick<ReplicaApi, 'read' | 'write'>;
  readonly isAbandoned: () => boolean;
  readonly settle: (outcome: Outcome) => void;
}

export class CursorOpener {
  readonly #replica: Pick<ReplicaApi, 'write'>;
  readonly #loop: Pick<EventLoop, 'defer' | 'nowMs' | 'sliceEndMs'>;
  /** The requests with long reads. The first one runs, and the others begin again when it is their turn. */
  readonly #long = new Set<CursorOpening>();

  constructor(replica: Pick<ReplicaApi, 'write'>, loop: Pick<EventLoop, 'defer' | 'nowMs' | 'sliceEndMs'>) {
    this.#replica = replica;
    this.#loop = loop;
  }

  open(opening: CursorOpening): void {
    if (opening.isAbandoned()) return this.#finish(opening, ABANDONED);
    const { code, args } = inDatabase(opening.database, 'read', INTERNAL.prepareCursor, opening.args);
    let isLong = false;
    const takeSteps = (_token: number, read: PausedRead): true => {
      this.#long.add(opening);
      if (this.#first() === opening) this.#loop.defer(() => this.#compute(opening, read));
      else read.close();
      return (isLong = true);
    };
    const settle = (_token: number, outcome: Outcome): void => {
      if (!isLong) this.#prepared(opening, outcome);
    };
    opening.replica.read(code, args, { takeSteps, settle }, 0);
  }

  #first(): CursorOpening | undefined {
    return this.#long.values().next().value;
  }

  #compute(opening: CursorOpening, read: PausedRead): void {
    const endMs = this.#loop.sliceEndMs(TURN_MS_MIN);
    const step = opening.isAbandoned()
      ? ABANDONED
      : read.resume(() => {
          let next = read.steps.next();
          while (next.done !== true && this.#loop.nowMs() < endMs) next = read.steps.next();
          return next;
        });
    const hasFailed = step instanceof ErrorReply || step instanceof Failure;
    if (!hasFailed && step.done !== true) return this.#loop.defer(() => this.#compute(opening, read));
    read.close();
    this.#prepared(opening, hasFailed ? step : (step.value as Reply));
  }

  #prepared(opening: CursorOpening, outcome: Outcome): void {
    if (outcome === null) this.#write(opening, INTERNAL.aggregateInLog, opening.args);
    else if (outcome instanceof Failure || !isPreparedRows(outcome)) this.#finish(opening, outcome);
    else this.#stage(opening, outcome[0], piecesOf(outcome[1]), 0);
  }

  /** A cursor that is left unfinished expires, so no outcome of these writes is in doubt for the client. */
  #stage(
    opening: CursorOpening,
    options: PreparedRows[0],
    pieces: Iterator<string[], void>,
    id: number,
  ): void {
    const head = [opening.args[0] as string, String(id)];
    const piece = pieces.next();
    if (piece.done === true) return this.#write(opening, INTERNAL.openCursor, [...head, ...options]);
    const { code, args } = inDatabase(opening.database, 'write', INTERNAL.stageRows, [
      ...head,
      ...piece.value,
    ]);
    const settle = (_token: number, outcome: Outcome): void => {
      if (opening.isAbandoned()) this.#finish(opening, ABANDONED);
      else if (typeof outcome === 'number') this.#stage(opening, options, pieces, outcome);
      else if (outcome instanceof Failure && outcome.kind === 'unknown')
        this.#finish(opening, new Failure('notDone', outcome.reason));
      else this.#finish(opening, outcome);
    };
    this.#replica.write(code, args, { settle }, 0);
  }

  #write(opening: CursorOpening, innerCode: number, innerArgs: readonly string[]): void {
    const { code, args } = inDatabase(opening.database, 'write', innerCode, innerArgs);
    opening.replica.write(code, args, { settle: (_token, outcome) => this.#finish(opening, outcome) }, 0);
  }

  #finish(opening: CursorOpening, outcome: Outcome): void {
    const wasFirst = this.#first() === opening;
    this.#long.delete(opening);
    const next = wasFirst ? this.#first() : undefined;
    if (next !== undefined) this.#loop.defer(() => this.open(next));
    opening.settle(outcome);
  }
}
