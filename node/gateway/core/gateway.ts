/**
 * The core of the gateway. It does no I/O and reads no clock: its owner accepts and dials sockets, reports
 * their events to the `Connection` or `Link` that it gets for each, and calls `tick` every `TICK_MS`.
 */
import assert from 'node:assert/strict';
import type { ConnectionRange, LinkStatus } from '../../src/gateway-protocol/frames.ts';
import { PING_INTERVAL_MS, RENEW_INTERVAL_MS } from '../../src/gateway-protocol/limits.ts';
import { BufferBudget, largestOf } from './buffer-budget.ts';
import { ClusterIdentity } from './cluster-identity.ts';
import { Connection, type ConnectionContext } from './connection.ts';
import type { ApplicationSocket, GatewayOptions, LinkSocket } from './gateway-io.ts';
import { EXHAUSTED_MS_MAX, MOVES_PER_TICK_MAX, TICK_GAP_MS_MAX } from './limits.ts';
import { Link, type LinkListener } from './link.ts';
import { Replicas } from './replicas.ts';

export class Gateway implements LinkListener {
  readonly replicas: Replicas;
  readonly connections = new Set<Connection>();
  readonly budget: BufferBudget;
  readonly #context: ConnectionContext;
  readonly #identity: ClusterIdentity;
  #lastConnection = 0;
  #nowMs: number | undefined;
  #pingAtMs = 0;
  #renewAtMs = 0;
  /** Whether the cluster may have sessions of this gateway. */
  #hasSessions = false;
  /** The cluster of the last preferred replica. */
  #usedCluster: string | undefined;
  #isDraining = false;

