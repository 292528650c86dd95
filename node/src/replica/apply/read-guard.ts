/** Confines an exception in a read to that read. A read changes nothing, so the replica can continue. */
import { commandLabel } from '../../kv/execution/command-label.ts';
import type { Context } from '../../kv/declaration/command.ts';
import { PausedRead } from '../../kv/execution/paused-command.ts';
import { BLOCK_IS_MISSING } from '../../kv/heap/cold/block-reader.ts';
import { ErrorReply, type Reply } from '../../../lib/redis/reply.ts';
import type { Store } from '../../kv/store.ts';
import { type ErrorDetails, errorDetails } from './apply-failure.ts';

export type ReadFailed = (command: string, details: ErrorDetails) => void;

const INTERNAL_ERROR = new ErrorReply(
  "ERR this read failed because of an internal error: nothing was changed, and the server's log has the details",
);

const LOADING = new ErrorReply('LOADING this replica is loading a snapshot: try again later');

export class ReadGuard {
  readonly #report: ReadFailed | undefined;

  /** Without `report`, exceptions propagate, so that tests and the simulator see them. */
  constructor(report?: ReadFailed) {
    this.#report = report;
  }

  begin(store: Store, code: number, args: readonly string[], context: Context): Reply | PausedRead {
    if (store.isReleased) return LOADING;
    try {
      const reply = store.executor.beginRead(code, args, context);
      if (reply instanceof PausedRead) reply.onError = (error) => this.#fail(code, args, error);
      return reply;
    } catch (error) {
      if (error === BLOCK_IS_MISSING) throw error;
      return this.#fail(code, args, error);
    }
  }

  #fail(code: number, args: readonly string[], error: unknown): ErrorReply {
    if (this.#report === undefined) throw error;
    this.#report(commandLabel(code, args), errorDetails(error, args));
    return INTERNAL_ERROR;
  }
}
