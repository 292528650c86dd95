/** Records the standbys that read the log of a primary, and forgets those that have long stopped. */
import type { RosterStep } from '../../../lib/admin-api/replication.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import { refuseRosterStep, rosterOf } from '../../replication/roster.ts';
import { initialState } from '../../replication/state.ts';
import type { LogRetention } from '../../storage/snapshot/log-retention.ts';
import type { Applier } from '../apply/applier.ts';
import type { Clock } from '../clock.ts';
import type { RestartGuard } from './restart-guard.ts';

/** It outlasts most outages of a region. Until then, each full restart waits for a deleted standby. */
export const FORGET_MS = 24 * 3_600_000;
/** The delay before a step that has had no effect is logged again. */
const RETRY_MS = 1_000;

export interface RosterKeeperOptions {
  readonly core: Pick<Paxos, 'role'>;
  readonly applier: Pick<Applier, 'replication'>;
  /** The replicas share the requests to retain the log, so the leader knows of every reader. */
  readonly retention: Pick<LogRetention, 'isHeldFor'>;
  /** A standby for which writes wait is never forgotten, because that would end the wait by a timeout. */
  readonly restartGuard: Pick<RestartGuard, 'awaited'>;
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly submit: (step: RosterStep) => void;
}

export class RosterKeeper {
  readonly #options: RosterKeeperOptions;
  /** When each recorded standby was last known to read, or when this process learned of it. */
  #seenAtMs = new Map<string, number>();
  #submitAtMs = -Infinity;
  #reviewAtMs = -Infinity;

  constructor(options: RosterKeeperOptions) {
    this.#options = options;
  }

  noteReader(standby: string): void {
    const { applier } = this.#options;
    if (rosterOf(applier.replication).includes(standby)) return;
    const step: RosterStep = { step: 'enlist', standby };
    if (refuseRosterStep(applier.replication ?? initialState(''), step) === undefined) this.#submit(step);
  }

  tick(): void {
    const { core, applier, retention, restartGuard, clock } = this.#options;
    const nowMs = clock.nowMs();
    if (nowMs < this.#reviewAtMs) return;
    this.#reviewAtMs = nowMs + RETRY_MS;
    const seenAtMs = (standby: string): number =>
      retention.isHeldFor(standby) || restartGuard.awaited.includes(standby)
        ? nowMs
        : (this.#seenAtMs.get(standby) ?? nowMs);
    this.#seenAtMs = new Map(rosterOf(applier.replication).map((standby) => [standby, seenAtMs(standby)]));
    if (core.role !== 'leader') return;
    for (const [standby, atMs] of this.#seenAtMs)
      if (nowMs - atMs >= FORGET_MS) this.#submit({ step: 'dismiss', standby });
  }

  #submit(step: RosterStep): void {
    const { clock, submit } = this.#options;
    if (clock.nowMs() < this.#submitAtMs) return;
    this.#submitAtMs = clock.nowMs() + RETRY_MS;
    submit(step);
  }
}
