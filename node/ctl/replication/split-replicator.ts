/** The work of a replicator whose cluster is the target of a split. It logs the steps of both clusters. */
import { isInProgress } from '../../lib/admin-api/replication.ts';
import {
  PACE_HOLD_MS,
  PACE_RENEWAL_MS,
  paceRequest,
  UNPACED_PERCENT,
} from '../../lib/admin-api/split-pace.ts';
import type { Logger } from '../../lib/logging/logger.ts';
import { Convergence } from '../../src/replication/plan/convergence.ts';
import {
  isTargetOf,
  nextSplitStep,
  obstacleToSplit,
  type SplitMove,
  type SplitObservation,
  waitsOnlyForLag,
} from '../../src/replication/plan/next-split-step.ts';
import { attempt } from './attempt.ts';
import { type ClusterLink, jsonOf } from './cluster-link.ts';
import type { FaultLog } from './fault-log.ts';
import { logStep } from './log-step.ts';
import { SWITCHOVER_POLL_MS } from './observation.ts';
import type { ReplicationClient } from './replication-client.ts';
import { archiveReadiness } from './target-archive.ts';

/** The intervals of observations while the target catches up, and when no split is in progress. */
const OPEN_POLL_MS = 100;
const IDLE_POLL_MS = 1_000;
/** The voters and the archive change slowly, and asking for them would slow every observation down. */
const INSPECT_MS = 1_000;
/** How often the log says what the split is waiting for. */
const EXPLAIN_MS = 10_000;

export interface SplitReplicatorOptions {
  readonly source: ReplicationClient;
  readonly target: ReplicationClient;
  /** The archiver of the target, if the source is archived. */
  readonly archiver?: ClusterLink | undefined;
  readonly logger: Logger;
  readonly faults: FaultLog;
  readonly signal: AbortSignal;
}

export class SplitReplicator {
  readonly #options: SplitReplicatorOptions;
  #convergence = new Convergence();
  /** The cluster ID of the target. After an abort, another one may appear at the same addresses. */
  #cluster: string | undefined;
  #inspected = { atMs: -Infinity, hasAllVoters: false, archiveObstacle: undefined as string | undefined };
  #wasReady = false;
  #waitsOnlyForLag = false;
  #explainAtMs = 0;
  #hasTriedTake = false;

  constructor(options: SplitReplicatorOptions) {
    this.#options = options;
  }

