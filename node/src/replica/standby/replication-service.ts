/** Logs the steps of replication, and tells the rest of the process when the role of the cluster changes. */
import {
  type FollowedRun,
  isSameTerm,
  isSharded,
  type ReplicationProblem,
  type ReplicationStatus,
  type SubmittedStep,
} from '../../../lib/admin-api/replication.ts';
import type { Ownership, SplitTarget } from '../../../lib/sharding/ownership.ts';
import type { Observer } from '../../events/replica-events.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import type { MemoryPressure } from '../../flow/guard/pressure.ts';
import type { ReplicaId, Slot } from '../../paxos/ballot.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { isPermanent } from '../../replication/problems.ts';
import { initialState, type ReplicationState, servedOwnership } from '../../replication/state.ts';
import { replicationStatus } from '../../replication/status.ts';
import { encodeRun, encodeStep } from '../../replication/step-command.ts';
import type { LogRetention } from '../../storage/snapshot/log-retention.ts';
import type { Applier } from '../apply/applier.ts';
import type { DiskMonitor } from '../health/disk-monitor.ts';
import type { PeerRegistry } from '../peers/peer-registry.ts';
import {
  Failure,
  type Outcome,
  type OwnershipChange,
  type ReplicaApi,
  type ReplicationApi,
  type RoleChange,
} from '../replica-api.ts';
import { enableObstacle } from '../sharding/enable-obstacle.ts';
import type { ServingGate } from '../sharding/serving-gate.ts';
import { shardNotices } from '../sharding/shard-notices.ts';
import type { Clock } from '../clock.ts';
import type { TimeKeeper } from '../time/time-keeper.ts';
import type { MemoryAgreement } from '../members/memory-agreement.ts';
import { awaitedDeliveries } from '../apply/handover-deliveries.ts';
import { memoryProblem } from '../apply/memory-problem.ts';
import { GiveAttempts, type StepDone } from './give-attempts.ts';
import { replicationNotices } from './replication-notices.ts';
import type { RestartGuard } from './restart-guard.ts';
import { RosterKeeper } from './roster-keeper.ts';
import { runDamage } from './run-damage.ts';

/**
 * A replicator has one or two runs in flight. Runs bypass the flow control of clients, so they need a bound.
 */
const PENDING_BYTES_MAX = 8 * 1024 * 1024;

const UNJOINED = new Failure('notDone', 'this replica has not joined a cluster');
const BUSY = new Failure('notDone', 'too many entries of the primary are waiting to be replayed');
const OWN_DISK_FULL = new Failure('notDone', 'the disk of this replica is full: use another replica');
const DISK_FULL: ReplicationProblem = {
  cause: 'disk',
  detail: 'the disks of the standby are full. Enlarge its volumes or free space on them',
};
const LOW_ON_MEMORY: ReplicationProblem = {
  cause: 'memory',
  detail: "a replica of the standby is low on memory. If this lasts, give the standby's replicas more memory",
};

export interface ReplicationServiceOptions {
  readonly self: ReplicaId;
  readonly core: Pick<Paxos, 'configurations' | 'role'>;
  readonly applier: Pick<Applier, 'applied' | 'replication' | 'isPrimary' | 'store'>;
  readonly admission: Pick<ReplicaApi, 'write'>;
  readonly peerRegistry: Pick<PeerRegistry, 'cluster'>;
  readonly timeKeeper: Pick<TimeKeeper, 'nowMs'>;
  readonly memoryAgreement: Pick<MemoryAgreement, 'capacity'>;
  readonly disk: Pick<DiskMonitor, 'full' | 'isFullInMinority'>;
  readonly memoryPressure: MemoryPressure;
  readonly retention: Pick<LogRetention, 'hasStandby' | 'isHeldFor'>;
  readonly restartGuard: Pick<RestartGuard, 'awaited' | 'noteNews' | 'noteReplayed' | 'tick'>;
  readonly clock: Clock;
  readonly servingGate?: Pick<ServingGate, 'refusal'>;
  readonly observe: Observer;
}

