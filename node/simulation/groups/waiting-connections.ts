/** Tracks the connections of some clients, so that a request that never gets a reply fails the run. */
import type { Connection } from './connection.ts';
import type { Group } from './group.ts';

export class WaitingConnections {
  #connections: Connection[] = [];

  add(connection: Connection): void {
    this.#connections.push(connection);
  }

  firstAt(group: Group | undefined): Connection | undefined {
    return this.#connections.find((connection) => connection.group === group);
  }

  /** Fails the requests of crashed replicas, forgets idle connections, and describes one that still waits. */
  get fault(): string | undefined {
    for (const connection of this.#connections) connection.review();
    this.#connections = this.#connections.filter(({ names }) => names.length > 0);
    const [waiting] = this.#connections;
    return waiting && `Liveness: ${waiting.names.join(', ')} at ${waiting.group.name} never got a reply`;
  }
}
