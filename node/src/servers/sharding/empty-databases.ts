/**
 * Cluster clients send a command over all keys to every master, and merge the replies. In a database other
 * than 0, all shards but the first therefore appear empty. A redirection would count shard 0 again.
 */
import { OK, type Reply } from '../../../lib/redis/reply.ts';
import type { PendingRequest } from '../resp/output/reply-queue.ts';

const REPLIES: ReadonlyMap<string, Reply> = new Map<string, Reply>([
  ['dbsize', 0],
  ['keys', []],
  ['scan', ['0', []]],
  ['randomkey', null],
  ['flushdb', OK],
]);

/** Takes a request that this shard has refused as not its own. Returns undefined if it must be redirected. */
export function emptyDatabaseReply({ command, database }: PendingRequest): Reply | undefined {
  return database === 0 ? undefined : REPLIES.get(command);
}
