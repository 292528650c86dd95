/**
 * Decides whether and when a write enters the queue for the log. A write passes these checks in order:
 *
 *     shutdown ──► version gate ──► pops and waits ──► restart ──► role and space ──► PendingWrites
 *
 * A large write goes to the `Uploader` instead, whose pieces take the last three steps.
 */
import { isInProgress } from '../../../lib/admin-api/replication.ts';
import type { Observer } from '../../events/replica-events.ts';
import { ArrivalClock } from '../../flow/arrival-clock.ts';
import type { FairQueue } from '../../flow/fair-queue.ts';
import { COST_BYTES } from '../../flow/limits.ts';
import { commandByCode } from '../../kv/execution/registry.ts';
import { WHOLE_REQUEST_BYTES_MAX } from '../../kv/limits.ts';
import { rulesOf } from '../../kv/rules/selection.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { encodedBytes } from '../../kv/wrappers/uploaded-request.ts';
import type { MemoryPressure } from '../../flow/guard/pressure.ts';
import { VERSION_SERVED_MIN } from '../../paxos/cluster-version.ts';
import type { ErrorReply } from '../../../lib/redis/reply.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { Applier } from '../apply/applier.ts';
import { runsInEveryRole } from '../apply/batch-executor.ts';
import type { Availability } from '../availability.ts';
import { isPlainPop } from '../blocking/pop-size.ts';
import { WaitingClients } from '../blocking/waiting-clients.ts';
import type { WaitingReads } from '../blocking/waiting-reads.ts';
import type { ReadonlyLifecycle } from '../health/lifecycle.ts';
import type { Readiness } from '../health/readiness.ts';
import { Failure, type ReplySink } from '../replica-api.ts';
import type { ServingGate } from '../sharding/serving-gate.ts';
import type { Clock } from '../clock.ts';
import type { Turn } from '../turn.ts';
import { HeldWrites, type HeldWritesOptions } from './held-writes.ts';
import { importRefusal } from './import-gate.ts';
import type { PendingWrites, WriteSink } from '../bundles/pending-writes.ts';
import { pressureRefusal } from './pressure-refusal.ts';
import { growthRefusal } from '../proposals/space-limit-proposer.ts';
import { Uploader } from './uploader.ts';
import { VersionGate } from './version-gate.ts';

export interface WriteAdmissionOptions {
  readonly self: ReplicaId;
  readonly incarnation: number;
  readonly clock: Clock;
  readonly observe: Observer;
  readonly core: Pick<Paxos, 'leadership' | 'configurations'>;
  readonly applier: Pick<Applier, 'store' | 'applied' | 'isPrimary' | 'notPrimary' | 'replication'>;
  readonly pendingWrites: PendingWrites;
  readonly waitingReads: WaitingReads;
  readonly readiness: Pick<Readiness, 'wasCaughtUp'>;
  readonly availability: Pick<Availability, 'isCutOff'>;
  readonly lifecycle: ReadonlyLifecycle;
  readonly memoryPressure: MemoryPressure;
  readonly restartGuard: HeldWritesOptions['restartGuard'] & { readonly refusal: Failure | undefined };
  readonly servingGate: ServingGate;
  readonly queue: FairQueue;
  readonly wake: Turn['wake'];
}

export class WriteAdmission {
  readonly versionGate: VersionGate;
  readonly waitingClients: WaitingClients;
  readonly uploader: Uploader;
  readonly heldWrites: HeldWrites;
  readonly arrivalClock: ArrivalClock;
  readonly #options: WriteAdmissionOptions;

