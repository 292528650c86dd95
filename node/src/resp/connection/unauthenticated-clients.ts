/**
 * Tracks the connections of one port that have yet to authenticate. Their number and lifetime are limited, so
 * that they cannot use up the connections that other clients need.
 */
import type { EventLoop } from '../../flow/event-loop.ts';
import type { ClientHandle } from '../client/client.ts';
import { UNAUTHENTICATED_MAX, UNAUTHENTICATED_MS_MAX } from '../limits.ts';
import type { RequestParser } from '../wire/parser.ts';

/** Unauthenticated clients may use the port's connection limit divided by this number. */
const UNAUTHENTICATED_DIVISOR = 4;

export class UnauthenticatedClients {
  readonly #max: number;
  /** The functions that cancel the authentication timers, oldest connection first. */
  readonly #timers = new Map<ClientHandle, () => void>();
  readonly #loop: EventLoop;

  /** `clientsMax` is the number of connections that the port accepts. */
  constructor(clientsMax: number, loop: EventLoop) {
    this.#loop = loop;
    this.#max = Math.min(UNAUTHENTICATED_MAX, Math.ceil(clientsMax / UNAUTHENTICATED_DIVISOR));
  }

  /** Requires the client to authenticate, even if it has authenticated before. */
  requirePassword(connection: ClientHandle, parser: RequestParser): void {
    if (this.#timers.has(connection)) return;
    if (this.#timers.size >= this.#max) this.#cutOldest();
    connection.client.authenticated = false;
    parser.unauthenticated = true;
    this.#timers.set(
      connection,
      this.#loop.after(UNAUTHENTICATED_MS_MAX, () => connection.cut('unauthenticated')),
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
    this.#timers.delete(connection);
  }

  #cutOldest(): void {
    const [oldest] = this.#timers.keys();
    if (oldest === undefined) return;
    this.forget(oldest);
    oldest.cut('unauthenticated');
  }
}
