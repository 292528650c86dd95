/**
 * The core of the gateway. It does no I/O and reads no clock: its owner accepts and dials sockets, reports
 * their events to the `Connection` or `Link` that it gets for each, and calls `tick` every `TICK_MS`.
 */
import assert from 'node:assert/strict';
import type { ConnectionRange, LinkStatus, MemberAddress } from '../../src/gateway-protocol/frames.ts';
import { PING_INTERVAL_MS, RENEW_INTERVAL_MS } from '../../src/gateway-protocol/limits.ts';
import { BufferBudget, largestOf } from './buffer-budget.ts';
import { ClusterIdentity } from './cluster-identity.ts';
import { Connection, type ConnectionContext } from './connection.ts';
import type { ApplicationSocket, GatewayOptions, LinkSocket } from './gateway-io.ts';
import { EXHAUSTED_MS_MAX, MOVES_PER_TICK_MAX, TICK_GAP_MS_MAX } from './limits.ts';
import { Link, type LinkListener } from './link.ts';
import { Replicas } from './replicas.ts';

export class Gateway implements LinkListener {
  readonly replicas = new Replicas();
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
  #hasServed = false;
  #isDraining = false;

  constructor(options: GatewayOptions) {
    this.budget = new BufferBudget(options.bufferBytes);
    const { replicas, connections, budget } = this;
    this.#context = { options, replicas, connections, orphans: new Set(), budget, stuckMs: 0 };
    this.#identity = new ClusterIdentity(options.clusterId, options.quorumTimeoutMs);
  }

  /** Whether a replica has ever been usable, which proves that the cluster supports gateways. */
  get hasServed(): boolean {
    return this.#hasServed;
  }

  /** The members according to all serving replicas, with repetitions. */
  get members(): MemberAddress[] {
    return [...this.replicas.links].flatMap((link) =>
      link.lastStatus?.isServing === true ? link.members : [],
    );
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

  statusReceived(link: Link, { cluster, isServing }: LinkStatus): void {
    const previous = this.#identity.id;
    if (isServing && cluster !== previous) {
      if (!this.#identity.adopts(cluster, link.socket.isEndpoint))
        return link.close(
          `it belongs to the cluster ${cluster}, but this gateway uses the cluster ${previous}`,
        );
      this.#context.options.observe({ kind: 'cluster', cluster, previous });
      if (previous !== undefined) this.#leaveCluster(previous);
    }
    this.#reviewReplicas();
  }

  linkClosed(link: Link): void {
    this.replicas.links.delete(link);
    this.#reviewReplicas();
  }

  #leaveCluster(cluster: string): void {
    const reason = `the cluster ${cluster} has been replaced`;
    for (const connection of this.connections) {
      if (connection.hasReachedCluster) connection.end('not_resumable', reason);
    }
    for (const link of this.replicas.links) if (link.lastStatus?.cluster === cluster) link.close(reason);
  }

  #reviewReplicas(): void {
    const before = this.replicas.preferred;
    this.replicas.review();
    const { preferred } = this.replicas;
    if (preferred === before) return;
    this.#context.options.observe({ kind: 'preferred', address: preferred?.socket.address });
    if (preferred === undefined) return;
    assert(
      preferred.lastStatus?.cluster === this.#identity.id,
      'OneCluster: a gateway uses only its own cluster',
    );
    this.#hasServed = true;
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
