/** The timer that drives a running replica. */
import type { MemoryGuard } from '../../flow/guard/guard.ts';
import type { AssembledReplica } from '../../replica/assemble.ts';
import { TICK_MS } from '../../replica/limits.ts';

/** The memory guard joins the ticks, because with one timer an idle process wakes up half as often. */
export function startTicks({ loop }: AssembledReplica, memoryGuard: MemoryGuard): NodeJS.Timeout {
  return setInterval(() => {
    memoryGuard.review();
    loop.tick();
  }, TICK_MS);
}
