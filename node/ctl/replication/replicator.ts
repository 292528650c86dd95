/**
 * Runs the tasks of `paxosctl follow`, in whichever role its cluster has. Except in a split, it writes only
 * to its own cluster. It has no persistent state. Each task is independent, and is retried after a failure.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { handoverAgeMsOf } from '../../lib/admin-api/handover-age.ts';
import { isInProgress, type ReplicationStatus, type RosterStep } from '../../lib/admin-api/replication.ts';
import type { Logger } from '../../lib/logging/logger.ts';
import { enlistingStep } from '../../src/replication/plan/enlisting-step.ts';
import { nextStep, type Observation, OPEN_MS_MAX } from '../../src/replication/plan/next-step.ts';
import { isPermanent } from '../../src/replication/problems.ts';
import { clustersAt } from '../archive/cluster-archive.ts';
import type { Destination } from '../archive/destination.ts';
import { announceStandby, markPromotion } from '../archive/promotion-markers.ts';
import type { Reached } from '../client/cluster-status.ts';
import { SplitReplicator } from './split-replicator.ts';
import { attempt } from './attempt.ts';
import type { ClusterLink } from './cluster-link.ts';
import { FaultLog, type Task } from './fault-log.ts';
import { Following } from './following.ts';
import { logStep } from './log-step.ts';
import { observe, SWITCHOVER_POLL_MS } from './observation.ts';
import { ReplicationClient } from './replication-client.ts';

/** How soon a replicator notices that a switchover was requested, or that its peer was promoted. */
const OBSERVE_MS = 500;
/** How often a waiting task looks at the status that the other tasks have received. */
const TICK_MS = 50;
/** The interval for finding replicas, renewing credentials and comparing content checks. */
const MAINTAIN_MS = 3_000;
/** A standby can decide without the primary's status, and writes may be paused while it waits. */
const STANDBY_PATIENCE_MS = 750;

export interface ReplicatorOptions {
  readonly own: ClusterLink;
  readonly peer: ClusterLink;
  readonly destination: Destination | undefined;
  /** See `SplitReplicatorOptions`. */
  readonly archiver?: ClusterLink | undefined;
  readonly renewCredentials: () => void;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

export class Replicator {
  readonly #options: ReplicatorOptions;
  readonly #own: ReplicationClient;
  readonly #peer: ReplicationClient;
  readonly #faults: FaultLog;
  readonly #split: SplitReplicator;
  #following: Following | undefined;
  #logged: ReplicationStatus | undefined;
  #observeAtMs = 0;
  /** The cluster, the role and the promotions that the archive is known to show. */
  #marked = '';
  #peerReplicas: readonly Reached[] = [];
  /** A peer that had more promotions than this cluster. A promotion is never undone. */
  #promoted: ReplicationStatus | undefined;

