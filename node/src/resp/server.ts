/** The server for Redis clients. It owns one port and schedules the work of its connections. */
import type { AddressInfo, Server, Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import type { Secret } from '../auth/secret.ts';
import type { SecretFile } from '../auth/secret-file.ts';
import { ConnectionLimiter } from '../net/connection-limits.ts';
import { startRealTimer } from '../net/patient-timer.ts';
import { type EventLoop, REAL_LOOP } from '../flow/event-loop.ts';
import type { Observer } from '../events/replica-events.ts';
import type { AvailabilityApi, ReplicaApi } from '../replica/replica-api.ts';
import type { Tls } from '../tls/tls.ts';
import { Client } from './client/client.ts';
import { ClientIds } from './client/client-ids.ts';
import { ClientPause } from './client/client-pause.ts';
import { StartingSubscriptions } from './client/starting-subscriptions.ts';
import { ClusterClients } from './client/cluster-clients.ts';
import { ClientMemory } from '../flow/memory/client-memory.ts';
import { Connection } from './connection/connection.ts';
import { SocketTransport } from './connection/socket-transport.ts';
import { closeIdleClients } from './connection/idle-timeout.ts';
import { Diagnostics } from './diagnostics/diagnostics.ts';
import { CLIENTS_MAX, CLOSE_SWEEP_MS, CLOSE_TIMEOUT_MS } from './limits.ts';
import { SERVER_SLICE_MS_MIN } from '../flow/limits.ts';
import { sliceEndMs } from '../flow/time-slice.ts';
import type { RdbTransfers } from './rdb-transfers.ts';
import type { Saves } from './saves.ts';
import type { Mode, ServerContext, Statistics } from './server-context.ts';
import { createSocketServer } from './socket-server.ts';
import { Topology, type TopologyOptions } from './topology.ts';
import { UnauthenticatedClients } from './connection/unauthenticated-clients.ts';
import { hostAndPort, hostToBind, unmappedAddress } from '../../lib/addresses.ts';
import { UNSENT_BYTES_MIN, CLIENTS_BYTES_DEFAULT } from '../flow/memory/limits.ts';

/**
 * The number of connections that the kernel accepts while the process is busy. This is Redis's default for
 * `tcp-backlog`.
 */
const BACKLOG = 511;

/**
 * Redis's error for a client beyond the limit. A TLS port closes such a connection without it, as Redis does,
 * before the handshake.
 */
export const TOO_MANY_CLIENTS = '-ERR max number of clients reached\r\n';

/** Shared by all ports of the process. */
const CLIENT_IDS = new ClientIds();

export interface RespServerOptions extends TopologyOptions {
  /** By default the replica is always available. */
  readonly availability?: AvailabilityApi;
  /** Wall clock in milliseconds. */
  readonly clock: () => number;
  /** Gets an event for each answered command, for metrics and logging. */
  readonly observer: Observer | undefined;
  /** Shared by all Redis ports; by default this port has its own. */
  readonly memory?: ClientMemory;
  /** Shared by all Redis ports, like `memory`. */
  readonly diagnostics?: Diagnostics;
  /** Shared by all Redis ports, like `memory`. */
  readonly pause?: ClientPause;
  /** Shared by all Redis ports. By default this port has its own, which reaches no other replica. */
  readonly clusterClients?: ClusterClients;
  /** Shared by all Redis ports. */
  readonly saves: Saves;
  /** Shared by all Redis ports. */
  readonly rdbTransfers: RdbTransfers;
  /** Limits the connections of all client ports together. By default there is no limit. */
  readonly limiter?: ConnectionLimiter;
  readonly listenHost: string;
  /** 0 lets the kernel choose. */
  readonly listenPort: number;
  /** Undefined when clients need no password. */
  readonly passwords: SecretFile | undefined;
  /** Undefined when the port does not use TLS. */
  readonly tls: Tls | undefined;
}

export class RespServer implements ServerContext {
  readonly replica: ReplicaApi;
  readonly mode: Mode;
  readonly clock: () => number;
  readonly observer: Observer | undefined;
  readonly loop: EventLoop = REAL_LOOP;
  readonly topology: Topology;
  readonly memory: ClientMemory;
  readonly diagnostics: Diagnostics;
  readonly saves: Saves;
  readonly rdbTransfers: RdbTransfers;
  readonly pause: ClientPause;
  readonly startingSubscriptions = new StartingSubscriptions();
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
  readonly unauthenticated: UnauthenticatedClients;
  readonly usesTls: boolean;
  /** The bound port; 0 before `listen`. */
  port = 0;
  isStarting: boolean;
  readonly #options: RespServerOptions;
  readonly #server: Server;
  /** Connections with work to do at the end of this turn. */
  #due: Connection[] = [];

  constructor(options: RespServerOptions) {
    this.#options = options;
    this.replica = options.replica;
    this.mode = options.mode;
    this.clock = options.clock;
    this.memory = options.memory ?? new ClientMemory(CLIENTS_BYTES_DEFAULT, REAL_LOOP);
    this.diagnostics = options.diagnostics ?? new Diagnostics(options.replica, options.clock);
    this.saves = options.saves;
    this.rdbTransfers = options.rdbTransfers;
    this.pause = options.pause ?? new ClientPause();
    this.clusterClients = options.clusterClients ?? new ClusterClients(options.clock);
    this.observer = options.observer;
    this.topology = new Topology(options);
    this.passwords = options.passwords;
    this.passwords?.onChange((current) => this.#closeRevokedClients(current));
    this.replica.definitions.onChange('user', () => this.#reviewAccess());
    this.isStarting = options.availability?.isStarting ?? false;
    options.availability?.onStarted(() => {
      this.isStarting = false;
      for (const connection of this.clients.values()) connection.workLater();
    });
    options.availability?.onCutOff((beforeMs) => this.#closeCutOffClients(beforeMs));
    const { limiter = new ConnectionLimiter(), tls } = options;
    this.usesTls = tls !== undefined;
    this.clientsMax = Math.min(CLIENTS_MAX, limiter.max);
    this.unauthenticated = new UnauthenticatedClients(this.clientsMax, this.loop);
    this.#server = createSocketServer(this.#portName, tls, UNSENT_BYTES_MIN, (socket) =>
      this.#accept(socket),
    );
    this.#server.once('close', closeIdleClients(this.replica, this.clients));
    limiter.guard(this.#server, {
      callers: 'Redis clients',
      max: CLIENTS_MAX,
      refusal: tls === undefined ? TOO_MANY_CLIENTS : tls.limitRefusal(() => TOO_MANY_CLIENTS),
      refused: () => {
        this.statistics.connectionsRejected += 1;
        this.observer?.({ kind: 'clientCut', reason: 'too-many' });
      },
    });
  }

  /** `done` gets the port, or the system's error when the port can't be bound. */
  listen(done: (error: Error | undefined, port: number) => void): void {
    const { listenHost, listenPort } = this.#options;
    const failed = (error: Error): void => done(error, 0);
    this.#server.once('error', failed);
    this.#server.listen({ host: hostToBind(listenHost), port: listenPort, backlog: BACKLOG }, () => {
      this.port = (this.#server.address() as AddressInfo).port;
      this.#server.off('error', failed);
      // Later errors concern single connections, for example when file descriptors run out. The server keeps
      // running.
      this.#server.on('error', (error) => {
        this.observer?.({
          kind: 'notice',
          name: 'accept-failed',
          text: `cannot accept the connection of a Redis client: ${error.message}`,
        });
      });
      done(undefined, this.port);
    });
  }

  /**
   * Stops accepting connections and closes the open ones (see `GracefulClose`), after `CLOSE_TIMEOUT_MS` at
   * the latest. Then calls `done`.
   */
  close(done: () => void, startTimer = startRealTimer): void {
    const sinceMs = performance.now();
    const sweep = setInterval(
      () => this.#sweepClosing([...this.clients.values()], performance.now() - sinceMs),
      CLOSE_SWEEP_MS,
    );
    const cancelTimer = startTimer(() => {
      for (const connection of this.clients.values()) connection.kill();
    }, CLOSE_TIMEOUT_MS);
    this.#server.close(() => {
      clearInterval(sweep);
      cancelTimer();
      done();
    });
    this.#sweepClosing([...this.clients.values()], 0);
  }

  /**
   * Closes the open connections as `close` does, but keeps accepting new ones. Resolves with their number.
   */
  async disconnectClients(): Promise<number> {
    const sinceMs = performance.now();
    let open = [...this.clients.values()];
    const count = open.length;
    while (open.length > 0 && performance.now() - sinceMs < CLOSE_TIMEOUT_MS) {
      this.#sweepClosing(open, performance.now() - sinceMs);
      await delay(CLOSE_SWEEP_MS);
      open = open.filter(({ client }) => this.clients.has(client.id));
    }
    for (const connection of open) connection.kill();
    return count;
  }

  #sweepClosing(connections: readonly Connection[], elapsedMs: number): void {
    for (const connection of connections) connection.closeGracefully(elapsedMs);
    for (const connection of connections) connection.closeIfAbandoned();
  }

  /** Clients that have asked for stale reads can still be served. */
  #closeCutOffClients(beforeMs: number): void {
    const connections = [...this.clients.values()].filter(
      ({ openedMs, client }) => openedMs <= beforeMs && !client.readOnly,
    );
    if (connections.length === 0) return;
    for (const connection of connections) connection.cut('no-quorum');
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

  get #portName(): 'redis' | 'cluster' {
    return this.mode === 'plain' ? 'redis' : 'cluster';
  }

  #accept(socket: Socket): void {
    this.statistics.connectionsReceived += 1;
    const door = this.#portName;
    this.observer?.({ kind: 'clientOpened', door });
    const client = new Client(
      CLIENT_IDS.next(this.topology.recentStatus(performance.now()), this.clock()),
      addressText(socket.remoteAddress, socket.remotePort),
      addressText(socket.localAddress, socket.localPort),
      this.clock(),
    );
    const connection = new Connection(new SocketTransport(socket), client, this, this.#schedule);
    this.clients.set(client.id, connection);
    this.clusterClients.local.add(connection);
    socket.on('close', () => {
      this.clients.delete(client.id);
      this.clusterClients.local.remove(connection);
      this.observer?.({ kind: 'clientClosed', door });
      this.unauthenticated.forget(connection);
    });
  }

  /**
   * Collects the connections that the replica answers in this turn, so that each writes all its replies at
   * once, right after the turn.
   */
  readonly #schedule = (connection: Connection): void => {
    if (this.#due.push(connection) === 1) process.nextTick(this.#workDue);
  };

  readonly #workDue = (): void => {
    const due = this.#due;
    // A single connection limits its own work, and a slice would cost another pass of the event loop.
    const endMs = due.length > 1 ? sliceEndMs(SERVER_SLICE_MS_MIN) : 0;
    let next = 0;
    do {
      (due[next] as Connection).work();
      next += 1;
    } while (next < due.length && performance.now() < endMs);
    // Connections that were scheduled in the meantime run after the remaining ones.
    this.#due = due.slice(next);
    if (this.#due.length > 0) setImmediate(this.#workDue);
  };
}

export function addressText(host: string | undefined, port: number | undefined): string {
  if (host === undefined || port === undefined) return '?:0';
  return hostAndPort(unmappedAddress(host), port);
}
