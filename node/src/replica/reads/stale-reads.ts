/**
 * Reads of what this replica has applied, for clients that prefer an old answer to a late one or none. Each
 * read sees the state after one command or transaction, never a mixture.
 */
import type { ReplicaId, Slot } from '../../paxos/ballot.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { Applier } from '../apply/applier.ts';
import { Failure, handOver, type Outcome, type ReplySink, type Staleness } from '../replica-api.ts';
import type { Clock } from '../time/clock.ts';
import { type ReadFailed, ReadGuard } from './read-guard.ts';
import type { Readiness } from '../health/readiness.ts';
import type { TimeKeeper } from '../time/time-keeper.ts';
import { PausedRead } from '../../kv/execution/paused-command.ts';

/** One for each tick: a lag of more than 5 s is reported as longer than it is. */
const REPORTS_MAX = 500;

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
  /** When the leader last said how far the cluster is. */
  #heardAtMs: number;
  /** When it was heard last of what is all applied here by now. */
  #caughtUpAtMs: number;
  /** What the leader has reported and is not applied yet, oldest first: under load the newest hardly ever is. */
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

  /** A message of a peer has come; only the leader's tell how far the cluster is. */
  noteMessage(peer: ReplicaId): void {
    if (peer === this.#core.leader) this.#heardAtMs = this.#clock.nowMs();
  }

  /** At the end of a turn: what was heard of by then has been stepped through. */
  noteTurn(): void {
    const { leadership, lastHeard } = this.#core;
    // A leader that no quorum answers may have been replaced without knowing.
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
      ageMs: Math.max(0, Math.ceil(this.#clock.nowMs() - this.#caughtUpAtMs)),
    };
  }

  read(code: number, args: readonly string[], sink?: ReplySink, token = 0): Outcome {
    if (this.#core.role === 'unjoined') return new Failure('notDone', 'this replica belongs to no cluster');
    if (this.#applier.failure !== undefined) return new Failure('notDone', 'this replica has halted');
    if (!this.#readiness.wasCaughtUp) {
      return new Failure('notDone', 'this replica has not caught up with a leader since it started');
    }
    const { store } = this.#applier;
    const reply = this.#guard.begin(store, code, args, { nowMs: this.#time.nowMs, random: this.#random() });
    return reply instanceof PausedRead ? handOver(reply, sink, token) : reply;
  }
}
