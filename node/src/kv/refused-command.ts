/**
 * Aborts a running command with an error. Throw it only before the command has changed anything, because
 * nothing is rolled back.
 */
import { WRONG_TYPE } from './error-replies.ts';
import type { ErrorReply } from '../../lib/redis/reply.ts';

export class RefusedCommand extends Error {
  readonly reply: ErrorReply;

  constructor(reply: ErrorReply) {
    // Capturing a stack trace takes longer than most commands, and this one is never used.
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(reply.message);
    Error.stackTraceLimit = stackTraceLimit;
    this.reply = reply;
  }
}

/** Created once, because errors are expensive and applications that make this mistake tend to repeat it. */
export const REFUSED_TYPE = new RefusedCommand(WRONG_TYPE);
