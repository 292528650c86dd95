/** The objects of one connection that the stages of dispatching share. */
import type { DispatcherOwner } from '../client/client.ts';
import type { Backpressure } from '../output/backpressure.ts';
import type { ReplyQueue } from '../output/reply-queue.ts';
import type { ServerContext } from '../server-context.ts';
import type { RequestParser } from '../wire/parser.ts';
import type { DispatchWait } from './dispatch-wait.ts';
import type { Transaction } from '../commands/transaction/transaction.ts';

export interface ConnectionParts {
  readonly connection: DispatcherOwner;
  readonly server: ServerContext;
  /** Holds the current request. */
  readonly parser: RequestParser;
  readonly replies: ReplyQueue;
  readonly backpressure: Backpressure;
  readonly transaction: Transaction;
  readonly wait: DispatchWait;
}
