/**
 * A Redis Cluster client. It keeps a map of hash slots and one connection to each replica, follows `MOVED`,
 * and reads the map again after any other failure.
 */
import { ALL_SLOTS } from '../../../lib/sharding/ownership.ts';
import { Failure } from '../../../src/replica/replica-api.ts';
import type { RunContext } from '../../run-context.ts';
import { Violation } from '../../violation.ts';
import { type DirectConnection, type Done, Moved } from './direct-connection.ts';

/** This is the default of Jedis and Lettuce. */
const ATTEMPTS_MAX = 5;

/** Commands that a client sends together, and repeats together after a redirection. */
export interface Operation {
  /** The hash slot by which the client chooses a replica. */
  readonly slot: number;
  /** Makes one attempt and checks its results. No two attempts write the same value. */
  attempt(connection: DirectConnection, done: Done): void;
}

export interface Dialer {
  /** Returns undefined if no replica runs at the host. */
  connect(client: string, host: string): DirectConnection | undefined;
  /** Returns the host of any replica, as the DNS name of the cluster does. */
  anyHost(): string;
}

type SlotsReply = readonly (readonly [first: string, last: string, master: readonly [host: string]])[];

export class ClusterClient {
  hasLeft = false;
  readonly #name: string;
  readonly #dialer: Dialer;
  readonly #world: RunContext;
  readonly #connections = new Map<string, DirectConnection>();
  /** The last map that the client has read, and the redirections since then. */
  #ranges: readonly { readonly last: number; readonly host: string }[];
  readonly #redirections = new Map<number, string>();
  #isReadingMap = false;

  /** At first, the client believes that the replica at `host` serves all hash slots. */
  constructor(name: string, host: string, dialer: Dialer, world: RunContext) {
    this.#name = name;
    this.#dialer = dialer;
    this.#world = world;
    this.#ranges = [{ last: ALL_SLOTS.last, host }];
  }

  /** Pipelines the operations, and calls `done` when each has succeeded or has been given up. */
  run(operations: readonly Operation[], done: () => void): void {
    let open = operations.length;
    for (const operation of operations)
      this.#attempt(operation, ATTEMPTS_MAX, () => {
        open -= 1;
        if (open === 0) done();
      });
  }

  /** Closes all connections, whether or not they have open requests. */
  leave(way: 'end' | 'reset'): void {
    this.hasLeft = true;
    for (const connection of this.#connections.values()) connection.leave(way);
  }

  #attempt(operation: Operation, attempts: number, done: () => void): void {
    const { slot } = operation;
    const host = this.#redirections.get(slot) ?? this.#ranges.find(({ last }) => slot <= last)?.host ?? '';
    const connection = this.#connectionTo(host);
    if (connection === undefined) {
      this.#readMap();
      return done();
    }
    operation.attempt(connection, (results) => {
      const moved = results.find((result) => result instanceof Moved);
      if (moved !== undefined) {
        if (moved.slot !== slot)
          throw new Violation(
            `MapIsComplete: ${connection.name} is redirected for ${moved.slot}, not ${slot}`,
          );
        this.#redirections.set(slot, moved.host);
        if (attempts > 1) return this.#attempt(operation, attempts - 1, done);
      }
      if (results.some((result) => result instanceof Failure)) this.#readMap();
      done();
    });
  }

  #connectionTo(host: string): DirectConnection | undefined {
    if (this.hasLeft) return undefined;
    const known = this.#connections.get(host);
    if (known?.isClosed === false) return known;
    const connection = this.#dialer.connect(this.#name, host);
    if (connection !== undefined) this.#connections.set(host, connection);
    return connection;
  }

  #readMap(): void {
    const connection = this.#isReadingMap ? undefined : this.#connectionTo(this.#dialer.anyHost());
    if (connection === undefined) return;
    this.#isReadingMap = true;
    connection.send([['CLUSTER', 'SLOTS']], ([result]) => {
      this.#isReadingMap = false;
      if (result instanceof Failure) return;
      const shards = result as unknown as SlotsReply;
      const starts = [...shards.map(([first]) => Number(first)), ALL_SLOTS.last + 1];
      if (String(starts) !== String([0, ...shards.map(([, last]) => Number(last) + 1)]))
        throw new Violation(`MapIsComplete: ${connection.name} got ${JSON.stringify(result)}`);
      this.#world.count('map of hash slots read');
      this.#ranges = shards.map(([, last, [host]]) => ({ last: Number(last), host }));
      this.#redirections.clear();
    });
  }
}
