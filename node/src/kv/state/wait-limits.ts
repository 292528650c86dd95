/** Bounds the memory of blocked clients. */
import { ErrorReply } from '../../../lib/redis/reply.ts';
import type { ClusterState } from './cluster-state.ts';
import type { MemoryAccount } from './memory-account.ts';

/** Larger waits may fill only a share of the limit, so that they cannot lock out ordinary workers. */
const ORDINARY_WAIT_BYTES_MAX = 8 * 1024;
const LARGE_WAITS_SHARE = 3 / 4;

/** Returns an error unless a client that needs `addedBytes` may block beside those that take `usedBytes`. */
export function refuseWait(
  { state, account }: { readonly state: ClusterState; readonly account: MemoryAccount },
  usedBytes: number,
  addedBytes: number,
): ErrorReply | undefined {
  const share = addedBytes > ORDINARY_WAIT_BYTES_MAX ? LARGE_WAITS_SHARE : 1;
  const limitBytes = account.stateBytesMax(
    state.waits.bytes,
    account.budgetBytes * state.rules.waitsBudgetShare,
  );
  const bytesMax = Math.floor(limitBytes * share);
  if (usedBytes + addedBytes <= bytesMax) return undefined;
  return new ErrorReply(
    `OOM this command cannot block, because blocked clients would use more than ${bytesMax} bytes of memory: wait for fewer keys, or give the replicas more memory`,
  );
}
