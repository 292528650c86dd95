/** Metrics for pub/sub and client-side caching, from the broker's counters. */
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
    'Pub/sub messages that this replica has received, from publishers on any replica',
    ({ counts }) => counts.messages,
  ],
  [
    'paxoskv_pubsub_deliveries_total',
    'Pub/sub messages delivered to subscribers, counted once per subscription',
    ({ counts }) => counts.deliveries,
  ],
  [
    'paxoskv_pubsub_unconfirmed_total',
    'Pub/sub messages published on this replica whose outcome is unknown; they may have been lost',
    ({ counts }) => counts.unconfirmed,
  ],
  [
    'paxoskv_tracking_clients',
    'Clients that have enabled CLIENT TRACKING',
    ({ tracking }) => tracking.clients,
  ],
  ['paxoskv_tracking_keys', 'Keys tracked for client-side caching', ({ tracking }) => tracking.keys],
  [
    'paxoskv_tracking_invalidations_total',
    'Cache invalidations sent, counted once per client',
    ({ tracking }) => tracking.invalidations,
  ],
];

/** `broker` returns undefined until the replica is running. */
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