export class ReplicationService implements ReplicationApi {
  readonly #options: ReplicationServiceOptions;
  readonly #roster: RosterKeeper;
  readonly #gives: GiveAttempts;
  readonly #listeners: ((change: RoleChange) => void)[] = [];
  readonly #ownershipListeners: ((change: OwnershipChange) => void)[] = [];
  /** The steps that have been applied while their slot is not complete yet. */
  readonly #applied: { readonly refusal: string | null; readonly done: StepDone }[] = [];
  /** The state at the end of the last complete slot. */
  #settled: ReplicationState | undefined;
  #pendingBytes = 0;

  constructor(options: ReplicationServiceOptions) {
    this.#options = options;
    this.#settled = options.applier.replication;
    this.#roster = new RosterKeeper({
      ...options,
      // The keeper repeats a step until the state shows its effect.
      submit: (step) => this.submit(options.peerRegistry.cluster ?? '', step, () => undefined),
    });
    const { applier, clock } = options;
    this.#gives = new GiveAttempts({
      clock,
      awaited: () => (applier.replication ? awaitedDeliveries(applier.store, applier.replication) : []),
      log: (args, done) => this.#log(args, done),
      refuse: (refusal, done) => this.#answer(refusal, done),
    });
  }

  get isPrimary(): boolean {
    return this.#options.applier.isPrimary;
  }

  get ownership(): Ownership | null {
    return servedOwnership(this.#options.applier.replication);
  }

  get target(): SplitTarget | null {
    return this.#options.applier.replication?.target ?? null;
  }

  get isSplitPending(): boolean {
    return this.ownership !== null && this.#options.applier.replication?.handover?.phase === 'given';
  }

  status(): ReplicationStatus | undefined {
    const { core, applier, peerRegistry, timeKeeper } = this.#options;
    const { cluster } = peerRegistry;
    // A new member does not know the role of its cluster until it has received the state.
    if (cluster === undefined || applier.applied === 0) return undefined;
    // `isPrimary` and `ownership` change in the middle of a slot, and the status must agree with them.
    const isSettled =
      applier.replication?.role === this.#settled?.role && this.ownership === servedOwnership(this.#settled);
    const state = isSettled ? this.#settled : applier.replication;
    const { version } = core.configurations;
    const status = replicationStatus(state ?? initialState(cluster), {
      cluster,
      version,
      timeMs: timeKeeper.nowMs,
    });
    const { awaited } = this.#options.restartGuard;
    const hasTtls = applier.store.expiry.earliestExpiryMs() !== undefined;
    const suspension = this.#options.servingGate?.refusal && ({ isSuspended: true } as const);
    return { ...status, hasTtls, ...suspension, ...(awaited.length > 0 && { awaitedStandbys: awaited }) };
  }

  noteReader(standby: string, replayed: Slot): void {
    this.#options.restartGuard.noteReplayed(standby, replayed);
    this.#roster.noteReader(standby);
  }

  tick(): void {
    this.#options.restartGuard.tick();
    this.#roster.tick();
  }

  submit(cluster: string, step: SubmittedStep, done: StepDone): void {
    const { applier, retention } = this.#options;
    const obstacle = step.step === 'enable' ? enableObstacle(applier.store, retention.hasStandby) : undefined;
    const refusal = this.#refuseCluster(cluster) ?? obstacle;
    if (refusal !== undefined) return this.#answer(refusal, done);
    if (step.step === 'enlist') this.#options.restartGuard.noteNews(step.standby);
    const args = encodeStep(cluster, this.#withClock(step));
    if (step.step === 'give') this.#gives.begin(args, done);
    else this.#log(args, done);
  }

  follow(cluster: string, run: FollowedRun, done: StepDone): void {
    const { self, core, disk, memoryAgreement } = this.#options;
    if (this.#pendingBytes >= PENDING_BYTES_MAX) return done(BUSY);
    if (disk.isFullInMinority(self)) return done(OWN_DISK_FULL);
    const refusal = this.#refuseCluster(cluster) ?? runDamage(run, core.configurations.version);
    if (refusal !== undefined) return this.#answer(refusal, done);
    const problem = this.#settled?.role === 'standby' ? this.#lackOfRoom() : undefined;
    if (problem !== undefined) return this.#report(cluster, problem, done);
    const bytes = run.records.length;
    this.#pendingBytes += bytes;
    this.#log(encodeRun(cluster, run, memoryAgreement.capacity), (outcome) => {
      this.#pendingBytes -= bytes;
      done(outcome);
    });
  }

  onChange(listener: (change: RoleChange) => void): void {
    this.#listeners.push(listener);
  }

  onOwnershipChange(listener: (change: OwnershipChange) => void): void {
    this.#ownershipListeners.push(listener);
  }

  /** Must be called after each slot, and after a snapshot has been installed. */
  review(): void {
    const state = this.#options.applier.replication;
    if (state !== undefined && state !== this.#settled) this.#announce(state);
    if (this.#applied.length === 0) return;
    for (const { refusal, done } of this.#applied.splice(0)) this.#answer(refusal, done);
  }

  close(reason: string): void {
    for (const { done } of this.#applied.splice(0)) done(new Failure('unknown', reason));
  }

  #announce(after: ReplicationState): void {
    const before = this.#settled ?? initialState(after.lineage);
    this.#settled = after;
    for (const notice of replicationNotices(before, after)) this.#options.observe(notice);
    if (before.role !== after.role || !isSameTerm(before.term, after.term))
      for (const listener of this.#listeners) listener({ from: before.role, to: after.role });
    if (isSharded(before) || isSharded(after)) this.#announceOwnership(before, after);
  }

  #announceOwnership(before: ReplicationState, after: ReplicationState): void {
    const { ownership, handover, declined } = before;
    if (ownership === after.ownership && handover === after.handover && declined === after.declined) return;
    for (const notice of shardNotices(before, after)) this.#options.observe(notice);
    const change = { from: servedOwnership(before), to: servedOwnership(after) };
    for (const listener of this.#ownershipListeners) listener(change);
  }

  #refuseCluster(named: string): string | undefined {
    const { cluster } = this.#options.peerRegistry;
    return named === cluster ? undefined : `this is cluster ${cluster}, not ${named}`;
  }

  /** A primary that stops serving records up to which time, by a wall clock, it has every write. */
  #withClock(step: SubmittedStep): SubmittedStep {
    const { clock } = this.#options;
    if (this.ownership !== null) return step;
    if (step.step === 'fence') return { ...step, completeThroughMs: step.completeThroughMs ?? 0 };
    if (step.step !== 'open' && step.step !== 'give') return step;
    return { ...step, clockMs: Math.max(0, Math.floor(clock.clockMs())) };
  }

  #lackOfRoom(): ReplicationProblem | undefined {
    const { applier, disk, memoryAgreement, memoryPressure } = this.#options;
    if (disk.full) return DISK_FULL;
    return (
      memoryProblem(applier.store, memoryAgreement.capacity) ??
      (memoryPressure.isCritical ? LOW_ON_MEMORY : undefined)
    );
  }

  /** Refuses a run without logging it. The problem is logged once, so that every replica shows it. */
  #report(cluster: string, problem: ReplicationProblem, done: StepDone): void {
    const { term, problem: known } = this.#settled as ReplicationState;
    if (known !== null && (known.cause === problem.cause || isPermanent(known)))
      return this.#answer(known.detail, done);
    this.submit(cluster, { step: 'report', term, problem }, () => this.#answer(problem.detail, done));
  }

  #log(args: readonly string[], done: StepDone): void {
    const settle = (_token: number, outcome: Outcome): void => {
      if (outcome instanceof Failure) done(outcome);
      else this.#applied.push({ refusal: outcome instanceof ErrorReply ? outcome.message : null, done });
    };
    this.#options.admission.write(INTERNAL.replicate, args, { settle }, 0);
  }

  #answer(refusal: string | null, done: StepDone): void {
    const status = this.status();
    done(status === undefined ? UNJOINED : { refusal, status });
  }
}
