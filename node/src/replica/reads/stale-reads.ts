/**
 * Serves reads from the local state, for clients that prefer a stale answer to a late one or none. A read
 * always sees the state between two commands or transactions.
 */
import type { ReplicaId, Slot } from '../../paxos/ballot.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import { lagMsOf } from '../../replication/lag.ts';
import type { Applier } from '../apply/applier.ts';
import { Failure, streamRead, type Outcome, type ReplySink, type Staleness } from '../replica-api.ts';
import type { Clock } from '../clock.ts';
import { type ReadFailed, ReadGuard } from '../apply/read-guard.ts';
import type { Readiness } from '../health/readiness.ts';
import type { TimeKeeper } from '../time/time-keeper.ts';
import { PausedRead } from '../../kv/execution/paused-command.ts';

/** There is one report per tick, so a lag of more than 5 s is overestimated. */
const REPORTS_MAX = 500;

/** A client that has read within this time is expected to read again. */
const IN_USE_MS = 10_000;

type Core = Pick<Paxos, 'role' | 'leader' | 'leadership' | 'lastHeard'>;

export interface StaleReadsOptions {
  readonly clock: Clock;
  readonly random: () => number;
  readonly time: Pick<TimeKeeper, 'nowMs'>;
  readonly readFailed?: ReadFailed | undefined;
}

export class StaleReads {
  readonly #core: Core;
  readonly #applier: Applier;
  readonly #readiness: Readiness;
  readonly #time: StaleReadsOptions['time'];
  readonly #clock: Clock;
  readonly #guard: ReadGuard;
  readonly #random: () => number;
  /** The time at which the leader last reported its progress. */
  #heardAtMs: number;
  /** The time of the newest report from the leader whose slots are all applied here. */
  #caughtUpAtMs: number;
  #usedAtMs = Number.NEGATIVE_INFINITY;
  /**
   * The leader's reports that are not applied yet, oldest first. Under load, the newest one is almost never
   * applied, so older ones must be kept.
   */
  readonly #reports: { readonly slot: Slot; readonly heardAtMs: number }[] = [];

  constructor(
    core: Core,
    applier: Applier,
    readiness: Readiness,
    { clock, random, time, readFailed }: StaleReadsOptions,
  ) {
    this.#guard = new ReadGuard(readFailed);
    this.#core = core;
    this.#applier = applier;
    this.#readiness = readiness;
    this.#time = time;
    this.#clock = clock;
    this.#random = random;
    this.#heardAtMs = clock.nowMs();
    this.#caughtUpAtMs = this.#heardAtMs;
  }

  /** Notes a message from a peer. Only the leader's messages show the progress of the cluster. */
  noteMessage(peer: ReplicaId): void {
    if (peer === this.#core.leader) this.#heardAtMs = this.#clock.nowMs();
  }

  /** Must be called after a turn, when the core has processed every message received so far. */
  updateStaleness(): void {
    const { leadership, lastHeard } = this.#core;
    // A leader that has lost contact with its quorum may have been replaced without knowing it.
    if (leadership !== undefined) this.#heardAtMs = leadership.quorumHeardAtMs(this.#clock.nowMs());
    const reports = this.#reports;
    if (reports.length === REPORTS_MAX) reports.pop();
    reports.push({ slot: lastHeard, heardAtMs: this.#heardAtMs });
    const reached = reports.findLastIndex(({ slot }) => slot <= this.#applier.applied);
    this.#caughtUpAtMs = reports.splice(0, reached + 1).at(-1)?.heardAtMs ?? this.#caughtUpAtMs;
  }

  get staleness(): Staleness {
    return {
      slot: this.#applier.applied,
      ageMs: Math.max(0, Math.ceil(this.#clock.nowMs() - this.#caughtUpAtMs), this.#clusterLagMs()),
    };
  }

  /** For how long another cluster may have been acknowledging writes that this replica lacks. */
  #clusterLagMs(): number {
    const { isPrimary, replication, store } = this.#applier;
    if (isPrimary) return 0;
    const { nowMs } = this.#time;
    return Math.ceil(
      replication?.following
        ? lagMsOf(replication, replication.following, nowMs)
        : nowMs - store.state.timeMs,
    );
  }

  get isInUse(): boolean {
    return this.#clock.nowMs() - this.#usedAtMs < IN_USE_MS;
  }

  read(code: number, args: readonly string[], sink?: ReplySink, token = 0): Outcome {
    this.#usedAtMs = this.#clock.nowMs();
    if (this.#core.role === 'unjoined')
      return new Failure('notDone', 'this replica has not joined a cluster');
    if (this.#applier.failure !== undefined) return new Failure('notDone', 'this replica has halted');
    const { wasCaughtUp, versionRefusal } = this.#readiness;
    if (!wasCaughtUp)
      return new Failure(
        'notDone',
        versionRefusal ?? 'this replica has not caught up with a leader since it started',
      );
    const { store } = this.#applier;
    if (store.isReleased) return new Failure('notDone', 'this replica is loading a snapshot');
    const reply = this.#guard.begin(store, code, args, { nowMs: this.#time.nowMs, random: this.#random() });
    return reply instanceof PausedRead ? streamRead(reply, sink, token) : reply;
  }
}
