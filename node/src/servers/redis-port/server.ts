/** The server for Redis clients: the sockets of one port, from listening to shutting down. */
import type { AddressInfo, Server } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { listenAt } from '../../../lib/net/listen.ts';
import { REAL_LOOP } from '../../flow/event-loop.ts';
import { UNSENT_BYTES_MIN } from '../../flow/memory/limits.ts';
import { ConnectionLimiter } from '../../../lib/net/connection-limits.ts';
import { startRealTimer } from '../../../lib/net/pausable-timer.ts';
import type { ReplicationApi } from '../../replica/replica-api.ts';
import type { Tls } from '../../../lib/tls/tls.ts';
import { ClientIds } from '../resp/client/client-ids.ts';
import type { Connection } from '../resp/connection/connection.ts';
import { closeIdleClients } from '../resp/connection/idle-timeout.ts';
import { SocketTransport } from '../resp/connection/socket-transport.ts';
import {
  CLIENTS_MAX,
  CLOSE_SWEEP_MS,
  CLOSE_TIMEOUT_MS,
  CLOSING_SERVICE_MS_MAX,
  TOO_MANY_CLIENTS,
} from '../resp/limits.ts';
import { RespPort, type RespPortOptions } from './port.ts';
import { addressText, createSocketServer } from '../resp/socket-server.ts';

/**
 * The number of connections that the kernel accepts while the process is busy. This is Redis's default for
 * `tcp-backlog`.
 */
const BACKLOG = 511;

/** Shared by all ports of the process. */
const CLIENT_IDS = new ClientIds();

export interface RespServerOptions extends RespPortOptions {
  /** Limits the connections of all client ports together. By default there is no limit. */
  readonly limiter?: ConnectionLimiter;
  /** By default the cluster is always a primary. */
  readonly replication?: Pick<ReplicationApi, 'onChange'>;
  readonly listenHost: string;
  /** 0 lets the kernel choose. */
  readonly listenPort: number;
  /** Undefined when the port does not use TLS. */
  readonly tls: Tls | undefined;
}

export class RespServer extends RespPort {
  readonly #options: RespServerOptions;
  readonly #server: Server;

  constructor(options: RespServerOptions) {
    const { limiter = new ConnectionLimiter(), tls } = options;
    super(options, {
      loop: REAL_LOOP,
      atEndOfTurn: (callback) => process.nextTick(callback),
      clientIds: CLIENT_IDS,
      clientsMax: Math.min(CLIENTS_MAX, limiter.max),
      usesTls: tls !== undefined,
    });
    this.#options = options;
    this.#server = createSocketServer(this.portName, tls, UNSENT_BYTES_MIN, (socket) =>
      this.accept(
        new SocketTransport(socket),
        addressText(socket.remoteAddress, socket.remotePort),
        addressText(socket.localAddress, socket.localPort),
      ),
    );
    this.#server.once('close', closeIdleClients(this.replica, this.clients));
    options.replication?.onChange(({ from }) => {
      // The replica must not be called from within its own turn.
      if (from === 'primary') process.nextTick(() => void this.#disconnectDirectClients());
    });
    limiter.guard(this.#server, {
      callers: 'Redis clients',
      max: CLIENTS_MAX,
      refusal: tls === undefined ? TOO_MANY_CLIENTS : tls.limitRefusal(() => TOO_MANY_CLIENTS),
      refused: () => this.countRefusal(),
    });
  }

  /** `done` gets the port, or the system's error when the port can't be bound. */
  listen(done: (error: Error | undefined, port: number) => void): void {
    const { listenHost, listenPort } = this.#options;
    const failed = (error: Error): void => done(error, 0);
    this.#server.once('error', failed);
    listenAt(this.#server, { host: listenHost, port: listenPort, backlog: BACKLOG }, () => {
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
    this.links?.close();
    this.#delayJobs();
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
    const count = this.clients.size;
    this.links?.disconnect('this replica was asked to disconnect its clients');
    this.#delayJobs();
    await this.#disconnect([...this.clients.values()], 0);
    return count;
  }

  /**
   * Closes the connections that no gateway carries, as soon as they have the replies to all requests that
   * were executed.
   */
  async #disconnectDirectClients(): Promise<void> {
    const direct = [...this.clients.values()].filter(({ client }) => !client.isResumable);
    await this.#disconnect(direct, CLOSING_SERVICE_MS_MAX);
    if (direct.length === 0) return;
    const text = `closed connections of Redis clients, because this cluster stopped being the primary: ${direct.length}`;
    this.observer?.({ kind: 'notice', name: 'clients-closed', text });
  }

  /** `skippedMs` shortens the time for which the connections are still served. */
  async #disconnect(connections: readonly Connection[], skippedMs: number): Promise<void> {
    const sinceMs = performance.now();
    let open = connections;
    while (open.length > 0 && performance.now() - sinceMs < CLOSE_TIMEOUT_MS) {
      this.#sweepClosing(open, skippedMs + performance.now() - sinceMs);
      await delay(CLOSE_SWEEP_MS);
      open = open.filter(({ client }) => this.clients.has(client.id));
    }
    for (const connection of open) connection.kill();
  }

  /** See `JobDeliveries`. */
  #delayJobs(): void {
    if (this.clients.values().some(({ client }) => !client.isResumable)) this.clusterClients.delayJobs();
  }

  #sweepClosing(connections: readonly Connection[], elapsedMs: number): void {
    const awaitsPeers = this.clusterClients.awaitsJobDelay(elapsedMs);
    const mayDeliverJob = awaitsPeers || connections.some(({ awaitsJob }) => awaitsJob);
    for (const connection of connections) connection.closeGracefully(elapsedMs, mayDeliverJob);
    for (const connection of connections) connection.closeIfAbandoned();
  }
}
