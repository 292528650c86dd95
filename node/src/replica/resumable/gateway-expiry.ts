/**
 * Ends the sessions that must not be resumed: those of dead gateways, and all of them after a restore of data
 * directories. It also expires the other holders of deliveries, which are the processes of replicas.
 *
 * The leader counts a gateway's silence only during its own leadership, and while a renewal could be logged.
 * Its command names the last renewal, so that it has no effect if another one gets ahead of it.
 */
import type { Observer } from '../../events/replica-events.ts';
import { connectionOf } from '../../kv/state/deliveries.ts';
import type { Gateway } from '../../kv/state/gateways.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { sameBallot, type Slot } from '../../paxos/ballot.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { Applier } from '../apply/applier.ts';
import { Failure } from '../replica-api.ts';
import type { SessionHost } from './local-session.ts';

/** A gateway expires this long after its own timeout, when it has given up its unanswered requests. */
const GATEWAY_GRACE_MS = 30_000;
/** A process that is alive gives its verdicts at once, or renews its deliveries every few seconds. */
const PROCESS_SILENCE_MS_MAX = 30_000;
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
  /** The same for the other holders of deliveries. */
  #holdersSilentMs: ReadonlyMap<number, number> | undefined;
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
      this.#silentMs = this.#holdersSilentMs = undefined;
      return;
    }
    if (nowMs < this.#nextStepMs) return;
    this.#nextStepMs = nowMs + STEP_MS;
    // A leader stays in office although the disks of most followers hang.
    if (applier.applied >= this.#awaitedSlot && !log.exhausted) this.#countStep();
    this.#awaitedSlot = core.window.last > applier.applied ? applier.applied + 1 : 0;
  }

  #countStep(): void {
    const { applier, sessions } = this.#options;
    const { gateways, deliveries } = applier.store.state;
    this.#silentMs = countSilence(gateways.all(), this.#silentMs, (gateway, silentMs) => {
      const isDead = silentMs >= gateway.timeoutMs + GATEWAY_GRACE_MS;
      if (isDead) this.#expire(gateway, silentMs);
      return isDead;
    });
    // A restore keeps the deliveries of connections, but not their sessions.
    const unattended = [...deliveries.holders()].filter(({ name }) => {
      const connection = connectionOf(name);
      return connection === undefined || gateways.sessionOf(...connection) === undefined;
    });
    this.#holdersSilentMs = countSilence(unattended, this.#holdersSilentMs, ({ name, renewal }, silentMs) => {
      const isDead = silentMs >= PROCESS_SILENCE_MS_MAX;
      if (isDead) sessions.log(INTERNAL.expireDeliveries, [name, renewal]);
      return isDead;
    });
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

/** Adds one step to the silence of each holder. The count starts again for those that `expires`. */
function countSilence<Holder extends { readonly renewal: number }>(
  holders: Iterable<Holder>,
  before: ReadonlyMap<number, number> | undefined,
  expires: (holder: Holder, silentMs: number) => boolean,
): Map<number, number> {
  const counted = new Map<number, number>();
  for (const holder of holders) {
    const silentMs = (before?.get(holder.renewal) ?? -STEP_MS) + STEP_MS;
    if (!expires(holder, silentMs)) counted.set(holder.renewal, silentMs);
  }
  return counted;
}
