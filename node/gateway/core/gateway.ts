/**
 * The core of the gateway. It does no I/O and reads no clock: its owner accepts and dials sockets, reports
 * their events to the `Connection` or `Link` that it gets for each, and calls `tick` every `TICK_MS`.
 */
import assert from 'node:assert/strict';
import type { Answer, ConnectionRange, LinkStatus } from '../../lib/gateway-protocol/frames.ts';
import { PING_INTERVAL_MS, RENEW_INTERVAL_MS } from '../../lib/gateway-protocol/limits.ts';
import { BufferBudget, largestOf } from './buffer-budget.ts';
import { CHOICE_PACE } from './choice/limits.ts';
import { describeRivals } from './cluster-identity.ts';
import { Connection, type ConnectionContext } from './connection.ts';
import type { ApplicationSocket, GatewayOptions, LinkSocket } from './gateway-io.ts';
import {
  BUFFER_BYTES_PER_ABANDONED_WRITE,
  EXHAUSTED_MS_MAX,
  LONG_PAUSE_MS,
  MOVES_PER_TICK_MAX,
  SUSPECT_TICKS,
  TICK_GAP_MS_MAX,
  TICK_MS,
} from './limits.ts';
import { Link, type LinkListener } from './link.ts';
import { Prober } from './prober.ts';
import { AbandonedWrites } from './retries/abandoned-writes.ts';
import { SlowPipelines } from './sharding/slow-pipelines.ts';
import { type Shard, Shards } from './shards.ts';
import { StartupWait } from './startup-wait.ts';

export class Gateway implements LinkListener {
  readonly shards: Shards;
  /** The shard of each link. A replica that names none counts towards shard 0. */
  readonly links = new Map<Link, Shard>();
  readonly connections = new Set<Connection>();
  readonly budget: BufferBudget;
  readonly abandoned: AbandonedWrites;
  readonly #context: ConnectionContext;
  readonly #startup: StartupWait;
  readonly #prober: Prober | undefined;
  #lastConnection = 0;
  #hasTicked = false;
  #pingAtMs = 0;
  /** How long memory has been exhausted, so that no application has been read. */
  #exhaustedMs = 0;
  /** Counts down while the input that has waited meanwhile is read. */
  #resumedTicks = 0;
  #reportedAmbiguity = false;
  #isDraining = false;

