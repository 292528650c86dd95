/**
 * Ends the sessions that must not be resumed: those of dead gateways, and all of them after a restore of data
 * directories.
 *
 * The leader counts a gateway's silence only during its own leadership, and while a renewal could be logged.
 * Its command names the last renewal, so that it has no effect if another one gets ahead of it.
 */
import type { Observer } from '../../events/replica-events.ts';
import type { Gateway } from '../../kv/state/gateways.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { sameBallot, type Slot } from '../../paxos/ballot.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { Applier } from '../apply/applier.ts';
import { Failure } from '../replica-api.ts';
import type { SessionHost } from './local-session.ts';

/** A gateway expires this long after its own timeout, when it has given up its unanswered requests. */
const GATEWAY_GRACE_MS = 30_000;
/** Time is counted in steps of this length. A pause of the leader counts as one step. */
const STEP_MS = 1_000;

export interface GatewayExpiryOptions {
  readonly sessions: Pick<SessionHost, 'log'>;
  readonly core: Pick<Paxos, 'role' | 'leader' | 'promised' | 'window' | 'mayHaveLostWrites'>;
  readonly applier: Pick<Applier, 'store' | 'applied' | 'epoch' | 'isPrimary' | 'replication'>;
  readonly log: { readonly exhausted: boolean };
  readonly observe: Observer;
}

export class GatewayExpiry {
  readonly #options: GatewayExpiryOptions;
  /** How long each gateway has been silent, by its last renewal, which no other gateway has. */
  #silentMs: ReadonlyMap<number, number> | undefined;
  #nextStepMs = 0;
  /** The first slot that was proposed but not applied at the last step, or 0. */
  #awaitedSlot: Slot = 0;
  #hasEndedAll = false;

  constructor(options: GatewayExpiryOptions) {
    this.#options = options;
  }

  /** Called in every turn between applying and proposing, so that no resumed request gets ahead of it. */
  review(nowMs: number): void {
    const { core, applier, log } = this.#options;
    if (core.mayHaveLostWrites && !this.#hasEndedAll) this.#endAll();
    if (core.role !== 'leader' || !applier.isPrimary) {
      this.#silentMs = undefined;
      return;
    }
    if (nowMs < this.#nextStepMs) return;
    this.#nextStepMs = nowMs + STEP_MS;
    // A leader stays in office although the disks of most followers hang.
    if (applier.applied >= this.#awaitedSlot && !log.exhausted) this.#countStep();
    this.#awaitedSlot = core.window.last > applier.applied ? applier.applied + 1 : 0;
  }

  #countStep(): void {
    const counted = new Map<number, number>();
    for (const gateway of this.#options.applier.store.state.gateways.all()) {
      const silentMs = (this.#silentMs?.get(gateway.renewal) ?? -STEP_MS) + STEP_MS;
      if (silentMs < gateway.timeoutMs + GATEWAY_GRACE_MS) counted.set(gateway.renewal, silentMs);
      else this.#expire(gateway, silentMs);
    }
    this.#silentMs = counted;
  }

  #expire({ id, renewal }: Gateway, silentMs: number): void {
    const { sessions, observe } = this.#options;
    sessions.log(INTERNAL.dropGateway, [id, renewal], (ended) => {
      if (typeof ended !== 'number' || ended === 0) return;
      const text = `gateway ${id} was silent for ${silentMs / 1000} s, so its sessions have ended (${ended} in all)`;
      observe({ kind: 'notice', name: 'gateway-expired', text });
    });
  }

  /** The table is complete once the first batch of the current leader has been applied. */
  #endAll(): void {
    const { core, applier, sessions } = this.#options;
    if (core.leader === undefined || !sameBallot(applier.epoch, core.promised)) return;
    // A standby replays what it has lost. A frozen cluster waits until it knows whether it serves again.
    this.#hasEndedAll = applier.replication?.role !== 'giving';
    if (!applier.isPrimary) return;
    for (const { id } of applier.store.state.gateways.all())
      sessions.log(INTERNAL.dropGateway, [id, 0], (outcome) => {
        if (outcome instanceof Failure) this.#hasEndedAll = false;
      });
  }
}
