/** Recognizes the errors with which a limit of PaxosKV rejects a command that Redis would execute. */
import { ErrorReply } from '../../lib/redis/reply.ts';

/**
 * The errors of the limits that the workload reaches. They are matched by text, so that the check does not
 * rely on how the store marks them.
 */
const LIMIT_TEXTS = /^(OOM|MISCONF|BUSY) |ran out of its budget|bit offset is not/;

export function isCausedByLimit(reply: unknown): reply is ErrorReply {
  return reply instanceof ErrorReply && LIMIT_TEXTS.test(reply.message);
}
