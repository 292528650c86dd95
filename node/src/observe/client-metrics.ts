/**
 * Metrics about clients: open connections, and connections that were refused or closed because of a limit.
 */
import { Counter, Gauge, type Registry } from 'prom-client';
import type {
  ClientPort,
  ClientEvent,
  DisconnectReason,
  ServerLimit,
  ShardingRefusal,
} from '../events/replica-events.ts';

/** Every series starts at 0, because an alert on an increase needs an initial sample. */
const CLIENT_PORTS: readonly ClientPort[] = ['redis', 'cluster', 'http', 'admin'];
const REASONS: readonly DisconnectReason[] = [
  'too-many',
  'memory',
  'large-request',
  'unread-answers',
  'slow-subscriber',
  'missed-messages',
  'unauthenticated',
  'idle',
  'no-quorum',
  'password-revoked',
];
const LIMITS: readonly ServerLimit[] = ['calls', 'bodies', 'unread-answers'];
const SHARDING_REFUSALS: readonly ShardingRefusal[] = [
  'redis-port',
  'cross-slot',
  'cross-database',
  'divided',
  'pipeline',
];

export class ClientMetrics {
  readonly #clients: Gauge;
  readonly #cut: Counter;
  readonly #refused: Counter;
  readonly #shardingRefusals: Counter;

  constructor(registry: Registry) {
    const registers = [registry];
    this.#clients = new Gauge({
      name: 'paxoskv_clients',
      help: 'Open connections, by port (redis, cluster, http, admin)',
      labelNames: ['door'],
      registers,
    });
    this.#cut = new Counter({
      name: 'paxoskv_clients_closed_total',
      help: `Connections closed or refused, by reason (${REASONS.join(', ')})`,
      labelNames: ['reason'],
      registers,
    });
    this.#refused = new Counter({
      name: 'paxoskv_http_busy_total',
      help: `HTTP requests rejected with status 503, by limit (${LIMITS.join(', ')})`,
      labelNames: ['limit'],
      registers,
    });
    this.#shardingRefusals = new Counter({
      name: 'paxoskv_sharding_refusals_total',
      help: `Requests that sharding refuses, divides or slows down, or would if it were enabled, by reason (${SHARDING_REFUSALS.join(', ')})`,
      labelNames: ['reason'],
      registers,
    });
    for (const reason of SHARDING_REFUSALS) this.#shardingRefusals.inc({ reason }, 0);
    for (const door of CLIENT_PORTS) this.#clients.set({ door }, 0);
    for (const reason of REASONS) this.#cut.inc({ reason }, 0);
    for (const limit of LIMITS) this.#refused.inc({ limit }, 0);
  }

  observe(event: ClientEvent): void {
    switch (event.kind) {
      case 'clientOpened':
        this.#clients.inc({ door: event.door });
        return;
      case 'clientClosed':
        this.#clients.dec({ door: event.door });
        return;
      case 'clientCut':
        this.#cut.inc({ reason: event.reason });
        return;
      case 'shardingRefusals':
        this.#shardingRefusals.inc({ reason: event.reason }, event.requests);
        return;
      case 'refusedForLimit':
        this.#refused.inc({ limit: event.limit });
    }
  }
}
