/**
 * Refuses growth while this replica's real memory is nearly used up, which the quota alone does not rule out.
 * The write has not been proposed, so the other replicas need not agree.
 */
import { commandByCode, growsData } from '../../kv/execution/registry.ts';
import type { Store } from '../../kv/store.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { Failure } from '../replica-api.ts';
import { REPLICA_LOW_ON_MEMORY } from '../space-failures.ts';

/** The text begins like the Redis error, because some clients match on it. */
const LOW_ON_MEMORY = new ErrorReply(
  "OOM command not allowed when used memory > 'maxmemory'. This replica is low on memory: try again later",
);

/** Returns undefined for a command that cannot make the data larger. */
export function pressureRefusal(
  store: Store,
  code: number,
  args: readonly string[],
): ErrorReply | Failure | undefined {
  const command = commandByCode(code);
  if (command === undefined || !growsData(command, args)) return undefined;
  // A write for another shard must reach the log, which redirects it.
  if (store.admission.refuseHashSlots(code, args) !== undefined) return undefined;
  // An earlier attempt may have been executed, and only the log can tell. So the client must try again.
  return code === INTERNAL.once ? new Failure('notDone', REPLICA_LOW_ON_MEMORY) : LOW_ON_MEMORY;
}
