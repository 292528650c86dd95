/** The Sentinel port: it tells clients that are configured for Redis Sentinel which address to connect to. */
import type { Server, Socket } from 'node:net';
import type { Secret } from '../../auth/secret.ts';
import type { SecretFile } from '../../auth/secret-file.ts';
import type { Observer } from '../../events/replica-events.ts';
import type { ConnectionLimiter } from '../../../lib/net/connection-limits.ts';
import type { AvailabilityApi, ReplicaApi } from '../../replica/replica-api.ts';
import { TOO_MANY_CLIENTS } from '../resp/limits.ts';
import { isInPrimary } from '../resp/replication-roles.ts';
import { addressText, createSocketServer } from '../resp/socket-server.ts';
import type { Tls } from '../../../lib/tls/tls.ts';
import { SentinelConnection } from './connection.ts';
import { CONNECTIONS_MAX, CONNECTIONS_SHARE, REVIEW_INTERVAL_MS, SOCKET_BUFFER_BYTES } from './limits.ts';
import type { MasterAgreement } from './master-agreement.ts';
import { type Endpoint, eventsBetween, replicaEventsBetween, replicasBesides } from './named-master.ts';
import type { SentinelState } from './sentinel-command.ts';
import { Session } from './session.ts';
import { listenAt } from '../../../lib/net/listen.ts';

export interface SentinelServerOptions {
  readonly replica: Pick<ReplicaApi, 'status'>;
  /** By default the replica is always available. */
  readonly availability?: AvailabilityApi;
  readonly masterName: string;
  readonly agreement: MasterAgreement;
  /** See `SentinelState`. */
  readonly portOffset: number;
  /** See `SentinelState`. */
  readonly sentinels: readonly Endpoint[] | undefined;
  readonly listenHost: string;
  readonly listenPort: number;
  readonly passwords: SecretFile | undefined;
  readonly tls: Tls | undefined;
  /** Limits the connections of all client ports together. */
  readonly limiter: ConnectionLimiter;
  readonly observer: Observer;
}

export class SentinelServer {
  readonly #options: SentinelServerOptions;
  readonly #server: Server;
  readonly #connections = new Set<SentinelConnection>();
  #state: SentinelState;
  #reviewTimer: NodeJS.Timeout | undefined;
  #lastClientId = 0;

  constructor(options: SentinelServerOptions) {
    this.#options = options;
    const { limiter, passwords, tls, observer } = options;
    this.#state = this.#nextState();
    this.#server = createSocketServer('sentinel', tls, SOCKET_BUFFER_BYTES, (socket) => this.#accept(socket));
    limiter.guard(this.#server, {
      callers: 'Sentinel clients',
      max: Math.min(CONNECTIONS_MAX, Math.ceil(limiter.max * CONNECTIONS_SHARE)),
      refusal: tls === undefined ? TOO_MANY_CLIENTS : tls.limitRefusal(() => TOO_MANY_CLIENTS),
      refused: () => observer({ kind: 'clientCut', reason: 'too-many' }),
    });
    passwords?.onChange((current) => this.#closeRevokedClients(current));
    options.availability?.onCutOff((beforeMs) => this.#closeCutOffClients(beforeMs));
  }

  /** `done` gets the system's error if the port cannot be bound. */
  listen(done: (error: Error | undefined) => void): void {
    const { listenHost, listenPort, observer } = this.#options;
    this.#server.once('error', done);
    listenAt(this.#server, { host: listenHost, port: listenPort }, () => {
      this.#server.off('error', done);
      this.#server.on('error', ({ message }) => {
        const text = `cannot accept the connection of a Sentinel client: ${message}`;
        observer({ kind: 'notice', name: 'accept-failed', text });
      });
      done(undefined);
    });
    this.#reviewTimer = setInterval(() => this.#review(), REVIEW_INTERVAL_MS);
  }

  /** No request of this port changes anything, so its connections are closed at once. */
  close(done: () => void): void {
    clearInterval(this.#reviewTimer);
    // The callback of `close` would also wait for clients that stall in the TLS handshake.
    this.#server.close();
    for (const connection of this.#connections) connection.destroy();
    done();
  }

  #accept(socket: Socket): void {
    if (!this.#server.listening) return void socket.destroy();
    const { passwords, observer } = this.#options;
    const from = addressText(socket.remoteAddress, socket.remotePort);
    this.#lastClientId += 1;
    const session = new Session({
      id: this.#lastClientId,
      passwords,
      state: () => this.#state,
      onWrongPassword: () => observer({ kind: 'refusedAccess', door: 'redis', from }),
    });
    const connection = new SentinelConnection(socket, session);
    this.#connections.add(connection);
    socket.on('close', () => this.#connections.delete(connection));
  }

  #nextState(): SentinelState {
    const { replica, agreement, masterName, portOffset, sentinels } = this.#options;
    const view = replica.status();
    const voters = view.members.filter((member) => member.voter).length;
    const master = isInPrimary(view) ? agreement.named(view) : undefined;
    const hasReplicas = master !== undefined && agreement.arrange(view).kind === 'single-master';
    const replicas = hasReplicas ? replicasBesides(view, master) : [];
    return { name: masterName, portOffset, sentinels, view, voters, master, replicas };
  }

  #review(): void {
    const before = this.#state;
    this.#state = this.#nextState();
    const { name, master, replicas, view } = this.#state;
    // No message can name the master in another cluster. Subscribers ask for it again when they reconnect.
    if (isInPrimary(view) !== isInPrimary(before.view)) {
      for (const connection of this.#connections) connection.destroy();
      return;
    }
    // These are not logged, because the log already reports the links to peers.
    const replicaEvents = replicaEventsBetween(name, master, before.replicas, replicas);
    const masterEvents = eventsBetween(name, before.master, master);
    for (const event of masterEvents) {
      const text = `published on the Sentinel port: ${event.channel} ${event.message}`;
      this.#options.observer({ kind: 'notice', name: 'sentinel-event', text });
    }
    for (const event of [...masterEvents, ...replicaEvents])
      for (const connection of this.#connections) connection.publish(event);
  }

  /** Subscribers would miss the switches that the other Sentinels publish. */
  #closeCutOffClients(beforeMs: number): void {
    for (const connection of this.#connections) {
      if (connection.openedMs > beforeMs) continue;
      this.#options.observer({ kind: 'clientCut', reason: 'no-quorum' });
      connection.destroy();
    }
  }

  #closeRevokedClients(current: readonly Secret[]): void {
    for (const connection of this.#connections) {
      const { secret } = connection.session;
      if (secret === undefined || current.includes(secret)) continue;
      this.#options.observer({ kind: 'clientCut', reason: 'password-revoked' });
      connection.destroy();
    }
  }
}
