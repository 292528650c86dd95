/**
 * `PXKV.SESSION` and `PXKV.ONCE`. A client opens a session and numbers its requests. When it gets no reply to
 * one, it sends the request again, to any replica: the cluster executes it once, and the client gets the same
 * reply. Each request becomes one command of the log.
 */
import { createHash, randomBytes } from 'node:crypto';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import { wrongArity, fitsArity } from '../../../kv/declaration/command.ts';
import {
  encodeOnce,
  type OnceKey,
  parseSequence,
  SESSION_PATTERN,
} from '../../../kv/wrappers/session-command.ts';
import { quotable, unknownSubcommand } from '../../../kv/error-replies.ts';
import { eachMember, ErrorReply, isArrayReply, OK } from '../../../../lib/redis/reply.ts';
import { inDatabase } from '../../../kv/wrappers/in-database.ts';
import { encodeTransaction, type QueuedCommand } from '../../../kv/wrappers/multi-exec.ts';
import type { ClientReply } from '../wire/client-reply.ts';
import type { Submission, Submit, SubmitContext, TableCommand } from './command-entry.ts';
import { refuseData } from './command-refusal.ts';
import { commandFacts, describe, helpLines } from './connection-command.ts';
import { HELP_TEXTS } from '../../../kv/declaration/declaration.ts';

/** A session ID has 64 random bits, so IDs do not repeat and cannot be guessed. */
const SESSION_BYTES = 8;
/** A fingerprint is a SHA-256 prefix, long enough to distinguish different requests. */
const FINGERPRINT_BYTES = 16;

const SESSION = commandFacts(
  {
    syntax: 'PXKV.SESSION subcommand [arg ...]',
    summary: 'Manage sessions for PXKV.ONCE',
    difference: 'Not in Redis',
    group: 'transactions',
    flags: ['write', 'noscript'],
    isUnqueued: true,
  },
  [
    describe({ syntax: 'OPEN', summary: 'Open a session and return its id', merge: 'last' }, 2),
    describe({ syntax: 'END session', summary: 'Close a session', merge: 'last' }, 2),
    describe(HELP_TEXTS, 2),
  ],
);

export const SESSION_COMMANDS: readonly TableCommand[] = [
  { ...SESSION, submit: submitSession },
  {
    ...commandFacts({
      syntax: 'PXKV.ONCE session sequence command [arg ...]',
      summary: 'Execute a command or EXEC exactly once, however often it is sent',
      difference: 'Not in Redis',
      group: 'transactions',
      flags: ['write', 'noscript'],
      shard: 'any',
      isUnqueued: true,
    }),
    submit: submitOnce,
  },
];

const IN_MULTI = new ErrorReply(
  'ERR PXKV.SESSION and PXKV.ONCE are not allowed inside MULTI, except PXKV.ONCE <session> <sequence> EXEC',
);
const WATCHED = new ErrorReply(
  'ERR PXKV.ONCE cannot execute a transaction with watched keys: use EXEC without PXKV.ONCE, or do not use WATCH',
);

export function drawSessionId(): string {
  return randomBytes(SESSION_BYTES).toString('hex');
}

function submitSession(
  args: readonly string[],
  { transaction, sessionId }: SubmitContext,
): ReturnType<Submit> {
  if (transaction.open) return IN_MULTI;
  const [given = '', id = ''] = args;
  const found = SESSION.subcommands.find(({ name }) => name === given.toUpperCase());
  if (found === undefined) return unknownSubcommand(SESSION.name, given);
  if (!fitsArity(found.arity, args.length)) return wrongArity(`pxkv.session|${found.name.toLowerCase()}`);
  if (found.name === 'HELP') return helpLines(SESSION);
  if (found.name === 'END') {
    return refuseSession(id) ?? { code: INTERNAL.endSession, args: [id], local: false, finish: unchanged };
  }
  const drawn = sessionId ?? drawSessionId();
  const finish = (outcome: ClientReply): ClientReply => (outcome === OK ? drawn : outcome);
  return { code: INTERNAL.openSession, args: [drawn], local: false, finish };
}

/** The inner command must be a data command or `EXEC`. */
function submitOnce(args: readonly string[], context: SubmitContext): ReturnType<Submit> {
  const [session = '', number = '', name = '', ...own] = args;
  const refused = refuseSession(session);
  if (refused !== undefined) return refused;
  const sequence = parseSequence(number);
  if (sequence === undefined) {
    return new ErrorReply(
      `ERR sequence must be a whole number from 1 to 2^53 - 1: it is '${quotable(number)}'`,
    );
  }
  const key = { session, sequence };
  const entry = context.find(name);
  if (entry?.transaction === 'exec') return submitExec(key, own, context);
  if (context.transaction.open) return IN_MULTI;
  if (entry?.data === undefined) {
    return new ErrorReply(`ERR PXKV.ONCE executes only data commands and EXEC, not '${quotable(name)}'`);
  }
  if (!fitsArity(entry.arity, own.length)) return wrongArity(entry.name);
  const refusal = refuseData(entry.data, own, context.caller.server.replica);
  if (refusal !== undefined) return refusal;
  const { loggedForm } = entry.data;
  const { access, code } = loggedForm?.isNeeded(own) === true ? loggedForm.command : entry.data;
  return once(key, inDatabase(context.caller.client.database, access, code, own), false, unchanged);
}

function submitExec(
  key: OnceKey,
  own: readonly string[],
  { caller, transaction }: SubmitContext,
): Submission | ErrorReply {
  if (own.length > 0) return transaction.abort(wrongArity('exec'));
  if (transaction.watchedKeys > 0 || transaction.watches.areLost) return transaction.abort(WATCHED);
  const execution = transaction.take(caller);
  if (execution instanceof ErrorReply) return execution;
  const args = execution.args ?? encodeTransaction([], 0, []);
  return once(
    key,
    inDatabase(caller.client.database, 'write', INTERNAL.exec, args),
    execution.local,
    execution.finish,
  );
}

/** The fingerprint includes the database, so the same command in another one is another request. */
function once(
  key: OnceKey,
  { code, args }: QueuedCommand,
  local: boolean,
  finish: Submission['finish'],
): Submission {
  return {
    code: INTERNAL.once,
    args: encodeOnce(key, fingerprintOf(code, args), code, args),
    local,
    // The inner command's reply is wrapped in an array. A bare error concerns the session or a lack of space.
    finish: (outcome) => (isArrayReply(outcome) ? finish([...eachMember(outcome)][1] ?? null) : outcome),
  };
}

function unchanged(outcome: ClientReply): ClientReply {
  return outcome;
}

function refuseSession(id: string): ErrorReply | undefined {
  if (SESSION_PATTERN.test(id)) return undefined;
  return new ErrorReply(`ERR session must be 16 lowercase hexadecimal digits: it is '${quotable(id)}'`);
}

/** Identifies a request. The algorithm must never change, because a client may retry after an upgrade. */
function fingerprintOf(code: number, args: readonly string[]): string {
  const hash = createHash('sha256').update(`resp ${code}\n`);
  for (const arg of args) hash.update(`${arg.length}:`).update(arg, 'latin1');
  return hash.digest('binary').slice(0, FINGERPRINT_BYTES);
}
