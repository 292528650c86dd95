/** Metrics for watches, from the hub's counters. */
import { Counter, Gauge, type Registry } from 'prom-client';
import type { HubCounts } from '../watch/watch-hub.ts';

export class WatchMetrics {
  readonly #watches: Gauge;
  readonly #historyEvents: Gauge;
  readonly #historyBytes: Gauge;
  readonly #queuedBytes: Gauge;
  readonly #eventsSent: Counter;
  readonly #ended: Counter;

  constructor(registry: Registry) {
    const registers = [registry];
    const gauge = (name: string, help: string) => new Gauge({ name, help, registers });
    this.#watches = gauge('paxoskv_watches', 'Open watches');
    this.#historyEvents = gauge(
      'paxoskv_watch_history_events',
      'Number of changes in the watch history; a watch can start from any of them',
    );
    this.#historyBytes = gauge('paxoskv_watch_history_bytes', 'Approximate memory of the watch history');
    this.#queuedBytes = gauge(
      'paxoskv_watch_queued_bytes',
      'Size of the changes queued for slow watchers, counted once per watcher',
    );
    this.#eventsSent = new Counter({
      name: 'paxoskv_watch_events_sent_total',
      help: 'Changes sent to watchers, counted once per watcher',
      registers,
    });
    this.#ended = new Counter({
      name: 'paxoskv_watches_ended_total',
      help: 'Watches ended or refused, by reason (compacted, slow, closing, too-many, moved)',
      labelNames: ['reason'],
      registers,
    });
  }

  collect(counts: HubCounts): void {
    this.#watches.set(counts.watches);
    this.#historyEvents.set(counts.historyEvents);
    this.#historyBytes.set(counts.historyBytes);
    this.#queuedBytes.set(counts.queuedBytes);
    this.#eventsSent.reset();
    this.#eventsSent.inc(counts.eventsSent);
    this.#ended.reset();
    for (const [reason, count] of Object.entries(counts.ended)) this.#ended.inc({ reason }, count);
  }
}
