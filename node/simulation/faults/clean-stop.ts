/** Simulates a graceful shutdown in virtual time, with the same steps as `Shutdown`. */
import { TICK_MS } from '../../src/replica/limits.ts';
import type { AssembledReplica } from '../../src/replica/assemble.ts';
import type { Process } from '../runtime/process.ts';
import type { Random } from '../random.ts';

/** The timeouts of a shutdown, which range from zero to the production values. */
export interface RequestTimeouts {
  readonly drainMs: number;
  /** How long to wait for requests in flight. */
  readonly finishMs: number;
}

export function drawPatience(random: Random): RequestTimeouts {
  return { drainMs: random.pick([0, 0, 200, 1_500]), finishMs: random.pick([0, 0, 50, 2_000]) };
}

/** Calls `ended` when the process may exit. Returns false if the replica is already shutting down. */
export function stopCleanly(
  process: Process,
  replica: AssembledReplica,
  { drainMs, finishMs }: RequestTimeouts,
  ended: () => void,
): boolean {
  if (replica.drain.reasons.length > 0) return false;
  const close = (): void => {
    replica.loop.close();
    ended();
  };
  const finish = (leftMs: number): void => {
    const { writes, reads } = replica.clients.pending;
    if (leftMs <= 0 || (writes + reads === 0 && !replica.clients.isCancellingWaits)) return close();
    process.after(TICK_MS, () => finish(leftMs - TICK_MS));
  };
  process.run(() => replica.drain.begin(() => process.after(drainMs, () => finish(finishMs))));
  return true;
}
