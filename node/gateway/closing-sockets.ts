/**
 * Keeps sockets half-open until their last replies have left the kernel. Input for a closed socket would
 * reset the connection and discard them, and the network of a pod disappears when its process exits.
 */
import type { SocketTransport } from '../src/servers/resp/connection/socket-transport.ts';
import { DISCARDED_INPUT_MS_MAX } from '../src/servers/resp/limits.ts';
import { UNREAD_MS_MAX } from './core/limits.ts';

/** One sweep covers all sockets, because it reads the kernel's whole table of sockets. */
const SWEEP_MS = 1_000;

export class ClosingSockets {
  readonly #endedAtMs = new Map<SocketTransport, number>();

  constructor() {
    setInterval(() => this.#sweep(), SWEEP_MS).unref();
  }

  get areDelivered(): boolean {
    return this.#endedAtMs.keys().every(isDelivered);
  }

  add(transport: SocketTransport): void {
    transport.resumeInput();
    transport.endOutput();
    this.#endedAtMs.set(transport, performance.now());
  }

  /** Called when a socket has closed. */
  remove(transport: SocketTransport): void {
    this.#endedAtMs.delete(transport);
  }

  #sweep(): void {
    for (const [transport, endedAtMs] of this.#endedAtMs) {
      const ageMs = performance.now() - endedAtMs;
      if (ageMs >= UNREAD_MS_MAX || (ageMs >= DISCARDED_INPUT_MS_MAX && isDelivered(transport)))
        transport.destroy();
    }
  }
}

function isDelivered(transport: SocketTransport): boolean {
  return transport.isOutputFinished && transport.isDelivered();
}
