/** The commands that open a session, end it, and execute a command in it exactly once. */
import type { Command, Context } from '../../declaration/command.ts';
import { IndexingRefusal, isGrowthRefusal, OVER_CEILING } from '../../error-replies.ts';
import { codeInDatabase } from '../../wrappers/in-database.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { commandOfOnce } from '../../wrappers/session-command.ts';
import { ErrorReply, OK } from '../../../../lib/redis/reply.ts';
import type { Reply } from '../../../../lib/redis/reply.ts';
import { replyOfText, replyText } from '../../replies/reply-text.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';
import { SCANNED_BYTES } from '../../limits.ts';
import { chargeWrapper } from '../../metering/wrapper-work.ts';
import { isShardRefusal } from '../../sharding/refusals.ts';

export const SESSION_COMMANDS: readonly Command[] = [
  storeCommand({
    syntax: 'kv.session.open session',
    summary: 'Open a session',
    group: 'internal',
    code: INTERNAL.openSession,
    flags: ['write'],
    run: open,
  }),
  storeCommand({
    syntax: 'kv.session.end session',
    summary: 'End a session',
    group: 'internal',
    code: INTERNAL.endSession,
    flags: ['write'],
    run: end,
  }),
  // Whether it enlarges the data depends on the commands inside: see `growsData`.
  storeCommand({
    syntax: 'kv.once session sequence fingerprint code [arg ...]',
    summary: 'Execute a command exactly once',
    group: 'internal',
    code: INTERNAL.once,
    flags: ['write'],
    run: once,
  }),
];

const EXISTS = new ErrorReply('ERR there is a session of this id already');

function affordableBytes({ rules, account, state }: StoreScope): number {
  return account.stateBytesMax(state.sessions.bytes, account.budgetBytes * rules.sessionsBudgetShare);
}

function open(store: StoreScope, [id]: Arguments<1>): Reply {
  return store.state.sessions.open(id, affordableBytes(store)) ? OK : EXISTS;
}

/** Returns 1, or 0 if there is no such session. */
function end(store: StoreScope, [id]: Arguments<1>): Reply {
  return store.state.sessions.end(id) ? 1 : 0;
}

/**
 * Takes the arguments of `encodeOnce`. Returns [0, reply] if the command was executed now, and [1, reply] if
 * it had been executed before. A bare error means that nothing was executed now.
 */
function once(store: StoreScope, args: Arguments<4>, context: Context): Reply {
  const [id, sequenceText, fingerprint] = args;
  const { sessions } = store.state;
  const errors = store.rules.sessionErrors;
  const session = sessions.touch(id);
  const sequence = Number(sequenceText);
  // Any shard may repeat a stored reply, but only the owner of the keys can tell that a request is invalid.
  const isRepeated = session?.sequence === sequence && session.fingerprint === fingerprint;
  const misplaced = isRepeated ? undefined : store.admission.refuseHashSlots(INTERNAL.once, args);
  if (misplaced !== undefined) return misplaced;
  if (session === undefined) return errors.noSession;
  if (sequence < session.sequence) return errors.oldSequence(sequence, session.sequence);
  if (sequence === session.sequence) {
    if (fingerprint !== session.fingerprint) return errors.otherRequest;
    chargeWrapper(store, (session.reply?.length ?? 0) / SCANNED_BYTES);
    if (session.reply === undefined) return errors.replyNotKept(sessions.limits.replyBytesMax);
    return [1, replyOfText(session.reply)];
  }
  const inner = commandOfOnce(args);
  // The sequence number stays unused, so that a request that was refused for lack of space can be sent again.
  const refusal = store.admission.refuseGrowth(inner.code, inner.args);
  if (refusal !== undefined) return refusal;
  const reply = store.executor.executeWithin(inner.code, inner.args, context);
  if (reply === OVER_CEILING || reply instanceof IndexingRefusal || isShardRefusal(reply)) return reply;
  // A transaction with a script detects a lack of space only while it runs, and is then rolled back.
  if (codeInDatabase(inner.code, inner.args) === INTERNAL.exec && isGrowthRefusal(reply)) return reply;
  const kept = replyText(reply, sessions.limits.replyBytesMax);
  chargeWrapper(store, (kept?.length ?? 0) / SCANNED_BYTES);
  store.units.afterCommit(() =>
    sessions.replace({ id, sequence, fingerprint, reply: kept }, affordableBytes(store)),
  );
  return [0, reply];
}
