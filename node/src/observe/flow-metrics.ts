/** The metrics of flow control: the length of each queue, and the leader's limit on writes. */
import { Gauge, type Registry } from 'prom-client';

export interface FlowSources {
  /** How many entries wait in each queue, by the queue's name. */
  queueDepths(): Readonly<Record<string, number>>;
  /** The cost per second to which this leader limits writes, or 0. */
  writeRateLimit?(): number;
}

export function registerFlowMetrics(registry: Registry, sources: FlowSources): void {
  const registers = [registry];
  const depths: Gauge = new Gauge({
    name: 'paxoskv_queue_depth',
    help: 'Entries waiting in each queue',
    labelNames: ['queue'],
    registers,
    collect: () => {
      for (const [queue, depth] of Object.entries(sources.queueDepths())) depths.set({ queue }, depth);
    },
  });
  const rateLimit: Gauge = new Gauge({
    name: 'paxoskv_write_rate_limit',
    help: 'Write rate limit while a follower lags, in units per second; 0 means no limit. Each changed key costs one unit, and so does each KiB of a write',
    registers,
    collect: () => rateLimit.set(sources.writeRateLimit?.() ?? 0),
  });
}
