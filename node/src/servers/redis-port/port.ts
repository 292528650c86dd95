/**
 * One port for Redis clients, without its sockets, so that the simulator can run it. It keeps the connections
 * and schedules their work.
 */
import { authenticate } from '../../auth/passwords.ts';
import type { Secret } from '../../auth/secret.ts';
import type { SecretFile } from '../../auth/secret-file.ts';
import type { EventLoop } from '../../flow/event-loop.ts';
import type { Observer } from '../../events/replica-events.ts';
import type { AvailabilityApi, PauseApi, ReplicaApi, RoutingApi } from '../../replica/replica-api.ts';
import { Client, type ClientHandle } from '../resp/client/client.ts';
import type { ClientIds } from '../resp/client/client-ids.ts';
import { StartingSubscriptions } from '../resp/client/starting-subscriptions.ts';
import { ClusterClients } from '../resp/client/cluster-clients.ts';
import { ClientMemory } from '../../flow/memory/client-memory.ts';
import type { Connection } from '../resp/connection/connection.ts';
import { CursorOpener } from '../resp/cursor-opener.ts';
import { Diagnostics } from '../resp/diagnostics/diagnostics.ts';
import { TOO_MANY_CLIENTS } from '../resp/limits.ts';
import { SERVER_SLICE_MS_MIN } from '../../flow/limits.ts';
import { DEFAULT_USER, usersOf } from '../../kv/acl/users.ts';
import type { SessionsApi } from '../../replica/resumable/sessions-api.ts';
import type { ClientTransport } from '../resp/output/client-transport.ts';
import { GatewayLinks } from '../gateway/link/gateway-links.ts';
import type { LinkHost } from '../gateway/link/link-host.ts';
import type { LinkStream } from '../gateway/link/link-stream.ts';
import { GatewayConnection } from '../gateway/gateway-connection.ts';
import { DirectConnection, type DirectConnectionOwner } from './direct-connection.ts';
import type { RdbTransfers } from '../resp/rdb-transfers.ts';
import type { Saves } from '../resp/saves.ts';
import type { Mode, Statistics } from '../resp/server-context.ts';
import { displaceClients } from '../sharding/displaced-clients.ts';
import { type PortSharding, PortShards } from '../resp/cluster/port-shards.ts';
import { RefusalCounts } from '../sharding/refusal-counts.ts';
import { Topology, type TopologyOptions } from '../resp/topology.ts';
import { UnauthenticatedClients } from '../resp/client/unauthenticated-clients.ts';
import type { ServerContext } from '../resp/server-context.ts';
import { CONNECTION_BYTES } from '../../../lib/memory/budget.ts';
import { CLIENTS_BYTES_DEFAULT } from '../../flow/memory/limits.ts';

export interface RespPortOptions extends TopologyOptions {
  /** By default the replica is always available. */
  readonly availability?: AvailabilityApi;
  /** Wall clock in milliseconds. */
  readonly clock: () => number;
  /** Gets an event for each answered command, for metrics and logging. */
  readonly observer: Observer | undefined;
  /** Shared by all Redis ports; by default this port has its own. */
  readonly memory?: ClientMemory;
  /** By default connections and subscriptions have only their fixed limits. */
  readonly reserve?: ServerContext['reserve'];
  /** Shared by all Redis ports, like `memory`. */
  readonly diagnostics?: Diagnostics;
  /** Shared by all Redis ports. By default this port has its own, which reaches no other replica. */
  readonly clusterClients?: ClusterClients;
  /** Shared by all Redis ports. */
  readonly saves: Saves;
  /** Shared by all Redis ports. */
  readonly rdbTransfers: RdbTransfers;
  /** Shared by all ports for clients, like `memory`. */
  readonly shardingRefusals?: RefusalCounts;
  /** Undefined when clients need no password. */
  readonly passwords: SecretFile | undefined;
  /** By default the cluster is never sharded. */
  readonly sharding?: PortSharding;
  /** Without it, the port does not accept the links of gateways. */
  readonly gateways?: { readonly sessions: SessionsApi; readonly routing: RoutingApi };
}

/** What the process, or the simulator, provides. */
export interface PortEnvironment {
  readonly loop: EventLoop;
  /** Runs the callback when the current event has been handled. */
  readonly atEndOfTurn: (callback: () => void) => void;
  readonly clientIds: ClientIds;
  readonly clientsMax: number;
  readonly usesTls: boolean;
}

