/**
 * Knows the time of the log, on every replica. The leader stamps batches with it and sends it to the others, so
 * that the next leader continues from there. The log reaches the time that the clocks of a majority have
 * reached; one clock alone changes nothing.
 */
import type { Observer } from '../../events/replica-events.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import type { Leader } from '../../paxos/leader.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import { SINCE } from '../../paxos/cluster-version.ts';
import type { Applier } from '../apply/applier.ts';
import { LOG_TIME_AHEAD_MS, LOG_TIME_MS } from '../limits.ts';
import { LogTime } from './log-time.ts';
import type { Outbox } from '../peers/outbox.ts';
import type { Clock } from './clock.ts';

export interface TimeKeeperOptions {
  readonly self: ReplicaId;
  readonly clock: Clock;
  readonly observe: Observer;
}

export class TimeKeeper {
  readonly #core: Paxos;
  readonly #applier: Applier;
  readonly #outbox: Outbox;
  readonly #options: TimeKeeperOptions;
  readonly #time = new LogTime();
  #toldAtMs = Number.NEGATIVE_INFINITY;
  #isAhead = false;
  /** What a peer has reported that is not known as the leader yet: a leader greets before its first heartbeat. */
  #greeting: { readonly peer: ReplicaId; readonly timeMs: number; readonly atMs: number } | undefined;

  constructor(core: Paxos, applier: Applier, outbox: Outbox, options: TimeKeeperOptions) {
    this.#core = core;
    this.#applier = applier;
    this.#outbox = outbox;
    this.#options = options;
    this.#time.reach(applier.stampMs, options.clock.nowMs());
  }

  /** What reads go by to tell how long a key has left. In a cluster with an older release it is this replica's clock, as there. */
  get nowMs(): number {
    const { clock } = this.#options;
    if (this.#core.configurations.version < SINCE.logTimes) return Math.floor(clock.clockMs());
    return Math.floor(Math.max(this.#applier.stampMs, this.#time.at(clock.nowMs())));
  }

  /** The stamp of the leader's next batch. */
  stampMs(leadership: Leader): number {
    const nowMs = this.#options.clock.nowMs();
    this.#time.reach(this.#clocksMs(leadership, nowMs), nowMs);
    return Math.max(this.#applier.stampMs, Math.floor(this.#time.at(nowMs)));
  }

  /** Something has been applied. */
  noteApplied(): void {
    this.#time.reach(this.#applier.stampMs, this.#options.clock.nowMs());
  }

  /**
   * A peer reports the time: only the leader's report counts, and the time never falls below what is applied.
   */
  hear(peer: ReplicaId, timeMs: number): void {
    this.#greeting = { peer, timeMs, atMs: this.#options.clock.nowMs() };
    this.#followLeader();
  }

  #followLeader(): void {
    const greeting = this.#greeting;
    if (greeting === undefined || greeting.peer !== this.#core.leader) return;
    this.#greeting = undefined;
    const nowMs = this.#options.clock.nowMs();
    const timeMs = greeting.timeMs + nowMs - greeting.atMs;
    this.#time.set(Math.max(timeMs, this.#applier.stampMs), nowMs);
  }

  /** A link is up: a peer that has just started knows only the time of its newest batch, which may be old. */
  greet(peer: ReplicaId): void {
    if (this.#core.leadership !== undefined) this.#tell([peer]);
  }

  /** To be called with each tick. */
  tick(): void {
    this.#followLeader();
    const { clock, self } = this.#options;
    const nowMs = clock.nowMs();
    const { leadership, configurations } = this.#core;
    if (leadership === undefined) {
      this.#isAhead = false;
      this.#time.pass(clock.clockMs(), nowMs);
      return;
    }
    const clocksMs = this.#clocksMs(leadership, nowMs);
    // A new leader has not heard of any clock but its own.
    if (clocksMs === 0) return;
    this.#time.pass(clocksMs, nowMs);
    this.#time.reach(clocksMs, nowMs);
    this.#noteAhead(this.#time.at(nowMs) - clocksMs);
    if (nowMs - this.#toldAtMs < LOG_TIME_MS) return;
    this.#toldAtMs = nowMs;
    const members = configurations.latest?.members ?? [];
    this.#tell(members.map(({ id }) => id).filter((id) => id !== self));
  }

  #clocksMs(leadership: Leader, nowMs: number): number {
    return leadership.clocksMs(nowMs, Math.floor(this.#options.clock.clockMs()));
  }

  #tell(peers: readonly ReplicaId[]): void {
    if (this.#core.configurations.version < SINCE.logTimes) return;
    const timeMs = Math.floor(this.#time.at(this.#options.clock.nowMs()));
    if (timeMs === 0) return;
    const message = { kind: 'logTime', timeMs } as const;
    for (const peer of peers) this.#outbox.send(peer, message);
  }

  #noteAhead(aheadMs: number): void {
    const isAhead = aheadMs > (this.#isAhead ? LOG_TIME_AHEAD_MS / 2 : LOG_TIME_AHEAD_MS);
    if (isAhead === this.#isAhead) return;
    this.#isAhead = isAhead;
    const text = isAhead
      ? `the time of the log is ${Math.round(aheadMs / 1_000)} s ahead of the clocks of a majority, which were set back: lifetimes of keys stay exact, absolute deadlines come early, and the time of the log runs 1 % slower until the clocks agree`
      : 'the time of the log agrees with the clocks of a majority again';
    this.#options.observe({ kind: 'notice', name: isAhead ? 'log-time-ahead' : 'log-time-agrees', text });
  }
}
