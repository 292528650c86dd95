/** Tracks the watch connections, and limits their unsent bytes in total. */
import type { ClientLogin } from '../../../auth/passwords.ts';
import type { Watch } from '../../../watch/watch.ts';
import { UNSENT_BYTES_ALL_MAX } from './watch-limits.ts';

/** The operations that `WatchConnections` needs from a connection. */
export interface WatchConnection {
  readonly watches: readonly Watch[];
  readonly login: ClientLogin;
  /** Called when there is room again, so that the connection can take more changes. */
  wake(): void;
  /** Closes the connection soon, whether or not its client cooperates. */
  close(reason: string): void;
  /** Closes the connection because its client may no longer watch. It receives no further changes. */
  revoke(): void;
}

export class WatchConnections {
  /** The unsent bytes of each connection. They count only while its socket reports backpressure. */
  readonly #unsent = new Map<WatchConnection, number>();
  readonly #openedMs = new WeakMap<WatchConnection, number>();
  #unsentBytesMax = 0;
  #unsentBytes = 0;

  /** `memoryBytes` is what the replica has for all its clients. */
  constructor(memoryBytes = Infinity) {
    this.resize(memoryBytes);
  }

  resize(memoryBytes: number): void {
    this.#unsentBytesMax = Math.min(memoryBytes / 4, UNSENT_BYTES_ALL_MAX);
  }

  get count(): number {
    return this.#unsent.size;
  }

  /** False while all watches together buffer too much. */
  get hasRoom(): boolean {
    return this.#unsentBytes < this.#unsentBytesMax;
  }

  add(connection: WatchConnection): void {
    this.#unsent.set(connection, 0);
    this.#openedMs.set(connection, performance.now());
  }

  note(connection: WatchConnection, unsentBytes: number): void {
    const before = this.#unsent.get(connection);
    if (before === undefined) return;
    this.#unsent.set(connection, unsentBytes);
    this.#change(unsentBytes - before);
  }

  remove(connection: WatchConnection): void {
    const before = this.#unsent.get(connection) ?? 0;
    this.#unsent.delete(connection);
    this.#change(-before);
  }

  /** Closes the connections that were opened by `beforeMs`, on the monotonic clock. */
  closeAll(reason: string, beforeMs = Infinity): void {
    for (const connection of this.#unsent.keys()) {
      if ((this.#openedMs.get(connection) as number) <= beforeMs) connection.close(reason);
    }
  }

  revokeWhere(isRevoked: (connection: WatchConnection) => boolean): void {
    for (const connection of this.#unsent.keys()) if (isRevoked(connection)) connection.revoke();
  }

  #change(bytes: number): void {
    const hadRoom = this.hasRoom;
    this.#unsentBytes += bytes;
    if (!hadRoom && this.hasRoom) for (const connection of this.#unsent.keys()) connection.wake();
  }
}