export class RespPort implements DirectConnectionOwner, LinkHost {
  readonly replica: ReplicaApi;
  readonly mode: Mode;
  readonly clock: () => number;
  readonly observer: Observer | undefined;
  readonly loop: EventLoop;
  readonly atEndOfTurn: (callback: () => void) => void;
  readonly links: GatewayLinks | undefined;
  readonly topology: Topology;
  readonly sharding: PortShards | undefined;
  readonly shardingRefusals: RefusalCounts;
  readonly memory: ClientMemory;
  readonly diagnostics: Diagnostics;
  readonly saves: Saves;
  readonly rdbTransfers: RdbTransfers;
  readonly pause: PauseApi;
  readonly startingSubscriptions = new StartingSubscriptions();
  readonly cursorOpener: CursorOpener;
  readonly clusterClients: ClusterClients;
  readonly statistics: Statistics = {
    connectionsReceived: 0,
    connectionsRejected: 0,
    commandsProcessed: 0,
    blockedClients: 0,
  };
  readonly clients = new Map<number, Connection>();
  readonly passwords: SecretFile | undefined;
  readonly clientsMax: number;
  readonly reserve: ServerContext['reserve'];
  /** The number of clients that come through gateways. */
  streamCount = 0;
  readonly unauthenticated: UnauthenticatedClients;
  readonly usesTls: boolean;
  /** The bound port; 0 before `listen`. */
  port = 0;
  isStarting: boolean;
  readonly #clientIds: ClientIds;
  /** Connections with work to do at the end of this turn. */
  #due: Connection[] = [];

  constructor(options: RespPortOptions, environment: PortEnvironment) {
    this.loop = environment.loop;
    this.atEndOfTurn = environment.atEndOfTurn;
    this.#clientIds = environment.clientIds;
    this.usesTls = environment.usesTls;
    this.clientsMax = environment.clientsMax;
    this.reserve = options.reserve ?? { roomBytes: Infinity };
    this.replica = options.replica;
    this.mode = options.mode;
    this.clock = options.clock;
    this.memory = options.memory ?? new ClientMemory(CLIENTS_BYTES_DEFAULT, this.loop);
    this.diagnostics = options.diagnostics ?? new Diagnostics(options.replica, options.clock);
    this.cursorOpener = new CursorOpener(this.replica, this.loop);
    this.saves = options.saves;
    this.rdbTransfers = options.rdbTransfers;
    this.pause = options.replica.pause;
    this.clusterClients = options.clusterClients ?? new ClusterClients(options.clock);
    this.observer = options.observer;
    this.topology = new Topology(options);
    this.sharding = options.sharding && new PortShards(options.sharding, this.topology, this.loop);
    this.sharding?.replication.onOwnershipChange((change) =>
      this.atEndOfTurn(() => displaceClients(this, change)),
    );
    this.shardingRefusals =
      options.shardingRefusals ?? new RefusalCounts(this.loop, this.observer, this.clock);
    this.passwords = options.passwords;
    this.passwords?.onChange((current) => this.#closeRevokedClients(current));
    this.replica.definitions.onChange('user', () => this.#reviewAccess());
    this.isStarting = options.availability?.isStarting ?? false;
    options.availability?.onStarted(() => {
      this.isStarting = false;
      for (const connection of this.clients.values()) connection.workLater();
    });
    options.availability?.onCutOff((beforeMs) => this.#closeCutOffClients(beforeMs));
    this.unauthenticated = new UnauthenticatedClients(this.clientsMax, this.loop);
    const { gateways } = options;
    this.links = gateways && new GatewayLinks(this, gateways.sessions, gateways.routing);
  }

  get needsPassword(): boolean {
    return authenticate(usersOf(this.replica), this.passwords, DEFAULT_USER, undefined) === undefined;
  }

  /** Serves a new connection, which belongs to a client or to a gateway. */
  accept(transport: ClientTransport, remoteAddress: string, localAddress: string): void {
    if (this.#admits(true))
      return this.#add(new DirectConnection(transport, this.#newClient(remoteAddress, localAddress), this));
    transport.start({ received() {}, inputEnded() {}, drained() {}, closed() {} });
    transport.write(TOO_MANY_CLIENTS);
    transport.closeAfterOutput(true);
  }

  acceptStream(stream: LinkStream, sessions: SessionsApi): GatewayConnection | undefined {
    if (!this.#admits(this.reserve.roomBytes >= CONNECTION_BYTES)) return undefined;
    const { remoteAddress, localAddress, gateway } = stream.opening;
    const client = this.#newClient(remoteAddress, localAddress);
    this.unauthenticated.noteGateway(client, gateway);
    const connection = new GatewayConnection({ stream, sessions, renumber: this.#renumber }, client, this);
    this.#add(connection);
    connection.start();
    return connection;
  }

  /** Gives a resumed connection its earlier id, unless that has recurred and belongs to another client. */
  readonly #renumber = ({ client }: ClientHandle, id: number): void => {
    const connection = this.clients.get(client.id);
    if (connection?.client !== client || id === client.id) return;
    if (this.clusterClients.local.has(id)) {
      const holder = this.clients.get(id);
      if (!(holder instanceof GatewayConnection && holder.servesSameClientAs(connection))) return;
      holder.interrupt('the connection has moved to another stream');
    }
    this.#unlist(connection);
    client.id = id;
    this.#list(connection);
  };

  remove(connection: Connection): void {
    this.#unlist(connection);
    this.observer?.({ kind: 'clientClosed', door: this.portName });
    this.unauthenticated.forget(connection);
  }

  protected countRefusal(): void {
    this.statistics.connectionsRejected += 1;
    this.observer?.({ kind: 'clientCut', reason: 'too-many' });
  }

  /** Streams count as clients, although they have no sockets. `ConnectionLimiter` checks the memory for sockets. */
  #admits(hasMemory: boolean): boolean {
    if (hasMemory && this.clients.size < this.clientsMax) return true;
    this.countRefusal();
    return false;
  }

  #newClient(remoteAddress: string, localAddress: string): Client {
    const status = this.topology.recentStatus(this.loop.nowMs());
    let id = this.#clientIds.next(status, this.clock());
    // A resumed connection keeps its id from before a restart, which recurs if the clock is wrong.
    while (this.clusterClients.local.has(id)) id = this.#clientIds.next(status, this.clock());
    const client = new Client(id, remoteAddress, localAddress, this.clock());
    client.isOnClusterPort = this.mode === 'cluster';
    return client;
  }

  #add(connection: Connection): void {
    this.statistics.connectionsReceived += 1;
    this.observer?.({ kind: 'clientOpened', door: this.portName });
    this.#list(connection);
  }

  #list(connection: Connection): void {
    this.clients.set(connection.client.id, connection);
    if (connection instanceof GatewayConnection) this.streamCount += 1;
    this.clusterClients.local.add(connection);
  }

  #unlist(connection: Connection): void {
    if (this.clients.get(connection.client.id) !== connection) return;
    this.clients.delete(connection.client.id);
    if (connection instanceof GatewayConnection) this.streamCount -= 1;
    this.clusterClients.local.remove(connection);
  }

  /** Clients that have asked for stale reads can still be served. */
  #closeCutOffClients(beforeMs: number): void {
    const connections = [...this.clients.values()].filter(
      ({ openedMs, client }) => openedMs <= beforeMs && !client.readOnly,
    );
    if (connections.length === 0) return;
    for (const connection of connections) connection.disconnect('no-quorum');
    const text = `closed connections of Redis clients, because this replica has no quorum: ${connections.length}`;
    this.observer?.({ kind: 'notice', name: 'clients-closed', text });
  }

