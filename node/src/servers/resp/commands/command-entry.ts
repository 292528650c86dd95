/** Types for an entry of the command table, and for the ways in which a command is handled. */
import type { Command } from '../../../kv/declaration/command.ts';
import type { ErrorReply, Status } from '../../../../lib/redis/reply.ts';
import type { ClientReply, CommandResult } from '../wire/client-reply.ts';
import type { Caller } from '../client/caller.ts';
import type { CommandFacts, ConnectionCommand, Run } from './connection-command.ts';
import type { Reach } from './command-reach.ts';
import type { QueuedCommand } from './transaction/command-queue.ts';
import type { Transaction } from './transaction/transaction.ts';

export type TransactionCommand = 'multi' | 'exec' | 'discard' | 'watch' | 'unwatch' | 'select';

interface Handlers {
  readonly data: Command;
  readonly run: Run;
  /** Selects the requests that the replica executes instead of `run`. */
  readonly delegate?: ConnectionCommand['delegate'];
  /** The error for a wrong subcommand, so that MULTI can refuse it before it is queued. */
  readonly refuse: ConnectionCommand['refuse'];
  readonly transaction: TransactionCommand;
  readonly submit: Submit;
}

/** Has these handlers and no others. */
type Only<Names extends keyof Handlers> = Pick<Handlers, Names> & {
  readonly [Name in Exclude<keyof Handlers, Names>]?: undefined;
};

type LocalHandler = 'run' | 'delegate' | 'refuse';

/** A command that starts, ends or guards a transaction, or `SELECT`. */
export type TransactionEntry = Entry<'transaction'> & Only<'transaction'>;

/**
 * The replica executes a `data` command, and the connection answers a `local` one. The connection converts a
 * `session` command into a command of the log.
 */
export type CommandEntry =
  | (Entry<'data'> & Only<'data'>)
  | (Entry<'local'> & Only<LocalHandler>)
  | (Entry<'session'> & Only<'submit'>)
  | TransactionEntry;

/** What a transaction queues. Its handler may depend on the arguments. */
export type QueuedEntry = QueuedCommand & { readonly refuse?: Handlers['refuse'] | undefined };

interface Entry<Kind> {
  readonly kind: Kind;
  /** Lower case, as in errors, lists and metrics. */
  readonly name: string;
  /** Redis's convention: the name counts; −n means at least n. */
  readonly arity: number;
  readonly flags: readonly string[];
  readonly keys: Command['keys'];
  readonly reach: Reach;
  /** The names in lower case. Empty for a state machine command, whose subcommands share its statistics. */
  readonly subcommands: readonly string[];
  /** The description that the reference and `COMMAND` show. */
  readonly facts: CommandFacts;
  /** See the declaration in `connection-command.ts`. */
  readonly waitsFor: CommandFacts['waitsFor'];
  /** Whether the command runs immediately even between MULTI and EXEC. */
  readonly unqueued: boolean;
  /** The name of the module that has the command in Redis. */
  readonly module: string | undefined;
  /** Whether the command has the flag `pubsub`. */
  readonly isPubSub: boolean;
  /** Whether a client may send the command before it has authenticated. */
  readonly open: boolean;
  /** Whether `ClientAccess` checks the command even for a client that may do everything. */
  readonly guarded: boolean;
}

/** The facts of a command, and the handlers of one kind of entry. */
export type TableCommand = CommandFacts & { readonly keys?: Command['keys'] } & (
    | Only<'data'>
    | Only<LocalHandler>
    | Only<'submit'>
    | Only<'transaction'>
  );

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
  /** The id for a new session, if it was drawn in advance. */
  readonly sessionId: string | undefined;
  readonly transaction: Transaction;
  readonly find: (name: string) => CommandEntry | undefined;
}
