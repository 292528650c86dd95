/**
 * Ends a command with an error in the middle of what it does. Only to be thrown before the command has
 * changed anything: nothing is taken back.
 */
import { WRONG_TYPE } from './error-replies.ts';
import type { ErrorReply } from '../redis/reply.ts';

export class RefusedCommand extends Error {
  readonly reply: ErrorReply;

  constructor(reply: ErrorReply) {
    // A stack trace takes longer than most commands, and nobody reads this one.
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(reply.message);
    Error.stackTraceLimit = stackTraceLimit;
    this.reply = reply;
  }
}

/** Made once: an error is expensive, and programs that make this mistake make it often. */
export const REFUSED_TYPE = new RefusedCommand(WRONG_TYPE);
