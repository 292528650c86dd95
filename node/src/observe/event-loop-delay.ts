/**
 * Fills the metrics `nodejs_eventloop_lag_*` from the delays of the replica's ticks. prom-client would measure
 * with a timer of its own, which wakes an idle process.
 */
import { createHistogram } from 'node:perf_hooks';
import type { Gauge, Registry } from 'prom-client';

const PREFIX = 'nodejs_eventloop_lag';

export class EventLoopDelay {
  readonly #delaysUs = createHistogram({ figures: 2 });

  /** The registry must already have the default metrics. */
  constructor(registry: Registry) {
    const gauge = (name: string): Gauge => registry.getSingleMetric(`${PREFIX}_${name}`) as Gauge;
    // prom-client sets all these gauges when it collects the first one.
    const first = gauge('seconds') as Gauge & { collect: () => void };
    const { collect } = first;
    first.collect = () => {
      collect();
      for (const [name, delayUs] of Object.entries(this.#takeFigures()))
        gauge(`${name}_seconds`).set(delayUs / 1e6);
    };
  }

  record(delayMs: number): void {
    this.#delaysUs.record(Math.max(1, Math.round(delayMs * 1_000)));
  }

  #takeFigures(): Record<string, number> {
    const delays = this.#delaysUs;
    if (delays.count === 0) this.record(0);
    const { min, max, mean, stddev } = delays;
    const [p50, p90, p99] = [delays.percentile(50), delays.percentile(90), delays.percentile(99)];
    delays.reset();
    return { min, max, mean, stddev, p50, p90, p99 };
  }
}