  constructor(options: ReplicatorOptions) {
    this.#options = options;
    this.#own = new ReplicationClient(options.own, options.signal);
    this.#peer = new ReplicationClient(options.peer, options.signal);
    this.#faults = new FaultLog(options.logger);
    this.#split = new SplitReplicator({
      ...options,
      source: this.#peer,
      target: this.#own,
      faults: this.#faults,
    });
  }

  get hasReachedCluster(): boolean {
    return this.#own.latest !== undefined;
  }

  /** Resolves after the signal has aborted. */
  async run(): Promise<void> {
    await Promise.all([
      this.#repeat('own', TICK_MS, () => this.#move()),
      this.#repeat('report', OBSERVE_MS, async () => (await this.#currentFollowing()?.follow()) ?? TICK_MS),
      this.#repeat('fallback', OBSERVE_MS, () => this.#followArchive()),
      this.#repeat('promotions', OBSERVE_MS, () => this.#surveyPeers()),
      this.#repeat('marker', MAINTAIN_MS, () => this.#markArchive()),
      this.#repeat('discovery', MAINTAIN_MS, () => this.#maintain()),
      this.#repeat('audit', MAINTAIN_MS, () => this.#audit()),
      this.#repeat('pace', OBSERVE_MS, () => this.#split.pace()),
    ]);
  }

  /** `work` returns the time until it is repeated. */
  async #repeat(task: Task, retryMs: number, work: () => Promise<number>): Promise<void> {
    const { signal } = this.#options;
    for (;;) {
      const outcome = await attempt(work());
      if (signal.aborted) return;
      this.#faults.note(task, outcome);
      await attempt(pause(outcome instanceof Error ? retryMs : outcome, undefined, { signal }));
    }
  }

  async #move(): Promise<number> {
    const { logger, signal } = this.#options;
    const { latest } = this.#own;
    if (latest !== undefined && latest.ownership !== null) {
      this.#learnPeer(latest);
      this.#logChanges(latest);
      return await this.#split.move();
    }
    while (performance.now() < this.#observeAtMs && !isUrgent(this.#own.latest))
      await pause(TICK_MS, undefined, { signal });
    this.#observeAtMs = performance.now() + OBSERVE_MS;
    const observation = await this.#observe();
    this.#logChanges(observation.own);
    const step = nextStep(observation);
    if (step !== undefined) await logStep(this.#own, observation.own.cluster, step, logger);
    return SWITCHOVER_POLL_MS;
  }

  async #observe(): Promise<Observation> {
    let before = this.#own.latest;
    if (before === undefined || !this.#needsPeer(before)) {
      before = await this.#own.status();
      if (!this.#needsPeer(before)) return { own: before, peer: undefined };
    }
    const promoted = this.#promoted;
    if (promoted !== undefined && supersedes(promoted, before))
      return {
        own: await this.#own.status(),
        peer: { status: promoted, hasAllVoters: false, uncertaintyMs: Infinity },
      };
    const { cluster, role, handover, following } = before;
    const target = following?.primary ?? (isInProgress(handover) ? handover.to : undefined);
    const { own, peer } = await observe(this.#own, this.#peer, {
      countsVoters: role === 'primary' && target !== undefined,
      isWanted: (id) => id !== cluster && id === (target ?? id),
      ...(role === 'standby' ? { silenceMs: STANDBY_PATIENCE_MS } : {}),
    });
    this.#options.signal.throwIfAborted();
    if (role !== 'standby') this.#faults.note('peer', peer);
    if (own instanceof Error) throw own;
    return { own, peer: peer instanceof Error ? undefined : peer };
  }

  /** The peer's endpoints may belong to several clusters, and any of them may have been promoted. */
  async #surveyPeers(): Promise<number> {
    const own = this.#own.latest;
    if (own === undefined || !this.#needsPeer(own)) return TICK_MS;
    const steps = new Map<string, RosterStep>();
    await this.#peer.survey((status) => {
      const step = enlistingStep(own, status);
      if (step !== undefined) steps.set(step.standby, step);
      if (!supersedes(status, own)) return;
      this.#promoted = status;
      this.#observeAtMs = 0;
    });
    for (const step of steps.values()) await logStep(this.#own, own.cluster, step, this.#options.logger);
    return OBSERVE_MS;
  }

  /** `paxosctl promote` marks the promotion itself, unless it had to do without the archive. */
  async #markArchive(): Promise<number> {
    const { destination } = this.#options;
    const own = this.#own.latest;
    if (destination === undefined || own === undefined || own.ownership !== null) return OBSERVE_MS;
    const { cluster, role, following, promotion } = own;
    const { promotions } = own.term;
    const state = [cluster, role, promotions].join();
    if (state === this.#marked) return OBSERVE_MS;
    if (following !== null) {
      if (!(await clustersAt(destination)).includes(following.primary)) return MAINTAIN_MS;
      await announceStandby(destination, { cluster, promotions });
    } else if (promotion !== null) await markPromotion(destination, { cluster, promotions: promotions - 1 });
    this.#marked = state;
    return OBSERVE_MS;
  }

  #needsPeer(status: ReplicationStatus): boolean {
    this.#learnPeer(status);
    if (status.ownership !== null) return false;
    if (this.#options.peer.endpoints.length === 0 || status.role === 'fenced') return false;
    return status.role !== 'standby' || isInProgress(status.handover) || status.problem !== null;
  }

  #learnPeer({ peerEndpoints }: ReplicationStatus): void {
    const { destination, peer } = this.#options;
    const usesOnlyArchive = destination !== undefined && peer.endpoints.length === 0;
    // A new shard may no longer name its source, which still has to log `drop`.
    if (!usesOnlyArchive && peerEndpoints.length > 0) peer.useRecorded(peerEndpoints);
  }

  async #maintain(): Promise<number> {
    const { own, peer, renewCredentials, signal } = this.#options;
    renewCredentials();
    const { results } = await own.discover('leader', signal);
    this.#own.noteReplicas(results.map(({ status }) => status));
    // The leader limits the throughput of the primary, so its followers are read instead.
    this.#peerReplicas = (await peer.discover('follower', signal)).results;
    return MAINTAIN_MS;
  }

  async #followArchive(): Promise<number> {
    await this.#currentFollowing()?.followArchive();
    return TICK_MS;
  }

  async #audit(): Promise<number> {
    await this.#currentFollowing()?.compareContents(this.#peerReplicas);
    return MAINTAIN_MS;
  }

  #currentFollowing(): Following | undefined {
    const status = this.#own.latest;
    if (status === undefined || status.following === null || isPermanent(status.problem)) return undefined;
    if (isAbandoned(status)) return undefined;
    this.#learnPeer(status);
    if (this.#following?.positionIn(status) === undefined)
      this.#following = new Following(
        {
          ...this.#options,
          own: this.#own,
          faults: this.#faults,
          betweenRuns: () => this.#split.takeIfGiven(),
        },
        status,
        status.following.primary,
      );
    return this.#following;
  }

  #logChanges(status: ReplicationStatus): void {
    const { logger } = this.#options;
    const { cluster, role, problem } = status;
    const before = this.#logged;
    this.#logged = status;
    if (cluster !== before?.cluster || role !== before.role)
      logger.log('info', 'cluster-role', `cluster ${cluster} has the role ${role}`, { cluster, role });
    if (problem !== null && problem.cause !== before?.problem?.cause)
      logger.log('error', 'standby-stopped', `the standby does not follow: ${problem.detail}`, {
        cause: problem.cause,
      });
  }
}

/** Whether the cluster was seeded for a split that has ended without it. */
function isAbandoned({ target, handover }: ReplicationStatus): boolean {
  return target !== null && !(isInProgress(handover) && handover.number === target.number);
}

function supersedes(peer: ReplicationStatus, own: ReplicationStatus): boolean {
  return peer.lineage === own.lineage && peer.term.promotions > own.term.promotions;
}

/** A switchover that has waited for a long time no longer justifies frequent requests. */
function isUrgent(status: ReplicationStatus | undefined): boolean {
  return status !== undefined && isInProgress(status.handover) && handoverAgeMsOf(status) < 2 * OPEN_MS_MAX;
}