  /** Logs the next step if one is due, and returns the time until the next call. */
  async move(): Promise<number> {
    const { source, logger } = this.#options;
    const move = await this.plan();
    if (move !== undefined && (await logStep(this.#options[move.at], move.cluster, move.step, logger)))
      return 0;
    const handover = source.latest?.handover ?? null;
    if (isInProgress(handover) && handover.to === this.#cluster) return SWITCHOVER_POLL_MS;
    return this.#isOpen ? OPEN_POLL_MS : IDLE_POLL_MS;
  }

  /** Logs `take` if the last run has brought `give`, without the delay of an observation. */
  async takeIfGiven(): Promise<void> {
    const { target, logger } = this.#options;
    const move = this.#moveOfTarget();
    if (move?.step.step === 'take') await logStep(target, move.cluster, move.step, logger);
  }

  async plan(): Promise<SplitMove | undefined> {
    const urgent = this.#hasTriedTake ? undefined : this.#moveOfTarget();
    this.#hasTriedTake = urgent !== undefined;
    return urgent ?? nextSplitStep(await this.#observe());
  }

  /** Tells all replicas of the source, because any of them may become its leader. Returns a delay. */
  async pace(): Promise<number> {
    const { source, signal } = this.#options;
    const { percent } = this.#convergence;
    if (!this.#isOpen || percent === UNPACED_PERCENT) return PACE_RENEWAL_MS;
    const { results, failures } = await source.link.askAll({
      ...paceRequest(percent),
      signal,
      silenceMs: PACE_HOLD_MS / 2,
      parse: (answer) => jsonOf(answer, (json) => json),
    });
    if (results.length === 0 && failures[0] !== undefined) throw failures[0];
    return PACE_RENEWAL_MS;
  }

  /** Requests are waiting for `take`, so it does not wait for a source that may have failed. */
  #moveOfTarget(): SplitMove | undefined {
    const status = this.#options.target.latest;
    const target = status && { status, hasAllVoters: false, uncertaintyMs: Infinity };
    return nextSplitStep({ source: undefined, target });
  }

  get #isOpen(): boolean {
    const [source, target] = [this.#options.source.latest, this.#options.target.latest];
    return source?.handover?.phase === 'open' && target !== undefined && isTargetOf(source, target);
  }

  async #observe(): Promise<SplitObservation> {
    const { faults, signal, ...clients } = this.#options;
    if (this.#isOpen && performance.now() - this.#inspected.atMs > INSPECT_MS) await this.#inspect();
    const beganMs = performance.now();
    const [giver, taker] = await Promise.all([
      attempt(clients.source.status()),
      attempt(clients.target.status()),
    ]);
    const nowMs = performance.now();
    signal.throwIfAborted();
    faults.note('peer', giver);
    faults.note('target', taker);
    const source = giver instanceof Error ? undefined : giver;
    // The last status of a target that has failed still says which split has to be aborted.
    const status = taker instanceof Error ? clients.target.latest : taker;
    if (status === undefined) return { source, target: undefined };
    if (status.cluster !== this.#cluster) this.#startOver(status.cluster, nowMs);
    if (source === undefined) this.#convergence.excuse(nowMs);
    const { hasAllVoters, archiveObstacle } = this.#inspected;
    const target = { status, hasAllVoters: hasAllVoters && status === taker, uncertaintyMs: nowMs - beganMs };
    const observation = { source, target, archiveObstacle, stalledMs: this.#convergence.stalledMs(nowMs) };
    if (source !== undefined && this.#isOpen) this.#explain(obstacleToSplit(source, target, observation));
    this.#waitsOnlyForLag = waitsOnlyForLag(observation);
    return observation;
  }

  #startOver(cluster: string, nowMs: number): void {
    this.#cluster = cluster;
    this.#convergence = new Convergence();
    this.#inspected = { atMs: -Infinity, hasAllVoters: false, archiveObstacle: undefined };
    this.#wasReady = false;
    this.#explainAtMs = nowMs + EXPLAIN_MS;
  }

  /** A target may begin with one voter, and must not take its range before the others have joined. */
  async #inspect(): Promise<void> {
    const { source, target, archiver, signal } = this.#options;
    const [wanted, present, archive] = await Promise.all([
      attempt(source.voters()),
      attempt(target.voters()),
      archiver === undefined
        ? Promise.resolve(undefined)
        : archiveReadiness(archiver, this.#cluster ?? '', signal),
    ]);
    const atMs = performance.now();
    const following = target.latest?.following ?? null;
    // The target learns the end of the source's log only with each read, which may have been long ago.
    if (following !== null && !(wanted instanceof Error)) {
      const primarySlot = Math.max(wanted.chosen, following.primarySlot);
      this.#convergence.note(atMs, { slot: following.slot, primarySlot }, this.#waitsOnlyForLag);
    }
    const isKnown = !(wanted instanceof Error) && !(present instanceof Error);
    const hasAllVoters = isKnown && present.areConnected && present.count >= wanted.count;
    const isGrowing = isKnown && present.count < wanted.count && present.hasConnectedLearner;
    // The time that this took says nothing about the lag that can be reached.
    const hasBecomeReady = hasAllVoters && archive?.obstacle === undefined && !this.#wasReady;
    if (hasBecomeReady) this.#wasReady = true;
    if (isGrowing || hasBecomeReady || archive?.isAdvancing === true) this.#convergence.excuse(atMs);
    this.#inspected = { atMs, hasAllVoters, archiveObstacle: archive?.obstacle };
  }

  #explain(obstacle: string | undefined): void {
    if (obstacle === undefined || performance.now() < this.#explainAtMs) return;
    this.#explainAtMs = performance.now() + EXPLAIN_MS;
    const { percent } = this.#convergence;
    const pace = percent === UNPACED_PERCENT ? '' : `. Writes may take ${percent}% of the source's time`;
    this.#options.logger.log('info', 'split-waiting', `the split waits, because ${obstacle}${pace}`, {
      percent,
    });
  }
}
