/** Commands of sessions: to open one, to end it, and to do something in it exactly once. */
import type { Command, Context } from '../../declaration/command.ts';
import { isGrowthRefusal } from '../../error-replies.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { commandOfOnce } from '../../wrappers/session-command.ts';
import { ErrorReply, OK } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import { replyOfText, replyText } from '../../state/reply-text.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';

export const SESSION_COMMANDS: readonly Command[] = [
  storeCommand({
    syntax: 'kv.session.open session',
    summary: 'Open a session',
    group: 'internal',
    code: INTERNAL.openSession,
    since: 2,
    flags: ['write'],
    run: open,
  }),
  storeCommand({
    syntax: 'kv.session.end session',
    summary: 'End a session',
    group: 'internal',
    code: INTERNAL.endSession,
    since: 2,
    flags: ['write'],
    run: end,
  }),
  // Whether it grows depends on what is in it: see `growsData`.
  storeCommand({
    syntax: 'kv.once session sequence fingerprint code [arg ...]',
    summary: 'Execute a command exactly once',
    group: 'internal',
    code: INTERNAL.once,
    since: 2,
    flags: ['write'],
    run: once,
  }),
];

const EXISTS = new ErrorReply('ERR there is a session of this id already');
const NO_SESSION = new ErrorReply(
  'NOSESSION there is no such session: it was never opened, has ended, or was evicted; ' +
    'what it had asked for may have been done',
);
const OTHER_REQUEST = new ErrorReply(
  'OTHERREQUEST this sequence number was used for another request: nothing was done now',
);

/** id → OK. */
function open(store: StoreScope, args: readonly string[]): Reply {
  return store.state.sessions.open(args[0] as string) ? OK : EXISTS;
}

/** id → 1, or 0 when there is no such session. */
function end(store: StoreScope, args: readonly string[]): Reply {
  return store.state.sessions.end(args[0] as string) ? 1 : 0;
}

/**
 * See `encodeOnce` → [replayed, reply]: 0 and the reply when it was done now, 1 and the same reply when it had been done
 * before. An error by itself says that nothing was done now.
 */
function once(store: StoreScope, args: readonly string[], context: Context): Reply {
  const [id, sequenceText, fingerprint] = args as [string, string, string];
  const session = store.state.sessions.name(id);
  if (session === undefined) return NO_SESSION;
  const sequence = Number(sequenceText);
  if (sequence < session.sequence) return oldSequence(sequence, session.sequence);
  if (sequence === session.sequence) {
    if (fingerprint !== session.fingerprint) return OTHER_REQUEST;
    return session.reply === undefined ? replyNotKept(store) : [1, replyOfText(session.reply)];
  }
  const inner = commandOfOnce(args);
  // The sequence number stays free: what is refused for want of room may be sent again.
  const refusal = store.admission.refuseGrowth(inner.code, inner.args);
  if (refusal !== undefined) return refusal;
  const reply = store.executor.executeWithin(inner.code, inner.args, context);
  // A transaction with a script finds out only while it runs that there is no room, and is rolled back.
  if (inner.code === INTERNAL.exec && isGrowthRefusal(reply)) return reply;
  // A copy: the result of a script may be a slice of a far longer string, which it would keep in memory.
  const kept = structuredClone(replyText(reply, store.state.sessions.limits.replyBytesMax));
  store.state.sessions.replace({ id, sequence, fingerprint, reply: kept });
  return [0, reply];
}

function oldSequence(sequence: number, last: number): ErrorReply {
  return new ErrorReply(
    `OLDSEQUENCE the session has gone on to sequence ${last}, which is above ${sequence}: nothing was done now`,
  );
}

function replyNotKept(store: StoreScope): ErrorReply {
  const { replyBytesMax } = store.state.sessions.limits;
  return new ErrorReply(
    `REPLYNOTKEPT it was done, but its reply was over ${replyBytesMax} bytes and is not kept`,
  );
}
