/** Connects the core of the gateway to sockets and timers, and starts and stops them in order. */
import { randomBytes } from 'node:crypto';
import type { Server } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { hostAndPort } from '../lib/addresses.ts';
import { listeningAt } from '../lib/net/listen.ts';
import { InvalidInput } from '../lib/errors.ts';
import type { Logger } from '../lib/logging/logger.ts';
import { memoryLimitBytes } from '../lib/memory-limit.ts';
import { PAXOSKV_VERSION } from '../lib/release.ts';
import { ConnectionLimiter } from '../lib/net/connection-limits.ts';
import { descriptorsMax } from '../lib/net/descriptor-limit.ts';
import { SocketBuffers } from '../lib/net/socket-buffers.ts';
import { ProcessMemory } from '../src/flow/guard/process-memory.ts';
import { HALF_CLOSED_MS } from '../src/servers/resp/limits.ts';
import type { Endpoint } from '../src/servers/sentinel/named-master.ts';
import { Tls } from '../lib/tls/tls.ts';
import { type AdminPages, createAdminServer } from './admin-server.ts';
import { createApplicationServer } from './application-server.ts';
import { ClosingSockets } from './closing-sockets.ts';
import { ClusterTls } from './cluster-tls.ts';
import { Gateway } from './core/gateway.ts';
import { TICK_MS } from './core/limits.ts';
import { Dialer } from './dialer.ts';
import { Discovery } from './discovery.ts';
import { watchEndpoints } from './endpoints.ts';
import { linger } from './linger.ts';
import { logEvent } from './log-lines.ts';
import { planMemory } from './memory-plan.ts';
import { Counters, metricsText } from './metrics.ts';
import type { Options } from './options.ts';
import { PauseGuard } from './pause-guard.ts';

/** The file descriptors of the runtime, the links to 16 shards, name lookups and the admin port. */
const OWN_DESCRIPTORS = 192;
/** At a stop, the last replies have this long to be delivered after the longest wait for a quorum. */
const DELIVERY_MS_MAX = 10_000;
/** All pools of a machine may connect at once when a gateway replaces another. */
const BACKLOG = 4_096;

interface DialedCluster {
  readonly option: string;
  readonly tls: ClusterTls | undefined;
  readonly dialer: Dialer;
}

export class GatewayProcess implements AdminPages {
  readonly #options: Options;
  readonly #logger: Logger;
  readonly #counters = new Counters();
  readonly #closing = new ClosingSockets();
  readonly #pauses = new PauseGuard();
  readonly #tls: Tls | undefined;
  readonly #buffers: SocketBuffers;
  readonly #gateway: Gateway;
  readonly #clusters: readonly DialedCluster[];
  readonly #server: Server;
  #ticker: NodeJS.Timeout | undefined;
  #phase: 'running' | 'lingering' | 'stopping' | 'stopped' = 'running';

