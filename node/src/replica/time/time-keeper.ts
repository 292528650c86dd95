/**
 * Maintains log time on every replica. The leader stamps batches with it and broadcasts it, so that the next
 * leader continues from there. Log time advances to the time that the clocks of a majority have reached, so a
 * single wrong clock has no effect.
 */
import type { Observer } from '../../events/replica-events.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import type { Leader } from '../../paxos/leader.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { Applier } from '../apply/applier.ts';
import { LOG_TIME_AHEAD_MS, LOG_TIME_MS } from '../limits.ts';
import { LogTime } from './log-time.ts';
import type { Outbox } from '../peers/outbox.ts';
import type { Clock } from '../clock.ts';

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
  #broadcastAtMs = Number.NEGATIVE_INFINITY;
  #isAhead = false;
  /**
   * The last report of a peer that is not known to be the leader yet. A leader sends its time before its
   * first heartbeat.
   */
  #lastReport: { readonly peer: ReplicaId; readonly timeMs: number; readonly atMs: number } | undefined;

  constructor(core: Paxos, applier: Applier, outbox: Outbox, options: TimeKeeperOptions) {
    this.#core = core;
    this.#applier = applier;
    this.#outbox = outbox;
    this.#options = options;
    this.#time.advanceTo(applier.stampMs, options.clock.nowMs());
  }

  /** The time from which reads compute TTLs. */
  get nowMs(): number {
    const { clock } = this.#options;
    return Math.floor(Math.max(this.#applier.stampMs, this.#time.at(clock.nowMs())));
  }

  /** Returns the timestamp for the leader's next batch. */
  stampMs(leadership: Leader): number {
    const nowMs = this.#options.clock.nowMs();
    this.#time.advanceTo(this.#majorityClockMs(leadership, nowMs), nowMs);
    const { replication } = this.#applier;
    // A new shard cannot take its range before the log time of `give`, which may be hours ahead of its
    // clocks.
    if (replication?.target) this.#time.advanceTo(replication.givenAt.stampMs, nowMs);
    return Math.max(this.#applier.stampMs, Math.floor(this.#time.at(nowMs)));
  }

  /** Advances log time to the timestamp of the newest applied batch. */
  noteApplied(): void {
    this.#time.advanceTo(this.#applier.stampMs, this.#options.clock.nowMs());
  }

  /**
   * Takes a peer's report of log time. Only the leader's report counts, and log time never falls below the
   * timestamp of the newest applied batch.
   */
  receiveTime(peer: ReplicaId, timeMs: number): void {
    this.#lastReport = { peer, timeMs, atMs: this.#options.clock.nowMs() };
    this.#followLeader();
  }

  #followLeader(): void {
    const report = this.#lastReport;
    if (report === undefined || report.peer !== this.#core.leader) return;
    this.#lastReport = undefined;
    const nowMs = this.#options.clock.nowMs();
    const timeMs = report.timeMs + nowMs - report.atMs;
    this.#time.set(Math.max(timeMs, this.#applier.stampMs), nowMs);
  }

  /**
   * A leader sends log time to a peer whose link has come up. A peer that has just started knows only the
   * timestamp of its newest batch, which may be old.
   */
  linkUp(peer: ReplicaId): void {
    if (this.#core.leadership !== undefined) this.#sendTime([peer]);
  }

  /** Adjusts log time, and broadcasts it on the leader. Called on every tick. */
  tick(): void {
    this.#followLeader();
    const { clock, self } = this.#options;
    const nowMs = clock.nowMs();
    const { leadership, configurations } = this.#core;
    if (leadership === undefined) {
      this.#isAhead = false;
      this.#time.slew(clock.clockMs(), nowMs);
      return;
    }
    const clocksMs = this.#majorityClockMs(leadership, nowMs);
    // A new leader has not received the clocks of its peers yet.
    if (clocksMs === 0) return;
    this.#time.slew(clocksMs, nowMs);
    this.#time.advanceTo(clocksMs, nowMs);
    this.#warnIfAhead(this.#time.at(nowMs) - clocksMs);
    if (nowMs - this.#broadcastAtMs < LOG_TIME_MS) return;
    this.#broadcastAtMs = nowMs;
    const members = configurations.latest?.members ?? [];
    this.#sendTime(members.map(({ id }) => id).filter((id) => id !== self));
  }

  #majorityClockMs(leadership: Leader, nowMs: number): number {
    return leadership.clocksMs(nowMs, Math.floor(this.#options.clock.clockMs()));
  }

  #sendTime(peers: readonly ReplicaId[]): void {
    const timeMs = Math.floor(this.#time.at(this.#options.clock.nowMs()));
    if (timeMs === 0) return;
    const message = { kind: 'logTime', timeMs } as const;
    for (const peer of peers) this.#outbox.send(peer, message);
  }

  #warnIfAhead(aheadMs: number): void {
    const isAhead = aheadMs > (this.#isAhead ? LOG_TIME_AHEAD_MS / 2 : LOG_TIME_AHEAD_MS);
    if (isAhead === this.#isAhead) return;
    this.#isAhead = isAhead;
    const text = isAhead
      ? `log time is ${Math.round(aheadMs / 1_000)} s ahead of the clocks of a majority, which were set back: until they agree, log time runs 1% slower, so relative TTLs last slightly longer, and keys with an absolute expiry time expire early`
      : 'log time agrees with the clocks of a majority again';
    this.#options.observe({ kind: 'notice', name: isAhead ? 'log-time-ahead' : 'log-time-agrees', text });
  }
}
