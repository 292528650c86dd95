/** Reports that pipelines wait for changes of shard, which the order `slot` would avoid. */
import { RENEW_INTERVAL_MS } from '../../../lib/gateway-protocol/limits.ts';
import type { GatewayOptions } from '../gateway-io.ts';
import { SLOWED_LOG_INTERVAL_MS, SLOWED_MS } from '../limits.ts';
import type { Link } from '../link.ts';

export class SlowPipelines {
  readonly #observe: GatewayOptions['observe'];
  #sinceSlowedMs = Number.POSITIVE_INFINITY;
  #sinceLoggedMs = Number.POSITIVE_INFINITY;
  #sinceReportMs = Number.POSITIVE_INFINITY;

  constructor(observe: GatewayOptions['observe']) {
    this.#observe = observe;
  }

  note(client: string): void {
    const isLogged = this.#sinceLoggedMs >= SLOWED_LOG_INTERVAL_MS;
    this.#observe({ kind: 'slowed', client, isLogged });
    if (isLogged) this.#sinceLoggedMs = 0;
    this.#sinceSlowedMs = 0;
  }

  /** `link` leads to the replica that shows the gateway in its status. */
  tick(elapsedMs: number, link: Link | undefined): void {
    this.#sinceSlowedMs += elapsedMs;
    this.#sinceLoggedMs += elapsedMs;
    this.#sinceReportMs += elapsedMs;
    if (this.#sinceSlowedMs >= SLOWED_MS || this.#sinceReportMs < RENEW_INTERVAL_MS) return;
    if (link === undefined) return;
    link.socket.frames.slowed();
    this.#sinceReportMs = 0;
  }
}
