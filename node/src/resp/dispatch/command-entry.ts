/** Types for an entry of the command table, and for the ways in which a command is handled. */
import type { Command } from '../../kv/declaration/command.ts';
import type { ErrorReply, Status } from '../../redis/reply.ts';
import type { ClientReply, CommandResult } from '../wire/client-reply.ts';
import type { Caller, CommandFacts, ConnectionCommand, Run } from '../commands/connection-command.ts';
import type { Transaction } from './transaction.ts';

export type TransactionCommand = 'multi' | 'exec' | 'discard' | 'watch' | 'unwatch' | 'select';

/**
 * Exactly one of `data`, `run`, `transaction` and `submit` is set, and determines how the command is handled.
 */
export interface CommandEntry {
  /** Lower case, as in errors, lists and metrics. */
  readonly name: string;
  /** Redis's convention: the name counts; −n means at least n. */
  readonly arity: number;
  readonly flags: readonly string[];
  readonly keys: Command['keys'];
  /** The names in lower case. Empty for a state machine command, whose subcommands share its statistics. */
  readonly subcommands: readonly string[];
  /** Set for a data command, which the replica executes. */
  readonly data: Command | undefined;
  /** Set for a command that the connection answers immediately. */
  readonly run: Run | undefined;
  /** Selects the requests that the replica executes instead of `run`. */
  readonly delegate: ConnectionCommand['delegate'];
  /** The error for a wrong subcommand, so that MULTI can refuse it before it is queued. */
  readonly refuse: ConnectionCommand['refuse'] | undefined;
  /** Set for a command that starts, ends or guards a transaction, and for `SELECT`. */
  readonly transaction: TransactionCommand | undefined;
  /** Set for a session command, which the connection converts into a log command. */
  readonly submit: Submit | undefined;
  /** The description that the reference and `COMMAND` show. */
  readonly facts: CommandFacts;
  /** See the declaration in `connection-command.ts`. */
  readonly waitsFor: CommandFacts['waitsFor'];
  /** Whether the command runs immediately even between MULTI and EXEC. */
  readonly unqueued: boolean;
  /** Whether the command has the flag `pubsub`. */
  readonly isPubSub: boolean;
  /** Whether a client may send the command before it has authenticated. */
  readonly open: boolean;
  /** Whether `ClientAccess` checks the command even for a client that may do everything. */
  readonly guarded: boolean;
}

/** The facts of a command, and the fields of `CommandEntry` that say how it is answered. */
export type TableCommand = CommandFacts &
  Partial<Pick<CommandEntry, 'keys' | 'data' | 'run' | 'delegate' | 'refuse' | 'transaction' | 'submit'>>;

/** Returns a submission for the log, an error that refuses the request, or the lines of the reply. */
export type Submit = (args: readonly string[], context: SubmitContext) => Submission | ErrorReply | Status[];

/** The log command that represents a request. */
export interface Submission {
  readonly code: number;
  readonly args: readonly string[];
  /** Whether the connection answers part of the request. If so, later requests wait for the outcome. */
  readonly local: boolean;
  /** Makes the client's reply from the outcome. */
  readonly finish: (outcome: ClientReply) => CommandResult;
}

export interface SubmitContext {
  readonly caller: Caller;
  readonly transaction: Transaction;
  readonly find: (name: string) => CommandEntry | undefined;
}
