/**
 * Serves the clients of a replica. The servers call the methods of `ReplicaApi`, which queue a request and
 * wake the loop. The loop calls the other methods in each turn to run reads and to enforce deadlines.
 */
import type { Observer } from '../events/replica-events.ts';
import type { ReadonlyDefinitions } from '../kv/state/definitions.ts';
import type { Store } from '../kv/store.ts';
import type { ReadReady } from '../paxos/message.ts';
import type { Paxos } from '../paxos/paxos.ts';
import type { Broker } from '../pubsub/broker.ts';
import type { Applier } from './apply/applier.ts';
import type { Availability } from './availability.ts';
import type { WaitingReads } from './blocking/waiting-reads.ts';
import type { ReadonlyLifecycle } from './health/lifecycle.ts';
import type { Readiness } from './health/readiness.ts';
import type { StatusReporter } from './status/status.ts';
import { LEADERLESS_GRACE_MS, READ_WORK_MAX } from './limits.ts';
import type { FlowControl } from '../flow/flow-control.ts';
import { ClientPause } from './pause/client-pause.ts';
import { NO_LEADER } from './quorum-failures.ts';
import type { PendingReads } from './reads/pending-reads.ts';
import type { StaleReads } from './reads/stale-reads.ts';
import type {
  Outcome,
  LimitInputs,
  PeerQueryApi,
  ReplicaApi,
  ReplicaStatus,
  ReplySink,
  Staleness,
} from './replica-api.ts';
import { Failure, waitingSinceMs } from './replica-api.ts';
import { ResumableSessions } from './resumable/resumable-sessions.ts';
import type { ServingGate } from './sharding/serving-gate.ts';
import type { Clock } from './clock.ts';
import type { TimeKeeper } from './time/time-keeper.ts';
import type { Turn } from './turn.ts';
import type { PendingWrites } from './bundles/pending-writes.ts';
import type { WriteAdmission } from './writes/write-admission.ts';

export interface ClientServiceOptions {
  readonly clock: Clock;
  readonly random: () => number;
  readonly observe: Observer;
  readonly turn: Pick<Turn, 'step' | 'wake' | 'wakeForReads'>;
  readonly core: Pick<Paxos, 'role' | 'leader' | 'chosen' | 'pausableMs' | 'configurations'>;
  readonly applier: Pick<Applier, 'store' | 'applied' | 'isPrimary' | 'notPrimary'>;
  readonly timeKeeper: Pick<TimeKeeper, 'nowMs'>;
  readonly lifecycle: ReadonlyLifecycle;
  readonly readiness: Pick<Readiness, 'versionRefusal'>;
  readonly availability: Availability;
  readonly admission: WriteAdmission;
  readonly servingGate: ServingGate;
  readonly pendingWrites: PendingWrites;
  readonly pendingReads: PendingReads;
  readonly waitingReads: WaitingReads;
  readonly staleReads: StaleReads;
  readonly broker: Broker;
  readonly peerQueries: PeerQueryApi;
  readonly flow: FlowControl;
  readonly statusReporter: StatusReporter;
}

export class ClientService implements ReplicaApi {
  readonly broker: Broker;
  readonly pause: ClientPause;
  readonly availability: Availability;
  readonly pendingPops: ReplicaApi['pendingPops'];
  readonly admission: ReplicaApi['admission'];
  readonly sessions: ResumableSessions;
  readonly #options: ClientServiceOptions;
  #leaderlessSinceMs: number | undefined;

  constructor(options: ClientServiceOptions) {
    this.#options = options;
    this.broker = options.broker;
    this.availability = options.availability;
    this.admission = options.flow;
    this.pendingPops = options.admission.waitingClients.pendingPops;
    const { applier, admission, clock, turn } = options;
    options.pendingReads.clock = clock;
    this.sessions = new ResumableSessions(applier.store, {
      requests: this,
      bookkeeping: admission,
      nowMs: () => clock.nowMs(),
      wake: turn.wake,
    });
    this.pause = new ClientPause({
      definitions: () => this.definitions,
      isPrimary: () => applier.isPrimary,
      logTimeMs: () => options.timeKeeper.nowMs,
      write: (code, args, sink, token) => admission.write(code, args, sink, token),
      queries: options.peerQueries,
    });
  }

