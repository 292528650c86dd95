/**
 * Decides in which queue of the replica a request waits for admission. Requests that need no peer, such as
 * `PING`, `INFO` and stale reads, never wait there, so they are answered even when the cluster is stalled.
 */
import type { ReplyQueue } from '../connection/reply-queue.ts';
import type { CommandEntry } from './command-entry.ts';
import type { Transaction } from './transaction.ts';

export function admissionKind(
  entry: CommandEntry,
  replies: Pick<ReplyQueue, 'writes'>,
  transaction: Pick<Transaction, 'open'>,
  readsStale: boolean,
): 'read' | 'write' | undefined {
  if (entry.submit !== undefined || entry.transaction === 'exec') return 'write';
  const { data } = entry;
  if (transaction.open || (data === undefined && entry.transaction !== 'watch')) return undefined;
  // Whatever follows an unanswered write goes through the log too.
  if (replies.writes > 0 || (data?.access === 'write' && !entry.isPubSub)) return 'write';
  return readsStale && data?.access === 'read' && data.walk === undefined && !entry.isPubSub
    ? undefined
    : 'read';
}
