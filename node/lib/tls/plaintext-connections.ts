/** Keeps track of the connections without TLS, which tell an administrator when TLS can be required. */
import type { Duplex } from 'node:stream';
import { remoteHostOf } from '../addresses.ts';

export const PORT_NAMES = ['redis', 'cluster', 'sentinel', 'http', 'admin', 'peer'] as const;
export type PortName = (typeof PORT_NAMES)[number];

export interface PlaintextConnection {
  readonly port: PortName;
  /** The IP address of the other end. */
  readonly address: string;
}

export class PlaintextConnections {
  readonly #open = new Set<PlaintextConnection>();
  readonly #listeners: ((connection: PlaintextConnection) => void)[] = [];

  get open(): Iterable<PlaintextConnection> {
    return this.#open;
  }

  onOpened(listener: (connection: PlaintextConnection) => void): void {
    this.#listeners.push(listener);
  }

  /** The connection counts as open until the socket closes. */
  add(port: PortName, socket: Duplex & { readonly remoteAddress?: string | undefined }): void {
    const connection = { port, address: remoteHostOf(socket) };
    if (!socket.destroyed) {
      this.#open.add(connection);
      socket.once('close', () => this.#open.delete(connection));
    }
    for (const listener of this.#listeners) listener(connection);
  }
}
