/**
 * Decides whether and when a write enters the queue for the log. A write passes these checks in order:
 *
 *     shutdown ──► version gate ──► blocking commands ──► quota and disk space ──► PendingWrites
 */
import { commandByCode } from '../../kv/execution/registry.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { Applier } from '../apply/applier.ts';
import { WaitingClients } from '../blocking/waiting-clients.ts';
import type { WaitingReads } from '../blocking/waiting-reads.ts';
import type { Drain } from '../health/drain.ts';
import type { ReadonlyLifecycle } from '../health/lifecycle.ts';
import type { ClusterVersionUpgrade } from '../members/cluster-version-upgrade.ts';
import { Failure, type ReplySink } from '../replica-api.ts';
import type { Clock } from '../time/clock.ts';
import type { Turn } from '../turn.ts';
import type { PendingWrites } from './pending-writes.ts';
import { growthRefusal } from './space-limit-proposer.ts';
import { VersionGate } from './version-gate.ts';

export interface WriteAdmissionOptions {
  readonly self: ReplicaId;
  readonly incarnation: number;
  readonly clock: Clock;
  readonly core: Pick<Paxos, 'role' | 'chosen' | 'configurations'>;
  readonly applier: Pick<Applier, 'store' | 'applied'>;
  readonly pendingWrites: PendingWrites;
  readonly waitingReads: WaitingReads;
  readonly versionUpgrade: Pick<ClusterVersionUpgrade, 'hasMemberBelow'>;
  readonly drain: Pick<Drain, 'refusesRequests'>;
  readonly lifecycle: ReadonlyLifecycle;
  readonly wake: Turn['wake'];
}

export class WriteAdmission {
  readonly versionGate: VersionGate;
  readonly waitingClients: WaitingClients;
  readonly #options: WriteAdmissionOptions;

  constructor(options: WriteAdmissionOptions) {
    const { self, incarnation, clock, core, applier, versionUpgrade } = options;
    this.#options = options;
    this.versionGate = new VersionGate({
      version: () => core.configurations.version,
      hasMemberBelow: (version) => versionUpgrade.hasMemberBelow(version),
      nowMs: () => clock.nowMs(),
      write: this.#route,
    });
    this.waitingClients = new WaitingClients({ self, incarnation, applier, write: this.#enqueue });
  }

  /** See `ReplicaApi.write`. */
  write(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    const { lifecycle, drain } = this.#options;
    if (lifecycle.isClosed || drain.refusesRequests)
      return sink.settle(token, new Failure('notDone', lifecycle.refusalReason));
    this.versionGate.write(code, args, sink, token);
  }

  /** A blocking command, such as `BLPOP`, becomes several internal commands. Any other is queued as it is. */
  readonly #route = (code: number, args: readonly string[], sink: ReplySink, token: number): void => {
    const { waitingReads, clock } = this.#options;
    const waiting = commandByCode(code)?.waiting?.(args);
    if (waiting === undefined)
      return this.#enqueue(code, args, waitingReads.wrapSink(code, args, sink), token);
    this.waitingClients.begin(code, args, waiting, sink, token, clock.nowMs());
  };

  readonly #enqueue = (code: number, args: readonly string[], sink: ReplySink, token: number): void => {
    const { lifecycle, core, applier, pendingWrites, clock, wake } = this.#options;
    if (lifecycle.isClosed) return sink.settle(token, new Failure('notDone', lifecycle.refusalReason));
    const isCaughtUp = core.role === 'leader' && applier.applied === core.chosen;
    const isSizeCurrent = isCaughtUp && !pendingWrites.mayShrink;
    const refusal = growthRefusal(applier.store, isSizeCurrent, code, args);
    if (refusal !== undefined) return sink.settle(token, refusal);
    pendingWrites.add(code, args, sink, token, clock.nowMs());
    wake();
  };
}
