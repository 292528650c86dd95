/** The timer that drives a running replica. */
import { BusyMeter } from '../../../lib/gateway-protocol/busy-meter.ts';
import type { AssembledReplica } from '../../replica/assemble.ts';
import type { Setup } from '../setup/setup.ts';

/**
 * Work that bypasses the replica's loop, such as stale reads and backups, shows in this share of the time.
 */
const IDLE_BUSY_SHARE_MAX = 0.2;

/**
 * Returns a function that stops the ticks. Everything else that needs a frequent timer joins them, because
 * each further timer would wake an idle process.
 */
export function startTicks(
  { memory, liveness, monitor }: Pick<Setup, 'memory' | 'liveness' | 'monitor'>,
  { loop, memoryUpdates }: AssembledReplica,
): () => void {
  const { pace } = loop;
  let timer: NodeJS.Timeout | undefined;
  let dueAtMs = 0;
  const busy = new BusyMeter();
  const tick = (): void => {
    const nowMs = performance.now();
    monitor.eventLoopDelay.record(nowMs - dueAtMs);
    dueAtMs = nowMs + pace.intervalMs;
    liveness.noteTick();
    memory.guard.review();
    memory.sockets.review();
    memoryUpdates.reviewClients();
    loop.tick();
    busy.read(nowMs, performance.nodeTiming.idleTime);
    // The memory guard needs frequent ticks whenever memory may grow quickly or is short.
    if (busy.share > IDLE_BUSY_SHARE_MAX || memory.guard.isHigh) pace.noteActivity();
  };
  const restart = (): void => {
    const nowMs = performance.now();
    if (timer !== undefined && nowMs > dueAtMs) monitor.eventLoopDelay.record(nowMs - dueAtMs);
    clearInterval(timer);
    timer = setInterval(tick, pace.intervalMs);
    dueAtMs = nowMs + pace.intervalMs;
    liveness.useReplicaTicks(pace.isIdle);
  };
  pace.onChange = restart;
  restart();
  return () => {
    pace.onChange = undefined;
    clearInterval(timer);
    liveness.useOwnTimer();
  };
}