  /** Throws `InvalidInput`. */
  constructor(options: Options, logger: Logger) {
    this.#options = options;
    this.#logger = logger;
    const reportFiles = (text: string, isValid: boolean): void =>
      isValid ? logger.log('info', 'files-reloaded', text) : logger.log('warn', 'files-invalid', text);
    this.#tls = options.tls && new Tls(options.tls, reportFiles);
    const plan = planMemory(memoryLimitBytes(options.memoryLimitBytes), options.tls !== undefined);
    const memory = new ProcessMemory();
    const buffers = new SocketBuffers({
      freeBytes: () => plan.usableBytes - memory.residentBytes(),
      onReset: (client, detail) => logEvent(logger, { kind: 'closed', client, reason: 'memory', detail }),
    });
    this.#buffers = buffers;
    this.#gateway = new Gateway({
      quorumTimeoutMs: options.quorumTimeoutMs,
      clusterId: options.clusterId,
      bufferBytes: plan.bufferBytes,
      preference: options.preference,
      stopwatch: { nowMs: () => performance.now(), idleMs: () => performance.nodeTiming.idleTime },
      unreadMs: () => this.#pauses.unreadMs,
      awaitsEndpoints: () => this.#clusters.some(({ dialer }) => dialer.awaitsEndpoints),
      observe: (event) => {
        this.#counters.observe(event);
        if (this.#phase !== 'stopped') logEvent(logger, event);
      },
    });
    const request = {
      key: randomBytes(16).toString('hex'),
      name: options.name,
      timeoutMs: options.quorumTimeoutMs,
    };
    this.#clusters = options.clusters.map(({ option, endpoints, tls: settings }) => {
      const tls = settings && new ClusterTls(settings, reportFiles);
      const discovery = new Discovery('file' in endpoints ? [] : endpoints, (host, error) =>
        logger.log('warn', 'lookup-failed', `cannot resolve ${host}: ${error.message}`, { host }),
      );
      if ('file' in endpoints) {
        const file = watchEndpoints(option, endpoints.file, options.listen, reportFiles);
        discovery.setEndpoints(file.value);
        file.onChange((listed) => discovery.setEndpoints(listed));
      }
      return {
        option,
        tls,
        dialer: new Dialer({
          gateway: this.#gateway,
          discovery,
          ownAddress: hostAndPort(options.listen.host, options.listen.port),
          request,
          tls,
          buffers,
          pauses: this.#pauses,
          logger,
        }),
      };
    });
    this.#server = createApplicationServer({
      gateway: this.#gateway,
      counters: this.#counters,
      closing: this.#closing,
      tls: this.#tls,
      limiter: new ConnectionLimiter(
        Math.max(1, descriptorsMax() - OWN_DESCRIPTORS),
        (text) => logger.log('warn', 'connections-refused', text),
        buffers,
      ),
      connectionsMax: plan.connectionsMax,
    });
  }

  /** Rejects with `InvalidInput` if a port is not free. */
  async start(): Promise<void> {
    const { listen, admin } = this.#options;
    await this.#listen(this.#server, '--port', listen);
    if (admin !== undefined) await this.#listen(createAdminServer(this), '--admin-port', admin);
    this.#ticker = setInterval(() => {
      const nowMs = performance.now();
      for (const { dialer } of this.#clusters) dialer.tick(nowMs);
      this.#buffers.review();
      this.#pauses.tick(nowMs);
      // The core comes last, because its probes leave only when this callback has returned.
      this.#gateway.tick(nowMs);
    }, TICK_MS);
    const message = `the gateway of PaxosKV ${PAXOSKV_VERSION} listens on ${hostAndPort(listen.host, listen.port)}`;
    this.#logger.log('info', 'started', message, { release: PAXOSKV_VERSION });
  }

  get isStopping(): boolean {
    return this.#phase !== 'running';
  }

  async stop(): Promise<void> {
    if (this.#options.linger.timeMs > 0) await this.#linger();
    const { drainMs, quorumTimeoutMs } = this.#options;
    const { links } = this.#gateway;
    this.#phase = 'stopping';
    this.#logger.log('info', 'stopping', 'stopping: each connection closes after its outstanding replies');
    await pause(drainMs);
    let hasSockets = true;
    this.#server.close(() => (hasSockets = false));
    this.#gateway.drain();
    const isDrained = (): boolean => this.#gateway.isDrained && this.#closing.areDelivered;
    await waitUntil(isDrained, quorumTimeoutMs + DELIVERY_MS_MAX);
    if (!isDrained())
      this.#logger.log('warn', 'drain-incomplete', 'closing connections that did not finish in time');
    clearInterval(this.#ticker);
    this.#gateway.stop();
    this.#phase = 'stopped';
    for (const { dialer } of this.#clusters) dialer.end();
    await waitUntil(() => !hasSockets && links.size === 0, HALF_CLOSED_MS);
  }

  /**
   * The gateway stays ready without a quorum. Its applications have no other endpoint, so they would get
   * errors instead of waiting. Without a primary, it becomes ready once all its clusters have answered, so
   * that it can be deployed beside a standby.
   */
  unreadyReasons(): string[] {
    if (this.#phase === 'stopping' || this.#phase === 'stopped') return ['The gateway is stopping.'];
    const { hasServed, ambiguity, isStarting } = this.#gateway;
    if (hasServed) return [];
    if (ambiguity !== undefined) return [`The gateway cannot choose a cluster: ${ambiguity}.`];
    const reasons = this.#clusters.flatMap(({ option, dialer }) =>
      dialer.hasFoundQuorum
        ? []
        : [`The gateway has not found a usable replica through ${option}.`, ...dialer.problems],
    );
    return reasons.length === 0 && isStarting
      ? ['The gateway waits for its other endpoints to answer.']
      : reasons;
  }

  metrics(): string {
    return metricsText({
      gateway: this.#gateway,
      counters: this.#counters,
      isReady: this.unreadyReasons().length === 0,
      unreachable: this.#clusters.reduce((sum, { dialer }) => sum + dialer.unreachable, 0),
      certificateEndsMs: [this.#tls, ...this.#clusters.map(({ tls }) => tls)].flatMap(
        (tls) => tls?.certificateEndMs ?? [],
      ),
    });
  }

  async #linger(): Promise<void> {
    this.#phase = 'lingering';
    this.#logger.log('info', 'lingering', 'the gateway will stop when its applications no longer need it');
    const reason = await linger(this.#options.linger, this.#options.quorumTimeoutMs, () => ({
      openConnections: this.#gateway.connections.size,
      acceptedConnections: this.#counters.connections,
      isAvailable: this.#gateway.shards.needed.some((shard) => shard.isAvailable),
    }));
    this.#logger.log('info', 'lingering', `the gateway stops now, because ${reason}`);
  }

  async #listen(server: Server, option: string, { host, port }: Endpoint): Promise<void> {
    try {
      await listeningAt(server, { host, port, backlog: BACKLOG });
    } catch (cause) {
      throw new InvalidInput(option, port, `must be a free port of ${host} (${(cause as Error).message})`, {
        cause,
      });
    }
    server.on('error', (error) =>
      this.#logger.log('warn', 'connections-refused', `cannot accept a connection: ${error.message}`),
    );
  }
}

async function waitUntil(isDone: () => boolean, timeoutMs: number): Promise<void> {
  for (const endMs = performance.now() + timeoutMs; performance.now() < endMs && !isDone();)
    await pause(TICK_MS);
}
