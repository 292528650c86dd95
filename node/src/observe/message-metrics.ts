/** Numbers about messages between clients and about client-side caching, as the broker counts them. */
import { Counter, Gauge, type Registry } from 'prom-client';
import type { Broker } from '../pubsub/broker.ts';

type Row = readonly [name: string, help: string, read: (broker: Broker) => number];

const ROWS: readonly Row[] = [
  [
    'paxoskv_pubsub_subscriptions',
    "Subscriptions of this replica's clients to channels, patterns and shard channels",
    ({ subscriptions: { localCounts } }) => localCounts.channel + localCounts.pattern + localCounts.shard,
  ],
  [
    'paxoskv_pubsub_messages_total',
    'Messages of the whole cluster that have reached this replica',
    ({ counts }) => counts.messages,
  ],
  [
    'paxoskv_pubsub_deliveries_total',
    'Messages sent to subscribers, counted for each subscription',
    ({ counts }) => counts.deliveries,
  ],
  [
    'paxoskv_pubsub_unconfirmed_total',
    'Messages published here that their leader never confirmed: they may be lost',
    ({ counts }) => counts.unconfirmed,
  ],
  ['paxoskv_tracking_clients', 'Clients with CLIENT TRACKING on', ({ tracking }) => tracking.clients],
  ['paxoskv_tracking_keys', 'Keys that clients may have in their caches', ({ tracking }) => tracking.keys],
  [
    'paxoskv_tracking_invalidations_total',
    'Invalidations, counted for each client',
    ({ tracking }) => tracking.invalidations,
  ],
];

/** `broker` gives undefined until the replica runs. */
export function registerMessageMetrics(registry: Registry, broker: () => Broker | undefined): void {
  for (const [name, help, read] of ROWS) {
    const collect = (): void => {
      const running = broker();
      metric.reset();
      if (running !== undefined) metric.inc(read(running));
    };
    const options = { name, help, collect, registers: [registry] };
    const metric = name.endsWith('_total') ? new Counter(options) : new Gauge(options);
  }
}
