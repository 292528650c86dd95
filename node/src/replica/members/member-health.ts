/**
 * The leader's view of which members it can rely on. Membership changes, leadership transfers and the
 * operator all use this view.
 *
 * A member with a hung disk still answers heartbeats and applies the log, so only its confirmations show the
 * state of its disk. The leader times its own disk in the same way and on the same `PausableClock`. A busy
 * machine therefore makes no disk look slower than the others.
 */
import type { ReplicaId, Slot } from '../../paxos/ballot.ts';
import { type Member, quorumMark } from '../../paxos/configuration.ts';
import type { Leader } from '../../paxos/leader.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { Timing } from '../../paxos/timing.ts';
import type { DiskMonitor } from '../health/disk-monitor.ts';
import { CAUGHT_UP_SLOTS_MAX, DISK_HUNG_MS, DISK_PROBE_MS, DISK_SLOWER_FACTOR } from '../limits.ts';
import type { Turn } from '../turn.ts';
import { ConfirmationTimer } from './confirmation-timer.ts';

/** If the quorum depended on a member that is slower than this, writes would come close to their timeout. */
const LATENCY_MS_MAX = 1_000;

export interface MemberHealthOptions {
  readonly self: ReplicaId;
  readonly timing: Timing;
  readonly connected: ReadonlySet<ReplicaId>;
  readonly disk: Pick<DiskMonitor, 'isFullInMinority' | 'probe'>;
  readonly turn: Pick<Turn, 'step' | 'wake'>;
}

export class MemberHealth {
  readonly #core: Paxos;
  readonly #options: MemberHealthOptions;
  readonly #timers = new Map<ReplicaId, ConfirmationTimer>();
  /** The leadership that the timers belong to, and its last slot at the previous tick. */
  #leadership: Leader | undefined;
  #last: Slot = 0;
  #nowMs = 0;
  #pausableMs = 0;
  #idleMs = 0;

  constructor(core: Paxos, options: MemberHealthOptions) {
    this.#core = core;
    this.#options = options;
  }

  /** The members that respond, lack only slots that may be in flight, and whose disks keep up. */
  get caughtUp(): ReadonlySet<ReplicaId> {
    const ids = this.#members()
      .map(({ id }) => id)
      .filter((id) => this.#isNear(id));
    const usualMs = this.quorumLatencyMs(new Set(ids));
    const limitMs = Math.min(Math.max(LATENCY_MS_MAX, DISK_SLOWER_FACTOR * usualMs), DISK_HUNG_MS);
    const { disk } = this.#options;
    return new Set(ids.filter((id) => this.latencyMs(id) <= limitMs && !disk.isFullInMinority(id)));
  }

  /** See `ConfirmationTimer`. */
  latencyMs(id: ReplicaId): number {
    return this.#timers.get(id)?.latencyMs ?? 0;
  }

  waitedMs(id: ReplicaId): number {
    return this.#timers.get(id)?.waitedMs ?? 0;
  }

  /**
   * The latency of the fastest quorum among `ids`, or infinity if they are not a quorum. It errs on the high
   * side, so that no disk stands out when all of them slow down or recover at about the same time.
   */
  quorumLatencyMs(ids: ReadonlySet<ReplicaId>): number {
    const { latest } = this.#core.configurations;
    if (latest === undefined) return Infinity;
    return -quorumMark(latest, (id) => (ids.has(id) ? -(this.#timers.get(id)?.worstMs ?? 0) : -Infinity));
  }

  /** Called after the turn of each tick, when the core has seen all replies. */
  tick(nowMs: number): void {
    const { leadership, pausableMs } = this.#core;
    const passedMs = pausableMs - this.#pausableMs;
    this.#pausableMs = pausableMs;
    this.#nowMs = nowMs;
    if (leadership !== this.#leadership) this.#timers.clear();
    this.#leadership = leadership;
    if (leadership === undefined) return;
    this.#idleMs = leadership.last === this.#last ? this.#idleMs + passedMs : 0;
    for (const { id } of this.#members()) this.#advance(leadership, id, passedMs);
    this.#last = leadership.last;
    if (this.#idleMs >= DISK_PROBE_MS) this.#probe(leadership);
  }

  #members(): readonly Member[] {
    return this.#core.configurations.latest?.members ?? [];
  }

  #isNear(id: ReplicaId): boolean {
    const { self, timing } = this.#options;
    const { leadership } = this.#core;
    if (leadership === undefined) return false;
    if (id === self) return true;
    const progress = leadership.progressOf(id);
    return (
      progress?.streaming === true &&
      Math.max(progress.responsiveAtMs, progress.busyAtMs) >= this.#nowMs - timing.electionMaxMs &&
      leadership.last - progress.mark <= CAUGHT_UP_SLOTS_MAX
    );
  }

  #advance(leadership: Leader, id: ReplicaId, passedMs: number): void {
    const { self, connected } = this.#options;
    const confirmed = leadership.diskOf(id);
    if (id !== self && !connected.has(id)) this.#timers.delete(id);
    // A member that is not on the stream has been sent nothing to confirm.
    if (confirmed === undefined || leadership.progressOf(id)?.streaming === false) return;
    const timer = this.#timers.get(id) ?? new ConfirmationTimer();
    this.#timers.set(id, timer);
    if (timer.advance(passedMs, confirmed)) this.#ask(id);
    if (confirmed.durable < leadership.last) timer.expect(leadership.last, confirmed);
    else if (leadership.last > this.#last) timer.noteImmediate();
  }

  /** Makes every member write to its disk. */
  #probe(leadership: Leader): void {
    this.#idleMs = 0;
    if (leadership.last > this.#core.chosen || !leadership.mayConfigure) return;
    this.#options.disk.probe();
    for (const { id } of this.#members()) {
      const confirmed = leadership.diskOf(id);
      const timer = this.#timers.get(id);
      if (confirmed === undefined || timer === undefined) continue;
      timer.expect(leadership.last, confirmed);
      this.#ask(id);
    }
  }

  #ask(member: ReplicaId): void {
    this.#options.turn.step({ kind: 'confirmDurable', member });
    this.#options.turn.wake();
  }
}