  constructor(options: GatewayOptions) {
    this.shards = new Shards(options);
    this.budget = new BufferBudget(options.bufferBytes);
    const abandonedMax = Math.ceil(options.bufferBytes / BUFFER_BYTES_PER_ABANDONED_WRITE);
    this.abandoned = new AbandonedWrites(options.quorumTimeoutMs, abandonedMax);
    this.#startup = new StartupWait(options.awaitsEndpoints);
    this.#prober = options.stopwatch && new Prober(options.stopwatch, options.choicePace ?? CHOICE_PACE);
    const { shards, connections, budget } = this;
    const slowPipelines = new SlowPipelines(options.observe);
    this.#context = {
      options,
      shards,
      connections,
      orphans: new Set(),
      budget,
      slowPipelines,
      abandoned: this.abandoned,
      followsPause: () => this.#resumedTicks > 0 || (options.unreadMs?.() ?? 0) >= LONG_PAUSE_MS,
      stuckMs: 0,
      stalledAtMs: Number.NEGATIVE_INFINITY,
      tickMs: 0,
      previousTickMs: 0,
    };
  }

  /** Whether a replica has ever been usable, which proves that the cluster supports gateways. */
  get hasServed(): boolean {
    return this.shards.all.some(({ usedCluster }) => usedCluster !== undefined);
  }

  /** True while the gateway has no lineage, and gives its other endpoints time to reveal a second one. */
  get isStarting(): boolean {
    return this.shards.first.identity.lineage === undefined && this.#startup.isWaiting;
  }

  /** Explains why the gateway uses no cluster although it has found several. */
  get ambiguity(): string | undefined {
    const rivals = this.shards.all.map(({ identity }) => identity.rivals).find((each) => each !== undefined);
    return rivals && describeRivals(rivals);
  }

  /** Whether every shard has a usable replica. */
  get isAvailable(): boolean {
    return this.shards.needed.every((shard) => shard.isAvailable);
  }

  /** Whether a serving replica takes its cluster for the primary, although the gateway knows a later term. */
  isSuperseded(status: LinkStatus): boolean {
    return status.role === 'primary' && !this.#shardOf(status).identity.isPrimary(status);
  }

  accept(socket: ApplicationSocket): Connection {
    this.#lastConnection += 1;
    const connection = new Connection(this.#lastConnection, socket, this.#context);
    this.connections.add(connection);
    if (this.#isDraining) connection.drain();
    connection.routeAndSend();
    return connection;
  }

  addLink(socket: LinkSocket): Link {
    const link = new Link(socket, this);
    this.#assign(link, this.shards.first);
    return link;
  }

  /** `nowMs` is a monotonic time that is not negative. */
  tick(nowMs: number): void {
    const context = this.#context;
    context.previousTickMs = this.#hasTicked ? context.tickMs : nowMs;
    context.tickMs = nowMs;
    this.#hasTicked = true;
    const elapsedMs = Math.min(nowMs - context.previousTickMs, TICK_GAP_MS_MAX);
    for (const shard of this.shards.all) {
      shard.replicas.tick(elapsedMs);
      this.#reviewReplicas(shard);
      shard.identity.tick(elapsedMs, shard.isAvailable);
    }
    this.#startup.tick(elapsedMs);
    this.#reportAmbiguity();
    this.budget.tick(elapsedMs);
    if (this.isAvailable) this.abandoned.tick(elapsedMs);
    let moves = 0;
    for (const connection of this.connections) {
      connection.tick(elapsedMs, nowMs);
      if (moves < MOVES_PER_TICK_MAX && connection.relocate()) moves += 1;
    }
    this.#relieveMemory(elapsedMs);
    context.slowPipelines.tick(elapsedMs, this.shards.first.replicas.preferred);
    for (const shard of this.shards.all) {
      const link = shard.replicas.preferred;
      if (link === undefined) continue;
      shard.notes.sendIfDue(link, nowMs);
      if (nowMs >= shard.renewAtMs) this.#renew(shard, link, nowMs);
    }
    if (nowMs >= this.#pingAtMs) {
      this.#pingAtMs = nowMs + PING_INTERVAL_MS;
      for (const link of this.links.keys()) link.socket.frames.ping();
    }
    // The probes come last, so that the work of the tick does not count as distance.
    this.#prober?.tick(elapsedMs, this.shards.all);
  }

  /** Closes each connection between two requests. */
  drain(): void {
    this.#isDraining = true;
    for (const connection of this.connections) connection.drain();
  }

  get isDrained(): boolean {
    return this.connections.size === 0 && !this.shards.all.some(awaitsNotes);
  }

  /** Closes the remaining connections at once, and ends all sessions. */
  stop(): void {
    for (const connection of this.connections) connection.destroy('shutdown', 'the gateway has stopped');
    for (const { replicas, notes } of this.shards.all) {
      if (replicas.preferred === undefined) continue;
      notes.send(replicas.preferred);
      replicas.preferred.socket.frames.goodbye();
    }
  }

  statusReceived(link: Link, status: LinkStatus): void {
    const shard = this.#shardOf(status);
    if (this.links.get(link) !== shard) {
      this.linkClosed(link);
      this.#assign(link, shard);
    }
    if (status.isServing) {
      this.#startup.answered();
      if (shard.identity.includes(status)) this.#learn(shard, status);
      else if (shard.number === 0) this.#meetCluster(shard, link, status);
      else this.#meetShard(shard, link, status);
    }
    this.#reviewReplicas(shard);
  }

  echoReceived(link: Link, busyPercent: number): void {
    this.#prober?.echoed(link, busyPercent);
  }

  notesApplied(link: Link, connections: readonly number[]): void {
    this.links.get(link)?.notes.remove(connections);
  }

  linkClosed(link: Link): void {
    const shard = this.links.get(link) as Shard;
    this.links.delete(link);
    shard.replicas.links.delete(link);
    this.#reviewReplicas(shard);
  }

  #reportAmbiguity(): void {
    const detail = this.ambiguity;
    if (detail !== undefined && !this.#reportedAmbiguity)
      this.#context.options.observe({ kind: 'ambiguity', detail });
    this.#reportedAmbiguity = detail !== undefined;
  }

  #assign(link: Link, shard: Shard): void {
    this.links.set(link, shard);
    shard.replicas.links.add(link);
  }

  #shardOf(status: LinkStatus): Shard {
    return this.shards.get(status.shard?.number ?? 0);
  }

  #learn(shard: Shard, status: LinkStatus): void {
    if (!shard.identity.learn(status)) return;
    this.#context.options.observe({ kind: 'promotion' });
    this.#endConnections([shard], 'a standby has been promoted by force');
  }

  /** The other shards are accepted by the lineage that they share with shard 0. */
  #meetShard(shard: Shard, link: Link, status: LinkStatus): void {
    const { identity } = this.shards.first;
    identity.learnLineage(status, this.isStarting);
    if (status.lineage === identity.lineage) this.#meetCluster(shard, link, status);
    else if (identity.lineage !== undefined)
      link.close(
        `it is a shard of the cluster ${status.lineage}, but this gateway uses the cluster ${identity.id}`,
      );
  }

  #meetCluster(shard: Shard, link: Link, status: LinkStatus): void {
    const { cluster } = status;
    const { identity, usedCluster: previous } = shard;
    const { lineage } = identity;
    const encounter = {
      isEndpoint: link.socket.isEndpoint || shard.number > 0,
      isEarly: this.isStarting,
      isLineageAlive:
        status.lineage !== lineage && this.shards.all.some(({ replicas }) => replicas.hasQuorumIn(lineage)),
      isShardAvailable: shard.isAvailable,
    };
    if (!identity.adopts(status, encounter)) {
      if (!identity.awaits(status))
        link.close(
          `it belongs to the cluster ${cluster}, but this gateway uses the cluster ${identity.id}. ` +
            `Correct the endpoints, or restart the gateway with --cluster-id ${cluster} to change clusters`,
        );
      return;
    }
    this.#context.options.observe({ kind: 'cluster', cluster, previous });
    const replaced = shard.number === 0 && status.lineage !== lineage ? this.shards.all : [shard];
    if (lineage !== undefined)
      this.#endConnections(replaced, `the cluster ${previous ?? lineage} has been replaced`);
    for (const other of replaced.slice(1)) {
      other.identity.forget();
      this.#reviewReplicas(other);
    }
    // A standby that answered earlier may know a later term.
    for (const { lastStatus } of shard.replicas.links)
      if (lastStatus?.isServing === true && identity.includes(lastStatus)) this.#learn(shard, lastStatus);
  }

  /** Ends the connections that may have seen writes which are now lost. */
  #endConnections(shards: readonly Shard[], reason: string): void {
    for (const connection of this.connections) {
      if (shards.some((shard) => connection.hasUsed(shard))) connection.end('not_resumable', reason);
    }
  }

  #reviewReplicas(shard: Shard): void {
    const { observe } = this.#context.options;
    const before = shard.replicas.preferred;
    shard.replicas.review();
    this.shards.review();
    const { preferred } = shard.replicas;
    shard.version = preferred?.lastStatus?.version ?? shard.version;
    if (preferred === before) return;
    const number = this.shards.count === 0 ? undefined : shard.number;
    observe({ kind: 'preferred', address: preferred?.socket.address, shard: number });
    if (preferred === undefined) return;
    const status = preferred.lastStatus as LinkStatus;
    assert(shard.identity.includes(status), 'OneCluster: a gateway uses only the primary of its own lineage');
    if (status.cluster !== (shard.usedCluster ?? status.cluster))
      observe({ kind: 'primary', cluster: status.cluster });
    shard.usedCluster = status.cluster;
    // The last renewal may have been lost with the previous replica.
    shard.renewAtMs = 0;
    shard.notes.sendSoon();
    for (const connection of this.connections) connection.routeAndSend();
  }

  #relieveMemory(elapsedMs: number): void {
    const context = this.#context;
    this.#exhaustedMs = this.budget.isExhausted ? this.#exhaustedMs + elapsedMs : 0;
    // The exhaustion may have begun a tick earlier, and may end a tick later.
    const mayHaveTimedOut = this.#exhaustedMs + 2 * TICK_MS >= LONG_PAUSE_MS;
    this.#resumedTicks = mayHaveTimedOut ? SUSPECT_TICKS + 1 : Math.max(0, this.#resumedTicks - 1);
    const isStuck = this.budget.isExhausted && this.shards.all.some((shard) => shard.isAvailable);
    context.stuckMs = isStuck ? context.stuckMs + elapsedMs : 0;
    if (context.stuckMs >= EXHAUSTED_MS_MAX)
      largestOf(this.connections)?.destroy('memory', 'the buffers are full, and it holds the most');
  }

  #renew(shard: Shard, link: Link, nowMs: number): void {
    shard.renewAtMs = nowMs + RENEW_INTERVAL_MS;
    if (!shard.hasSessions) return;
    const open = [...this.connections].filter(({ isOpen }) => isOpen).map(({ number }) => number);
    const ranges = rangesOf([...open, ...shard.notes.connections]);
    link.socket.frames.renew(this.#lastConnection, ranges);
    shard.hasSessions = ranges.length > 0;
    const answers = [...this.connections]
      .filter((connection) => connection.hasReached(shard) && connection.hasLostStream)
      .map(({ number, confirmable }): Answer => [number, confirmable]);
    if (answers.length > 0) link.socket.frames.answers(answers);
  }
}

/** Without a quorum, a stop waits only for the notes that may return an element. */
function awaitsNotes({ notes, isAvailable }: Shard): boolean {
  return isAvailable ? !notes.isEmpty : notes.mayReturnElements;
}

function rangesOf(numbers: readonly number[]): ConnectionRange[] {
  const ranges: [number, number][] = [];
  for (const number of numbers.toSorted((one, other) => one - other)) {
    const last = ranges.at(-1);
    if (last?.[1] === number - 1) last[1] = number;
    else ranges.push([number, number]);
  }
  return ranges;
}
