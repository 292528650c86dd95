/**
 * The connections of one port whose clients must give a password and have not done so yet. Their number and time are limited, so that
 * they can't use up the connections that other clients need.
 */
import type { ClientHandle } from '../client/client.ts';
import { UNAUTHENTICATED_MAX, UNAUTHENTICATED_MS_MAX } from '../limits.ts';
import type { RequestParser } from '../wire/parser.ts';

/** They may use one in so many of the port's connections. */
const UNAUTHENTICATED_PART = 4;

export class UnauthenticatedClients {
  readonly #max: number;
  /** The oldest connection first. */
  readonly #timers = new Map<ClientHandle, NodeJS.Timeout>();

  /** `clientsMax`: how many connections the port accepts. */
  constructor(clientsMax: number) {
    this.#max = Math.min(UNAUTHENTICATED_MAX, Math.ceil(clientsMax / UNAUTHENTICATED_PART));
  }

  /** The client of this connection has to give a password, also if it has given one before. */
  requirePassword(connection: ClientHandle, parser: RequestParser): void {
    if (this.#timers.has(connection)) return;
    if (this.#timers.size >= this.#max) this.#cutOldest();
    connection.client.authenticated = false;
    parser.unauthenticated = true;
    this.#timers.set(
      connection,
      setTimeout(() => connection.cut('unauthenticated'), UNAUTHENTICATED_MS_MAX),
    );
  }

  /** The client has given a password, or needs none. */
  admit(connection: ClientHandle, parser: RequestParser): void {
    connection.client.authenticated = true;
    parser.unauthenticated = false;
    this.forget(connection);
  }

  /** The connection has closed, or its client has given a password. */
  forget(connection: ClientHandle): void {
    clearTimeout(this.#timers.get(connection));
    this.#timers.delete(connection);
  }

  #cutOldest(): void {
    const [oldest] = this.#timers.keys();
    if (oldest === undefined) return;
    this.forget(oldest);
    oldest.cut('unauthenticated');
  }
}
