/** The metric of the log that a replica keeps for standby clusters. */
import { Gauge, type Registry } from 'prom-client';

export function registerRetentionMetric(registry: Registry, retainedBytes: () => number): void {
  const gauge: Gauge = new Gauge({
    name: 'paxoskv_log_retained_bytes',
    help: 'Size of the log files that are kept only because a standby cluster has not read them yet',
    registers: [registry],
    collect: () => gauge.set(retainedBytes()),
  });
}
