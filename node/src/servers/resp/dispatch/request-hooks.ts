/**
 * The two ways in which other parts take part in a request. `servers/sharding` and `servers/gateway`
 * implement them. For a direct client of the Redis port in a cluster without shards, neither changes a reply.
 */
import type { ErrorReply } from '../../../../lib/redis/reply.ts';
import type { Outcome, ReplySink } from '../../../replica/replica-api.ts';
import type { CommandEntry } from '../commands/command-entry.ts';
import type { PendingRequest } from '../output/reply-queue.ts';
import type { ClientReply, CommandResult } from '../wire/client-reply.ts';

export interface RequestHooks {
  readonly slots: SlotCheck;
  readonly resumption: Resumption;
}

/** The arguments with which a request runs, or its refusal. After `later`, it may be dispatched again. */
export type CheckedArguments = readonly string[] | ErrorReply | 'later';

/** See `SlotCheck.review`. */
export const OUTCOME_FOLLOWS = Symbol('outcome follows');

export type ReviewedOutcome = Outcome | typeof OUTCOME_FOLLOWS | undefined;

/** Decides whether this replica serves the hash slot of a request. */
export interface SlotCheck {
  /** Called last before the current request runs. */
  check(entry: CommandEntry, args: readonly string[], arrivedMs: number): CheckedArguments;
  /**
   * Whether `review` may have to send the current request again, which then gets a `resend` function. `check`
   * sets it, so it holds until the next request is dispatched.
   */
  readonly mayResend: boolean;
  /**
   * Called with the replica's outcome, because a hash slot may have moved since `check`. Returns what the
   * client gets. After `OUTCOME_FOLLOWS`, `sink` gets another outcome later. After undefined, the connection
   * ends without a reply.
   */
  review(request: PendingRequest, outcome: Outcome, sink: ReplySink): ReviewedOutcome;
  /**
   * Tells a gateway that the current request will not run here, and ends the connection after the earlier
   * replies. Returns false if an earlier attempt has run it.
   */
  disown?(): boolean;
  /** Called when a change of users or settings has been applied with these arguments. Returns the reply. */
  completeChange(args: readonly string[], reply: ClientReply): CommandResult;
}

/** What became of a request. One that is `skipped` has no reply, like an empty line or `CLIENT REPLY OFF`. */
export type Handling = 'executed' | 'queued' | 'refused' | 'skipped';

/**
 * Follows the requests of a connection, so that it can continue at another replica, where its unanswered
 * requests are dispatched again. The methods are listed in the order in which a request passes them.
 */
export interface Resumption {
  /** Whether the parser has skipped input, such as empty lines, that must be reported as processed. */
  readonly hasEmptyInput: boolean;
  /** Whether an earlier attempt has sent the current request through the log, which has kept its reply. */
  readonly isKept: boolean;
  /** Whether the current request may enter the log in a later turn. Otherwise its outcome is known already. */
  readonly mayWriteLater: boolean;
  /**
   * What has been chosen for the current request on all attempts: the ids of `XREAD`, or that of a session.
   */
  readonly choice: readonly string[] | undefined;
  /** Called before the current request has any effect, and again each time it has waited. */
  begin(): void;
  /** Whether the current request may proceed. If not, the connection is resumed later. */
  admits(entry: CommandEntry, args: readonly string[], isWrite: boolean): boolean;
  /** Called when the current request gets its entry in the reply queue. */
  opened(request: PendingRequest, handling: Handling): void;
  /** Called when `XREAD` has resolved `$`. `resolved` ends with the ids after which it waits. */
  resolved(request: PendingRequest, resolved: readonly string[]): void;
  /** Called when the current request blocks. */
  blocked(): void;
  /** Called before any reply is queued. */
  settling(request: PendingRequest, reply: ClientReply): void;
  /** Called after a reply from the replica has been queued. */
  answered(request: PendingRequest): void;
}

/** For a connection that ends with its replica. */
export const NO_RESUMPTION: Resumption = {
  hasEmptyInput: false,
  isKept: false,
  mayWriteLater: true,
  choice: undefined,
  begin() {},
  admits: () => true,
  opened() {},
  resolved() {},
  blocked() {},
  settling() {},
  answered() {},
};
