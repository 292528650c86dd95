/**
 * The state that all connections of one port share. This file holds only types, so that connections and
 * commands can import it without a cycle.
 */
import type { SecretFile } from '../../auth/secret-file.ts';
import type { Observer } from '../../events/replica-events.ts';
import type { EventLoop } from '../../flow/event-loop.ts';
import type { ReplicaApi } from '../../replica/replica-api.ts';
import type { ClientHandle } from './client/client.ts';
import type { ClusterClients } from './client/cluster-clients.ts';
import type { ClientMemory } from '../../flow/memory/client-memory.ts';
import type { CursorOpener } from './cursor-opener.ts';
import type { Diagnostics } from './diagnostics/diagnostics.ts';
import type { RdbTransfers } from './rdb-transfers.ts';
import type { Saves } from './saves.ts';
import type { PortShards } from './cluster/port-shards.ts';
import type { Topology } from './topology.ts';
import type { StartingSubscriptions } from './client/starting-subscriptions.ts';
import type { UnauthenticatedClients } from './client/unauthenticated-clients.ts';

/**
 * `plain` serves every command; `cluster` redirects commands with keys to the leader, as Redis Cluster does.
 */
export type Mode = 'plain' | 'cluster';

/** Counts since the start, for INFO. */
export interface Statistics {
  connectionsReceived: number;
  connectionsRejected: number;
  commandsProcessed: number;
  /** The number of clients that are currently blocked. */
  blockedClients: number;
}

export interface ServerContext {
  readonly replica: ReplicaApi;
  /** See `AvailabilityApi`. */
  readonly isStarting: boolean;
  readonly mode: Mode;
  /** Wall clock in milliseconds. */
  readonly clock: () => number;
  readonly loop: EventLoop;
  readonly observer: Observer | undefined;
  readonly topology: Topology;
  /** Undefined if the cluster can never be sharded, as in most tests. */
  readonly sharding: PortShards | undefined;
  readonly statistics: Statistics;
  readonly diagnostics: Diagnostics;
  readonly saves: Saves;
  readonly rdbTransfers: RdbTransfers;
  readonly pause: ReplicaApi['pause'];
  readonly startingSubscriptions: StartingSubscriptions;
  readonly cursorOpener: CursorOpener;
  readonly memory: ClientMemory;
  /** The clients of this port. */
  readonly clients: ReadonlyMap<number, ClientHandle>;
  readonly clusterClients: ClusterClients;
  /** How many connections the port accepts; other ports of the process may leave fewer. */
  readonly clientsMax: number;
  /** See `ClientReserve`. */
  readonly reserve: { readonly roomBytes: number };
  /** Undefined when clients need no password. */
  readonly passwords: SecretFile | undefined;
  readonly unauthenticated: UnauthenticatedClients;
  readonly usesTls: boolean;
  /** The port that was bound. */
  readonly port: number;
}
