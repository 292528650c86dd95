/** The connections that watch, and what they hold together: unsent bytes are bounded for all of them, not only for each. */
import type { ClientLogin } from '../../auth/passwords.ts';
import type { Watch } from '../../watch/watch.ts';
import { UNSENT_BYTES_ALL_MAX } from './watch-limits.ts';

/** A connection as the others see it. */
export interface WatchConnection {
  readonly watches: readonly Watch[];
  readonly login: ClientLogin;
  /** There is room again: it may take more if it wants. */
  wake(): void;
  /** Ends it soon, whatever its client does. */
  close(): void;
  /** Ends it as well, because its client may no longer watch: it hears of no further change. */
  revoke(): void;
}

export class WatchConnections {
  /** With what is unsent, where its socket has said that it is full. */
  readonly #unsent = new Map<WatchConnection, number>();
  #unsentBytes = 0;

  get count(): number {
    return this.#unsent.size;
  }

  /** False while all watches together buffer too much. */
  get hasRoom(): boolean {
    return this.#unsentBytes < UNSENT_BYTES_ALL_MAX;
  }

  add(connection: WatchConnection): void {
    this.#unsent.set(connection, 0);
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

  closeAll(): void {
    for (const connection of this.#unsent.keys()) connection.close();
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
