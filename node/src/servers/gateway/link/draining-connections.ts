/** Closes the connections of a gateway that is stopping, as a replica that stops closes its own. */
import { CLOSE_SWEEP_MS } from '../../resp/limits.ts';
import type { LinkHost, StreamConnection } from './link-host.ts';

export class DrainingConnections {
  readonly #host: LinkHost;
  /** How long each connection has been draining. One that moves here begins later than the others. */
  readonly #elapsedMs = new Map<StreamConnection, number>();
  #isSweepDue = false;
  /**
   * Whether jobs have been delayed since the last sweep, which covers all connections that begin until the
   * next.
   */
  #hasDelayedJobs = false;

  constructor(host: LinkHost) {
    this.#host = host;
  }

  add(connection: StreamConnection): void {
    if (this.#elapsedMs.has(connection)) return;
    this.#elapsedMs.set(connection, 0);
    // A link needs no password, so only a client that has one may affect the others.
    if (connection.client.authenticated && !this.#hasDelayedJobs) {
      this.#hasDelayedJobs = true;
      this.#host.clusterClients.delayJobs();
    }
    if (!this.#isSweepDue) this.#sweepLater();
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
    this.#hasDelayedJobs = false;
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