  // --- Called by the servers --------------------------------------------------------------------

  write(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    const { flow, admission } = this.#options;
    // An upload is charged piece by piece.
    flow.noteSubmitted(flow.writes, admission.needsUpload(code, args) ? [] : args);
    admission.write(code, args, sink, token);
  }

  read(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    if (this.#options.lifecycle.isClosed) return this.#refuse(sink, token);
    const { admission, flow, pendingReads, waitingReads, turn } = this.#options;
    flow.noteSubmitted(flow.reads, args);
    const sinceMs = waitingSinceMs(sink, token, admission.arrivalClock.nowMs());
    pendingReads.add(code, args, waitingReads.wrapSink(code, args, sink), token, sinceMs);
    turn.wakeForReads();
  }

  readStale(code: number, args: readonly string[], sink?: ReplySink, token?: number): Outcome {
    return this.#options.staleReads.read(code, args, sink, token);
  }

  get staleness(): Staleness {
    return this.#options.staleReads.staleness;
  }

  get definitions(): ReadonlyDefinitions {
    return this.#options.applier.store.state.definitions;
  }

  status(): ReplicaStatus {
    return this.#options.statusReporter.report();
  }

  takeScriptFinding(): ReturnType<ReplicaApi['takeScriptFinding']> {
    return this.#options.applier.store.rehearsal.takeFinding();
  }

  get appliedRules(): ReplicaApi['appliedRules'] {
    return this.#options.applier.store.rules;
  }

  get appliedRevision(): number {
    return this.#options.applier.store.state.revision;
  }

  limitInputs(): LimitInputs {
    const { core, applier } = this.#options;
    return {
      version: core.configurations.latest?.version,
      affordableBytes: applier.store.scripts.host.affordableBytes,
      requestBytes: applier.store.units.requestBytesMax,
    };
  }

  /** The number of writes and reads that await their reply. */
  get pending(): { readonly writes: number; readonly reads: number } {
    return { writes: this.#options.pendingWrites.count, reads: this.#options.pendingReads.count };
  }

  /** True while a client would notice a delay in applying the log. */
  get awaitsChanges(): boolean {
    const { pendingWrites, pendingReads, admission, waitingReads, staleReads } = this.#options;
    const requests =
      pendingWrites.count + pendingReads.count + admission.waitingClients.count + waitingReads.count;
    return requests > 0 || staleReads.isInUse || this.broker.hasListeners;
  }

  /**
   * True while the cancellation of a blocked client is on its way through the log. If the replica stopped
   * now, elements would be offered to that client, and other clients would get them only after
   * `OFFER_MS_MAX`.
   */
  get isCancellingWaits(): boolean {
    const { admission, core } = this.#options;
    return core.leader !== undefined && admission.waitingClients.isEndingWaits;
  }

  #refuse(sink: ReplySink, token: number): void {
    sink.settle(token, new Failure('notDone', this.#options.lifecycle.refusalReason));
  }

  // --- Called by the loop -----------------------------------------------------------------------

  /** Queues the reads whose round failed for another one. Called on every tick. */
  retryReads(): void {
    this.#options.pendingReads.retry();
  }

  /** Called when the leadership has changed, because the next leader may never fill the slots of the last. */
  retryUnchosenReads(): void {
    this.#options.pendingReads.retryBeyond(this.#options.core.chosen);
  }

  /** Measures how far this replica lags behind its leader. Called after a turn, at least once per tick. */
  updateStaleness(): void {
    this.#options.staleReads.updateStaleness();
    this.broker.tracking.noteStaleness(this.staleness.ageMs);
  }

  /** Wakes or times out the clients that are blocked in commands such as `BLPOP`, and continues uploads. */
  serveBlockedClients(): void {
    const { waitingReads, admission, timeKeeper, clock, core, turn } = this.#options;
    this.sessions.work();
    if (waitingReads.work({ nowMs: timeKeeper.nowMs, random: 0 })) turn.wake();
    const endsWaits = core.role === 'leader' && this.#options.applier.isPrimary;
    admission.waitingClients.work(clock.nowMs(), endsWaits, core.pausableMs);
    admission.uploader.work(clock.nowMs());
  }

  /** Admits or refuses the writes that wait for a higher cluster version, or for news of other clusters. */
  reviewHeldWrites(): void {
    this.#options.admission.versionGate.review();
    this.#options.admission.heldWrites.review();
  }

  /** Fails the requests that cannot proceed for lack of a leader, a quorum, progress or a served version. */
  expireRequests(nowMs: number): void {
    const { pendingWrites, pendingReads, core, flow } = this.#options;
    const { lateBeforeMs } = flow.stalls;
    pendingWrites.expire(lateBeforeMs);
    if (pendingReads.count > 0) pendingReads.expire(lateBeforeMs);
    const { versionRefusal } = this.#options.readiness;
    this.#leaderlessSinceMs = core.leader === undefined ? (this.#leaderlessSinceMs ?? nowMs) : undefined;
    const isLeaderless = nowMs - (this.#leaderlessSinceMs ?? nowMs) >= LEADERLESS_GRACE_MS;
    const reason = isLeaderless ? NO_LEADER : versionRefusal;
    if (reason === undefined) return;
    pendingWrites.refuseUnsubmitted(reason);
    this.#options.admission.heldWrites.refuseAll(reason);
    pendingReads.refuseQueued(nowMs, reason);
  }

  /** Asks the core for one read index that covers all queued reads. Called in every turn. */
  startReadRound(): void {
    const { pendingReads, admission, core, clock, turn } = this.#options;
    admission.arrivalClock.advance();
    if (!pendingReads.hasQueued || core.leader === undefined || !core.configurations.isServed) return;
    const nowMs = clock.nowMs();
    turn.step({ kind: 'read', id: pendingReads.startRound(nowMs), nowMs });
  }

  /** Takes the core's answer to `startReadRound`. */
  finishReadRound(ready: ReadReady): void {
    const { pendingReads, clock, observe } = this.#options;
    const round = pendingReads.finishRound(ready, clock.nowMs());
    if (round !== undefined) observe({ kind: 'readRoundDone', ...round });
  }

  /** Executes the reads whose read index has been applied, up to the work limit of one turn. */
  runReads(): void {
    const { pendingReads, applier, timeKeeper, random, turn, servingGate } = this.#options;
    if (pendingReads.count === 0 || applier.store.isReleased || servingGate.holdsRequests) return;
    const { store, applied } = applier;
    pendingReads.refusal = applier.notPrimary ?? servingGate.refusal;
    const context = { nowMs: timeKeeper.nowMs, random: random() };
    if (pendingReads.run(applied, store, context, store.work.total + READ_WORK_MAX)) turn.wake();
  }

  /** Moves blocked clients and subscribers to the store of a snapshot that has just been installed. */
  attach(store: Store): void {
    this.sessions.useStore(store);
    this.#options.admission.waitingClients.attach(store);
    this.#options.waitingReads.attach();
    this.broker.attach(store);
    this.pause.review();
  }

  /** Informs the gateways, and ends the blocking commands if the cluster is no longer a primary. */
  noteRoleChange(): void {
    const { applier, admission, waitingReads } = this.#options;
    this.availability.noteRoleChange();
    this.pause.review();
    if (applier.notPrimary === undefined) return;
    admission.waitingClients.refuseForRole(applier.notPrimary);
    waitingReads.refuseAll(applier.notPrimary);
  }

  /** Fails the writes that are blocked or held, because the replica is stopping. */
  refuseBlockedClients(): void {
    const { admission, lifecycle } = this.#options;
    admission.heldWrites.refuseAll(lifecycle.refusalReason);
    admission.versionGate.refuseAll(lifecycle.refusalReason);
    admission.waitingClients.refuseAll(lifecycle.refusalReason);
    admission.uploader.refuseAll(lifecycle.refusalReason);
  }

  /** Fails all pending reads. Waiting clients resume, so that their requests are refused too. */
  close(): void {
    this.#options.pendingReads.close(this.#options.lifecycle.refusalReason);
    this.#options.waitingReads.refuseAll(new Failure('notDone', this.#options.lifecycle.refusalReason));
    this.sessions.close(this.#options.lifecycle.refusalReason);
    this.#options.flow.review();
  }
}