  constructor(options: GatewayOptions) {
    this.#identity = new ClusterIdentity(options.clusterId, options.quorumTimeoutMs);
    this.replicas = new Replicas(this.#identity);
    this.budget = new BufferBudget(options.bufferBytes);
    const { replicas, connections, budget } = this;
    this.#context = { options, replicas, connections, orphans: new Set(), budget, stuckMs: 0 };
  }

  /** Whether a replica has ever been usable, which proves that the cluster supports gateways. */
  get hasServed(): boolean {
    return this.#usedCluster !== undefined;
  }

  /** Whether a serving replica takes its cluster for the primary, although the gateway knows a later term. */
  isSuperseded(status: LinkStatus): boolean {
    return status.role === 'primary' && !this.#identity.isPrimary(status);
  }

  accept(socket: ApplicationSocket): Connection {
    this.#lastConnection += 1;
    this.#hasSessions = true;
    const connection = new Connection(this.#lastConnection, socket, this.#context);
    this.connections.add(connection);
    if (this.#isDraining) connection.drain();
    connection.place();
    return connection;
  }

  addLink(socket: LinkSocket): Link {
    const link = new Link(socket, this);
    this.replicas.links.add(link);
    return link;
  }

  /** `nowMs` is a monotonic time that is not negative. */
  tick(nowMs: number): void {
    const elapsedMs = Math.min(nowMs - (this.#nowMs ?? nowMs), TICK_GAP_MS_MAX);
    this.#nowMs = nowMs;
    this.replicas.tick(elapsedMs);
    this.#reviewReplicas();
    this.#identity.tick(elapsedMs, this.replicas.preferred !== undefined);
    this.budget.tick(elapsedMs);
    let moves = 0;
    for (const connection of this.connections) {
      connection.tick(elapsedMs, nowMs);
      if (moves < MOVES_PER_TICK_MAX && connection.followLeader()) moves += 1;
    }
    this.#relieveMemory(elapsedMs);
    if (nowMs >= this.#renewAtMs) this.#renew(nowMs);
    if (nowMs >= this.#pingAtMs) {
      this.#pingAtMs = nowMs + PING_INTERVAL_MS;
      for (const link of this.replicas.links) link.socket.frames.ping();
    }
  }

  /** Closes each connection between two requests. The drain is over when `connections` is empty. */
  drain(): void {
    this.#isDraining = true;
    for (const connection of this.connections) connection.drain();
  }

  /** Closes the remaining connections at once, and ends all sessions. */
  stop(): void {
    for (const connection of this.connections) connection.destroy('shutdown', 'the gateway has stopped');
    this.replicas.preferred?.socket.frames.goodbye();
  }

  statusReceived(link: Link, status: LinkStatus): void {
    if (status.isServing) {
      if (this.#identity.includes(status)) this.#learn(status);
      else this.#meetCluster(link, status);
    }
    this.#reviewReplicas();
  }

  linkClosed(link: Link): void {
    this.replicas.links.delete(link);
    this.#reviewReplicas();
  }

  #learn(status: LinkStatus): void {
    if (!this.#identity.learn(status)) return;
    this.#context.options.observe({ kind: 'promotion' });
    this.#endConnections('a standby has been promoted by force');
  }

  #meetCluster(link: Link, status: LinkStatus): void {
    const { cluster } = status;
    const identity = this.#identity;
    if (!identity.adopts(status, link.socket.isEndpoint)) {
      if (identity.id !== undefined)
        link.close(`it belongs to the cluster ${cluster}, but this gateway uses the cluster ${identity.id}`);
      return;
    }
    const previous = this.#usedCluster;
    this.#context.options.observe({ kind: 'cluster', cluster, previous });
    if (previous !== undefined) this.#endConnections(`the cluster ${previous} has been replaced`);
    // A standby that answered earlier may know a later term.
    for (const { lastStatus } of this.replicas.links)
      if (lastStatus?.isServing === true && identity.includes(lastStatus)) this.#learn(lastStatus);
  }

  /** Ends the connections that may have seen writes which are now lost. */
  #endConnections(reason: string): void {
    for (const connection of this.connections) {
      if (connection.hasReachedCluster) connection.end('not_resumable', reason);
    }
  }

  #reviewReplicas(): void {
    const before = this.replicas.preferred;
    this.replicas.review();
    const { preferred } = this.replicas;
    if (preferred === before) return;
    this.#context.options.observe({ kind: 'preferred', address: preferred?.socket.address });
    if (preferred === undefined) return;
    const status = preferred.lastStatus as LinkStatus;
    assert(this.#identity.includes(status), 'OneCluster: a gateway uses only the primary of its own lineage');
    if (this.hasServed && status.cluster !== this.#usedCluster)
      this.#context.options.observe({ kind: 'primary', cluster: status.cluster });
    this.#usedCluster = status.cluster;
    // The last renewal may have been lost with the previous replica.
    this.#renewAtMs = 0;
    for (const connection of this.connections) connection.place();
  }

  #relieveMemory(elapsedMs: number): void {
    const context = this.#context;
    const isStuck = this.budget.isExhausted && this.replicas.preferred !== undefined;
    context.stuckMs = isStuck ? context.stuckMs + elapsedMs : 0;
    if (context.stuckMs >= EXHAUSTED_MS_MAX)
      largestOf(this.connections)?.destroy('memory', 'the buffers are full, and it holds the most');
  }

  #renew(nowMs: number): void {
    const link = this.replicas.preferred;
    if (link === undefined) return;
    this.#renewAtMs = nowMs + RENEW_INTERVAL_MS;
    if (!this.#hasSessions) return;
    const ranges = openRanges(this.connections);
    link.socket.frames.renew(this.#lastConnection, ranges);
    this.#hasSessions = ranges.length > 0;
  }
}

function openRanges(connections: Iterable<Connection>): ConnectionRange[] {
  const ranges: [number, number][] = [];
  for (const { number, isOpen } of connections) {
    if (!isOpen) continue;
    const last = ranges.at(-1);
    if (last?.[1] === number - 1) last[1] = number;
    else ranges.push([number, number]);
  }
  return ranges;
}
