/** One row of the command table, and the ways in which a command is answered. Types only. */
import type { Command } from '../../kv/declaration/command.ts';
import type { ErrorReply, Status } from '../../redis/reply.ts';
import type { ClientReply } from '../wire/client-reply.ts';
import type { Caller, CommandFacts, ConnectionCommand, Run } from '../commands/connection-command.ts';
import type { Transaction } from './transaction.ts';

export type TransactionCommand = 'multi' | 'exec' | 'discard' | 'watch' | 'unwatch';

/** Exactly one of `data`, `run`, `transaction` and `submit` is set: it says how the command is answered. */
export interface CommandEntry {
  /** Lower case, as in errors, lists and metrics. */
  readonly name: string;
  /** Redis's convention: the name counts; −n means at least n. */
  readonly arity: number;
  readonly flags: readonly string[];
  readonly keys: Command['keys'];
  /** In lower case. Empty for a command of the state machine, whose statistics count it as one. */
  readonly subcommands: readonly string[];
  /** The replica executes it: a command about keys. */
  readonly data: Command | undefined;
  /** The connection answers it at once. */
  readonly run: Run | undefined;
  /** Hands some of its requests to the replica instead. */
  readonly delegate: ConnectionCommand['delegate'];
  /** The error for a wrong subcommand, so that MULTI can refuse it before it is queued. */
  readonly refuse: ConnectionCommand['refuse'] | undefined;
  /** It begins, ends or guards a transaction. */
  readonly transaction: TransactionCommand | undefined;
  /** It belongs to a session: the connection turns it into a command of the log. */
  readonly submit: Submit | undefined;
  /** What the reference and `COMMAND` say about it. */
  readonly facts: CommandFacts;
  /** See the declaration in `connection-command.ts`. */
  readonly waitsFor: CommandFacts['waitsFor'];
  /** It runs at once between MULTI and EXEC, too. */
  readonly unqueued: boolean;
  /** It has the flag `pubsub`. */
  readonly isPubSub: boolean;
  /** A client may send it before it has given a password. */
  readonly open: boolean;
  /** `ClientAccess` judges it even for a client that may do everything. */
  readonly guarded: boolean;
}

/** The facts of a command, and the fields of `CommandEntry` that say how it is answered. */
export type TableCommand = CommandFacts &
  Partial<Pick<CommandEntry, 'keys' | 'data' | 'run' | 'delegate' | 'refuse' | 'transaction' | 'submit'>>;

/** Lines are the reply, an error refuses the request, a submission goes to the log. */
export type Submit = (args: readonly string[], context: SubmitContext) => Submission | ErrorReply | Status[];

/** The command of the log that stands for a request. */
export interface Submission {
  readonly code: number;
  readonly args: readonly string[];
  /** The connection answers a part of it itself: later requests must wait for the outcome. */
  readonly local: boolean;
  /** Makes the client's reply from the outcome. */
  readonly finish: (outcome: ClientReply) => ClientReply;
}

export interface SubmitContext {
  readonly caller: Caller;
  readonly transaction: Transaction;
  readonly find: (name: string) => CommandEntry | undefined;
}
