/** The timer that drives a running replica. */
import type { AssembledReplica } from '../../replica/assemble.ts';
import type { Setup } from '../setup/setup.ts';

/**
 * Returns a function that stops the ticks. Everything else that needs a frequent timer joins them, because
 * each further timer would wake an idle process.
 */
export function startTicks(
  { memory, liveness, monitor }: Pick<Setup, 'memory' | 'liveness' | 'monitor'>,
  { loop }: AssembledReplica,
): () => void {
  const { pace } = loop;
  let timer: NodeJS.Timeout | undefined;
  let dueAtMs = 0;
  const tick = (): void => {
    const nowMs = performance.now();
    monitor.eventLoopDelay.record(nowMs - dueAtMs);
    dueAtMs = nowMs + pace.intervalMs;
    liveness.noteTick();
    memory.guard.review();
    loop.tick();
  };
  const restart = (): void => {
    clearInterval(timer);
    timer = setInterval(tick, pace.intervalMs);
    dueAtMs = performance.now() + pace.intervalMs;
    liveness.setIdle(pace.isIdle);
  };
  pace.onChange = restart;
  restart();
  return () => {
    pace.onChange = undefined;
    clearInterval(timer);
    liveness.setIdle(false);
  };
}
