/**
 * A standby must apply its primary's limits to get the same results, so it can protect itself only by
 * stopping.
 */
import type { ReplicationProblem } from '../../../lib/admin-api/replication.ts';
import { loggedSafeQuota } from '../../kv/state/safe-quota.ts';
import { loggedScriptMemory } from '../../kv/state/script-memory.ts';
import type { Store } from '../../kv/store.ts';
import type { Capacity } from '../../replication/step-command.ts';

const MIB = 1024 * 1024;

/** Returns undefined if the standby can afford to replay another entry. */
export function memoryProblem(
  { state, quota }: Store,
  { scriptBytes, dataBytes }: Capacity,
): ReplicationProblem | undefined {
  const safe = loggedSafeQuota(state);
  // The primary's data may exceed its safe quota, and a standby of the same size must keep following.
  const isAsLarge = safe !== undefined && dataBytes >= safe.bytes;
  if (!isAsLarge && quota.neededBytes > dataBytes)
    return problem('the data takes', quota.neededBytes, dataBytes);
  const budgetBytes = loggedScriptMemory(state) ?? 0;
  if (budgetBytes <= scriptBytes || (isAsLarge && !safe.isEnforced)) return undefined;
  return problem('the primary allows a script to use', budgetBytes, scriptBytes);
}

function problem(subject: string, neededBytes: number, affordableBytes: number): ReplicationProblem {
  const detail =
    `${subject} ${Math.ceil(neededBytes / MIB)} MiB, but the smallest member of the standby can afford only ` +
    `${Math.floor(affordableBytes / MIB)} MiB. Give the standby's replicas as much memory as the primary's`;
  return { cause: 'memory', detail };
}
