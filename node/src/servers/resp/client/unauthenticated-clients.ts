/**
 * Tracks the connections of one port that have yet to authenticate. Their number and lifetime are limited, so
 * that they cannot use up the connections that other clients need. Direct clients and the streams of gateways
 * have separate limits, because one socket can open streams much faster than clients can connect.
 */
import type { EventLoop } from '../../../flow/event-loop.ts';
import type { Client, ClientHandle } from './client.ts';
import { UNAUTHENTICATED_MAX, UNAUTHENTICATED_MS_MAX } from '../limits.ts';
import type { RequestParser } from '../wire/parser.ts';

/** Unauthenticated clients may use the port's connection limit divided by this number. */
const UNAUTHENTICATED_DIVISOR = 4;

export class UnauthenticatedClients {
  readonly max: number;
  /** The functions that cancel the authentication timers. */
  readonly #timers = new Map<ClientHandle, () => void>();
  /** Each set begins with its oldest connection. */
  readonly #direct = new Set<ClientHandle>();
  readonly #byGateway = new Map<string, Set<ClientHandle>>();
  readonly #gateways = new WeakMap<Client, string>();
  readonly #loop: EventLoop;

  /** `clientsMax` is the number of connections that the port accepts. */
  constructor(clientsMax: number, loop: EventLoop) {
    this.#loop = loop;
    this.max = Math.min(UNAUTHENTICATED_MAX, Math.ceil(clientsMax / UNAUTHENTICATED_DIVISOR));
  }

  /** Must be called before the connection of a stream is created. */
  noteGateway(client: Client, gateway: string): void {
    this.#gateways.set(client, gateway);
  }

  /** Requires the client to authenticate, even if it has authenticated before. */
  requirePassword(connection: ClientHandle, parser: RequestParser): void {
    if (this.#timers.has(connection)) return;
    this.#add(connection);
    connection.client.authenticated = false;
    parser.unauthenticated = true;
    this.#timers.set(
      connection,
      this.#loop.after(UNAUTHENTICATED_MS_MAX, () => connection.disconnect('unauthenticated')),
    );
  }

  /** Called when the client has authenticated, or does not need to. */
  admit(connection: ClientHandle, parser: RequestParser): void {
    connection.client.authenticated = true;
    parser.unauthenticated = false;
    this.forget(connection);
  }

  /** Called when the connection has closed or its client has authenticated. */
  forget(connection: ClientHandle): void {
    this.#timers.get(connection)?.();
    if (!this.#timers.delete(connection) || this.#direct.delete(connection)) return;
    const gateway = this.#gateways.get(connection.client) as string;
    const streams = this.#byGateway.get(gateway);
    streams?.delete(connection);
    if (streams?.size === 0) this.#byGateway.delete(gateway);
  }

  #add(connection: ClientHandle): void {
    const gateway = this.#gateways.get(connection.client);
    if (gateway === undefined) {
      if (this.#direct.size >= this.max) this.#disconnectOldest(this.#direct);
      this.#direct.add(connection);
      return;
    }
    if (this.#timers.size - this.#direct.size >= this.max)
      this.#disconnectOldest(
        this.#byGateway.values().reduce((most, each) => (each.size > most.size ? each : most)),
      );
    this.#byGateway.set(gateway, (this.#byGateway.get(gateway) ?? new Set<ClientHandle>()).add(connection));
  }

  #disconnectOldest([oldest]: ReadonlySet<ClientHandle>): void {
    if (oldest === undefined) return;
    this.forget(oldest);
    oldest.disconnect('unauthenticated');
  }
}