  /**
   * Closes the connections that authenticated with a revoked password. Clients that know a new one reconnect.
   */
  #closeRevokedClients(current: readonly Secret[]): void {
    let closed = 0;
    for (const connection of this.clients.values()) {
      const password = connection.client.login.secret;
      if (password === undefined || current.includes(password)) continue;
      this.observer?.({ kind: 'clientCut', reason: 'password-revoked' });
      connection.drain();
      closed += 1;
    }
    if (closed > 0) {
      const text = `closed connections of Redis clients whose password is no longer valid: ${closed}`;
      this.observer?.({ kind: 'notice', name: 'clients-closed', text });
    }
  }

  #reviewAccess(): void {
    for (const connection of this.clients.values()) {
      if (connection.reviewAccess()) this.observer?.({ kind: 'clientCut', reason: 'password-revoked' });
    }
  }

  protected get portName(): 'redis' | 'cluster' {
    return this.mode === 'plain' ? 'redis' : 'cluster';
  }

  /**
   * Collects the connections that the replica answers in this turn, so that each writes all its replies at
   * once, right after the turn.
   */
  schedule(connection: Connection): void {
    if (this.#due.push(connection) === 1) this.atEndOfTurn(this.#workDue);
  }

  readonly #workDue = (): void => {
    const due = this.#due;
    // A single connection limits its own work, and a slice would cost another pass of the event loop.
    const endMs = due.length > 1 ? this.loop.sliceEndMs(SERVER_SLICE_MS_MIN) : 0;
    let unfinished: Connection[] | undefined;
    let next = 0;
    do {
      const connection = due[next] as Connection;
      connection.work();
      next += 1;
      // A long read takes one step in each pass. Otherwise it would fill every slice.
      if (due.length > next && due.at(-1) === connection) (unfinished ??= []).push(due.pop() as Connection);
    } while (next < due.length && this.loop.nowMs() < endMs);
    // Connections that were scheduled in the meantime run after the remaining ones.
    this.#due = unfinished === undefined ? due.slice(next) : due.slice(next).concat(unfinished);
    if (this.#due.length > 0) this.loop.defer(this.#workDue);
  };
}
