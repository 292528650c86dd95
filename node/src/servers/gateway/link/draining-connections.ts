/** Closes the connections of a gateway that is stopping, as a replica that stops closes its own. */
import { CLOSE_SWEEP_MS } from '../../resp/limits.ts';
import type { LinkHost, StreamConnection } from './link-host.ts';

export class DrainingConnections {
  readonly #host: LinkHost;
  /** How long each connection has been draining. One that moves here begins later than the others. */
  readonly #elapsedMs = new Map<StreamConnection, number>();
  #isSweepDue = false;

  constructor(host: LinkHost) {
    this.#host = host;
  }

  add(connection: StreamConnection): void {
    if (this.#elapsedMs.has(connection)) return;
    this.#elapsedMs.set(connection, 0);
    if (!this.#isSweepDue) {
      this.#host.clusterClients.delayJobs();
      this.#sweepLater();
    }
    connection.closeGracefully(0, true);
  }

  remove(connection: StreamConnection): void {
    this.#elapsedMs.delete(connection);
  }

  #sweepLater(): void {
    this.#isSweepDue = true;
    this.#host.loop.after(CLOSE_SWEEP_MS, () => this.#sweep());
  }

  #sweep(): void {
    const { clusterClients } = this.#host;
    const isJobDue = this.#elapsedMs.keys().some(({ awaitsJob }) => awaitsJob);
    for (const [connection, beforeMs] of this.#elapsedMs) {
      const elapsedMs = beforeMs + CLOSE_SWEEP_MS;
      this.#elapsedMs.set(connection, elapsedMs);
      connection.closeGracefully(elapsedMs, isJobDue || clusterClients.awaitsJobDelay(elapsedMs));
    }
    if (this.#elapsedMs.size > 0) this.#sweepLater();
    else this.#isSweepDue = false;
  }
}