  constructor(options: WriteAdmissionOptions) {
    const { self, incarnation, clock, applier, readiness, queue, availability } = options;
    this.#options = options;
    this.arrivalClock = new ArrivalClock(clock);
    const { servingGate, pendingWrites } = options;
    const restartGuard = {
      get holdsWrites(): boolean {
        return options.restartGuard.holdsWrites || servingGate.holdsRequests;
      },
    };
    this.heldWrites = new HeldWrites({ restartGuard, pendingWrites, write: this.#admit });
    this.versionGate = new VersionGate({
      version: () => this.#version(),
      isVersionKnown: () => readiness.wasCaughtUp,
      nowMs: () => clock.nowMs(),
      write: this.#route,
    });
    this.waitingClients = new WaitingClients({
      self,
      incarnation,
      applier,
      availability,
      clock,
      observe: options.observe,
      wake: options.wake,
      write: this.#logPop,
    });
    // All uploads together get the share of one client.
    const share = queue.open(() => this.uploader.work(clock.nowMs()));
    const admitsPiece = (bytes: number): boolean => {
      if (!queue.admits(share)) return false;
      queue.noteSubmitted(bytes / COST_BYTES);
      return true;
    };
    const lend = (id: string, args: readonly string[]): void => applier.store.state.uploads.lend(id, args);
    const hasAccount = (): boolean => applier.store.account.isKept;
    this.uploader = new Uploader({ self, incarnation, admitsPiece, lend, hasAccount, write: this.#enqueue });
  }

  /** See `ReplicaApi.write`. */
  write(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    const { lifecycle } = this.#options;
    if (lifecycle.isClosed) return sink.settle(token, new Failure('notDone', lifecycle.refusalReason));
    this.versionGate.write(code, args, sink, token);
  }

  /** A blocking command, such as `BLPOP`, and a large write become several internal commands. */
  readonly #route = (code: number, args: readonly string[], sink: WriteSink, token: number): void => {
    const { waitingReads, clock } = this.#options;
    const waiting = commandByCode(code)?.blockingWrite?.(args);
    if (waiting !== undefined) this.waitingClients.begin(code, args, waiting, sink, token, clock.nowMs());
    else if (isPlainPop(code, args) && rulesOf(this.#version()).protectsAllPops)
      this.waitingClients.pop(code, args, sink, token);
    else if (this.needsUpload(code, args)) this.#upload(code, args, sink, token);
    // A session serves its blocking reads outside of the log.
    else if (sink.sessionTag?.(token) !== undefined) this.#enqueue(code, args, sink, token);
    else this.#enqueue(code, args, waitingReads.wrapSink(code, args, sink), token);
  };

  /** The proposer holds all writes back until the cluster has a version that is served. */
  #version(): number {
    return Math.max(this.#options.core.configurations.version, VERSION_SERVED_MIN);
  }

  /** A command that may block is always logged whole. */
  readonly #logPop = (code: number, args: readonly string[], sink: WriteSink, token: number): void => {
    if (code !== INTERNAL.beginWait && this.needsUpload(code, args)) this.#upload(code, args, sink, token);
    else this.#enqueue(code, args, sink, token);
  };

  /** Servers keep large reads out of the log. */
  needsUpload(code: number, args: readonly string[]): boolean {
    return (
      encodedBytes(args) > WHOLE_REQUEST_BYTES_MAX &&
      // Uploads are part of the store, which a standby must not change.
      code !== INTERNAL.replicate &&
      commandByCode(code)?.access === 'write'
    );
  }

  #upload(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    const refusal = this.#refusalOf(code, args);
    if (refusal !== undefined) return sink.settle(token, refusal);
    this.uploader.add(code, args, sink, token);
    this.#options.wake();
  }

  readonly #enqueue = (code: number, args: readonly string[], sink: ReplySink, token: number): void => {
    if (this.#options.lifecycle.isClosed) this.#admit(code, args, sink, token);
    else this.heldWrites.write(code, args, sink, token);
  };

  readonly #admit = (code: number, args: readonly string[], sink: ReplySink, token: number): void => {
    const { pendingWrites, wake } = this.#options;
    const refusal = this.#refusalOf(code, args);
    if (refusal !== undefined) return sink.settle(token, refusal);
    pendingWrites.add(code, args, sink, token, this.arrivalClock.nowMs());
    wake();
  };

  #refusalOf(code: number, args: readonly string[]): ErrorReply | Failure | undefined {
    const { lifecycle, core, applier, pendingWrites, memoryPressure, servingGate, restartGuard } =
      this.#options;
    if (lifecycle.isClosed) return new Failure('notDone', lifecycle.refusalReason);
    if (!applier.isPrimary) return this.#refuseForRole(code);
    const doubt = servingGate.refusal ?? restartGuard.refusal;
    if (doubt !== undefined && !runsInEveryRole(code)) return doubt;
    const isCaughtUp = applier.applied === core.leadership?.readIndex;
    const isSizeCurrent = isCaughtUp && !pendingWrites.mayShrink;
    const refusal =
      importRefusal(applier.store, code, args) ?? growthRefusal(applier.store, isSizeCurrent, code, args);
    return refusal ?? (memoryPressure.isCritical ? pressureRefusal(applier.store, code, args) : undefined);
  }

  /**
   * During a switchover, a standby may already be the primary without this replica knowing, so the log
   * decides.
   */
  #refuseForRole(code: number): Failure | undefined {
    const { replication, notPrimary } = this.#options.applier;
    const mayHaveTaken = replication?.role === 'standby' && isInProgress(replication.handover);
    return mayHaveTaken || runsInEveryRole(code) ? undefined : notPrimary;
  }
}
