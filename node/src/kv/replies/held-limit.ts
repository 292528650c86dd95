/** Limits the replies of one transaction, which are all held until it ends. */
import { ErrorReply, type Reply } from '../../../lib/redis/reply.ts';
import { replyTextLength } from './reply-text.ts';

const MIB = 1024 * 1024;

/**
 * Returns the limit of their memory, which is usually their serialized length. The memory budget counts only
 * their bulk strings. This limit adds room for the headers, and for the second protocol of a search. It
 * must stay above twice the budget, which searches can reach on release 0.5.0. It is part of the rules of the
 * cluster version.
 */
export function heldRepliesBytesMax(budgetBytes: number): number {
  return Math.max(32 * MIB, Math.floor(2.25 * budgetBytes), 3 * budgetBytes - 32 * MIB);
}

/**
 * Returns the memory for recording the replies beyond that limit for the digest. A small replica has little
 * left by then. It is part of the rules of the cluster version.
 */
export function recordedBytesMax(budgetBytes: number): number {
  return Math.max(budgetBytes / 8, budgetBytes - 24 * MIB);
}

/** Beyond the limit, this error replaces the long replies of a transaction that cannot be rolled back. */
export const REPLY_DROPPED = new ErrorReply(
  'ERR the transaction was executed, but this reply was dropped because its replies exceeded the memory budget; split it into smaller transactions',
);

/** Whether replacing the reply with `REPLY_DROPPED` saves memory. */
export function isWorthDropping(reply: Reply): boolean {
  return replyTextLength(reply) > 2 * REPLY_DROPPED.message.length;
}
