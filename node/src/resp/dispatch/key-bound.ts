/**
 * How many keys a command, a transaction or the watches of a connection may name. During an upgrade the lower
 * limit of the older release holds, since all replicas must execute the same commands.
 */
import { COMMAND_KEYS_MAX, OLDER_COMMAND_KEYS_MAX } from '../../kv/limits.ts';
import { ErrorReply } from '../../redis/reply.ts';
import { SINCE } from '../../paxos/cluster-version.ts';
import type { ReplicaApi } from '../../replica/replica-api.ts';

/**
 * Caches the replicas whose cluster has agreed on the higher limit. The cluster version never decreases, and
 * reading the status costs more than queueing a command.
 */
const agreed = new WeakSet<ReplicaApi>();

function hasAgreed(replica: ReplicaApi): boolean {
  if (agreed.has(replica)) return true;
  if ((replica.status().version ?? 0) < SINCE.moreKeys) return false;
  agreed.add(replica);
  return true;
}

/** The error if there are too many keys; `what` is the text before their number, such as `'del' names`. */
export function refuseKeyCount(what: string, keys: number, replica: ReplicaApi): ErrorReply | undefined {
  if (keys <= OLDER_COMMAND_KEYS_MAX) return undefined;
  const keysMax = hasAgreed(replica) ? COMMAND_KEYS_MAX : OLDER_COMMAND_KEYS_MAX;
  if (keys <= keysMax) return undefined;
  const more = keysMax < COMMAND_KEYS_MAX ? ` (${COMMAND_KEYS_MAX} when all replicas run this release)` : '';
  return new ErrorReply(
    `ERR too many keys: ${what} ${keys}, the limit is ${keysMax}${more}: use several requests`,
  );
}
