/**
 * Keeps a primary from acknowledging writes after a restart in which its standby may have been promoted
 * (invariant RestartAwaitsStandby). Every replica starts by holding its clients' writes, and refuses them after
 * `HOLD_MS_MAX`. It resumes when a peer has resumed, or when it has news of every recorded standby. A peer that
 * has kept running has resumed long ago, so only a restart of the whole cluster has to wait.
 */
import { AWAITED_REMEDY } from '../../../lib/admin-api/awaited-standbys.ts';
import type { Observer } from '../../events/replica-events.ts';
import { sameBallot, type Slot } from '../../paxos/ballot.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import { rosterOf } from '../../replication/roster.ts';
import type { Applier } from '../apply/applier.ts';
import { Failure, type PeerQueryApi } from '../replica-api.ts';
import type { Clock } from '../clock.ts';

/** Enough for a replicator that starts with the replicas. After that, clients must learn why they wait. */
const HOLD_MS_MAX = 10_000;
/** The interval at which a replica asks its peers what they know. */
const ASK_MS = 50;
const QUERY = 'standby-news';
/** The answer of a peer that has resumed. Any other lists the standbys of which it has news. */
const RESUMED = 'resumed';

const NO_NEWS = new Failure(
  'notDone',
  `this primary has restarted, and its standby may have been promoted meanwhile. ${AWAITED_REMEDY}`,
);

export interface RestartGuardOptions {
  readonly core: Pick<Paxos, 'leader' | 'promised'>;
  readonly applier: Pick<Applier, 'replication' | 'epoch' | 'applied'>;
  readonly peerQueries: PeerQueryApi;
  readonly clock: Clock;
  readonly observe: Observer;
  /** How long writes are held. Defaults to `HOLD_MS_MAX`. */
  readonly standbyNewsMs?: number | undefined;
}

export class RestartGuard {
  readonly #options: RestartGuardOptions;
  readonly #heard = new Set<string>();
  #hasResumed = false;
  #isOverdue = false;
  #deadlineMs: number | undefined;
  /** A slot that was chosen after the restart. It is set once the state here includes every earlier one. */
  #freshSlot: Slot | undefined;
  #askAtMs = -Infinity;

  constructor(options: RestartGuardOptions) {
    this.#options = options;
    options.peerQueries.handle(QUERY, () => (this.#hasResumed ? [RESUMED] : [...this.#heard]));
  }

  /** The standbys for which writes wait. */
  get awaited(): readonly string[] {
    if (this.#hasResumed) return [];
    return rosterOf(this.#options.applier.replication).filter((standby) => !this.#heard.has(standby));
  }

  get holdsWrites(): boolean {
    return !this.#isOverdue && this.#isWaiting();
  }

  get refusal(): Failure | undefined {
    return this.#isOverdue && this.#isWaiting() ? NO_NEWS : undefined;
  }

  #isWaiting(): boolean {
    return !this.#hasResumed && this.awaited.length > 0;
  }

  /** Notes that a cluster has just been found to be a standby of this one. */
  noteNews(standby: string): void {
    if (this.awaited.includes(standby)) this.#heard.add(standby);
  }

  /**
   * A request for the log is no news in itself, because the replicator may not know of a promotion yet. But
   * only a standby can have replayed a slot that was chosen after the restart.
   */
  noteReplayed(standby: string, slot: Slot): void {
    if (slot >= (this.#freshSlot ?? Infinity)) this.noteNews(standby);
  }

  tick(): void {
    if (this.#hasResumed) return;
    const { core, applier, clock, observe, standbyNewsMs = HOLD_MS_MAX } = this.#options;
    const nowMs = clock.nowMs();
    if (this.#isWaiting() && nowMs >= this.#askAtMs) this.#askPeers(nowMs);
    if (this.#isWaiting() && core.leader !== undefined) this.#deadlineMs ??= nowMs + standbyNewsMs;
    const names = this.awaited.join(', ');
    if (
      this.#freshSlot === undefined &&
      core.leader !== undefined &&
      sameBallot(applier.epoch, core.promised)
    ) {
      this.#freshSlot = applier.applied;
      const text = `holding writes, because standby ${names} may have been promoted while this cluster was down`;
      if (this.#isWaiting()) observe({ kind: 'notice', name: 'standby-awaited', text });
    }
    if (!this.#isWaiting()) this.#hasResumed ||= this.#freshSlot !== undefined;
    else if (!this.#isOverdue && nowMs >= (this.#deadlineMs ?? Infinity)) {
      this.#isOverdue = true;
      const text = `refusing writes without news of standby ${names}, which may have been promoted. ${AWAITED_REMEDY}`;
      observe({ kind: 'notice', name: 'standby-silent', text });
    }
  }

  #askPeers(nowMs: number): void {
    const { peerQueries } = this.#options;
    this.#askAtMs = nowMs + ASK_MS;
    for (const peer of peerQueries.peers)
      peerQueries.ask(peer, [QUERY], (answer = []) => {
        this.#hasResumed ||= answer[0] === RESUMED;
        for (const standby of answer) this.noteNews(standby);
      });
  }
}
