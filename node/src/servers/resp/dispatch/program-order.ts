/**
 * Preserves the order of one connection's requests. Reads and writes can overtake each other inside the
 * replica, so a connection never has both in flight. A read that follows a pending write also goes through
 * the log, and a write waits for earlier reads.
 */
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import { mayBeUploaded } from '../../../kv/wrappers/uploaded-request.ts';
import type { CommandEntry } from '../commands/command-entry.ts';
import type { ConnectionParts } from './connection-parts.ts';
import { OUTSTANDING_BYTES_MAX, OUTSTANDING_REQUESTS_MAX } from '../limits.ts';

/** The reply queue counts only the bytes of EXEC, so this keeps a full queue within its memory. */
const PIPELINED_TRANSACTION_BYTES_MAX = OUTSTANDING_BYTES_MAX / OUTSTANDING_REQUESTS_MAX;

/** Whether a request must wait until the replica has answered earlier ones of its connection. */
export function mustWaitForEarlier(
  entry: CommandEntry,
  { connection, parser, replies, transaction }: ConnectionParts,
): boolean {
  const { isResumable } = connection.client;
  const { reads, writes } = replies;
  // A large read must not follow a write into the log, and a large write must not overtake small ones.
  if (mayBeUploaded(parser.bytes) && reads + writes > 0) return true;
  if (entry.isPubSub && !transaction.open && entry.data === undefined) return reads + writes > 0;
  if (entry.data !== undefined) {
    if (transaction.open) return false;
    // It begins with a read.
    if (entry.data.code === INTERNAL.aggregateInLog) return reads + writes > 0;
    if (entry.data.access === 'write') return reads > 0;
    // A session cannot keep the reply to a read that blocks outside the log.
    if (isResumable && writes > 0 && entry.data.blockingRead?.(parser.args) !== undefined) return true;
    // A long read would block the log. One at a time for each client, so that other clients are served in
    // between.
    return entry.data.mayTakeLong && writes + reads > 0;
  }
  // A delegated command may write, or read what an earlier one has written.
  if (entry.delegate !== undefined || entry.waitsFor === 'all') return reads + writes > 0;
  if (entry.waitsFor === 'writes') return writes > 0;
  if (entry.transaction === 'select') return false;
  const isSubmitted = entry.kind === 'session';
  // EXEC needs the revisions that WATCH returns.
  if (transaction.awaitsWatch && (isSubmitted || entry.transaction !== undefined || entry.name === 'reset')) {
    return true;
  }
  if (entry.transaction === 'exec' && transaction.onlyReads) {
    // Long transactions stay out of the log, and are in flight one at a time.
    return transaction.bytes > PIPELINED_TRANSACTION_BYTES_MAX && reads + writes > 0;
  }
  return reads > 0 && (isSubmitted || entry.transaction === 'exec');
}
