/**
 * Decides in which queue of the replica a request waits for admission. Requests that need no peer, such as
 * `PING`, `INFO` and stale reads, never wait there, so they are answered even when the cluster is stalled.
 */
import type { Client } from '../client/client.ts';
import type { ReplyQueue } from '../output/reply-queue.ts';
import type { CommandEntry } from '../commands/command-entry.ts';
import type { Transaction } from '../commands/transaction/transaction.ts';

export function admissionKind(
  entry: CommandEntry,
  replies: Pick<ReplyQueue, 'writes'>,
  transaction: Pick<Transaction, 'open' | 'onlyReads'>,
  { readOnly }: Pick<Client, 'readOnly'>,
): 'read' | 'write' | undefined {
  if (entry.kind === 'session') return 'write';
  if (entry.transaction === 'exec') return transaction.onlyReads && replies.writes === 0 ? 'read' : 'write';
  const { data } = entry;
  if (transaction.open || (data === undefined && entry.transaction !== 'watch')) return undefined;
  // Whatever follows an unanswered write goes through the log too.
  if (replies.writes > 0 || data?.access === 'write') return 'write';
  return readOnly && data?.access === 'read' && data.walk === undefined ? undefined : 'read';
}
