/**
 * Lets the leader end the sessions of dead gateways. It counts only the time of its own leadership during
 * which a renewal could have been logged. The command names the last renewal, so that it has no effect if
 * another one gets ahead of it.
 */
import type { Observer } from '../../events/replica-events.ts';
import type { StallDetector } from '../../flow/stall-detector.ts';
import type { Gateway } from '../../kv/state/gateways.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { SessionHost } from './local-session.ts';

/** A gateway expires this long after its own timeout, when it has given up its unanswered requests. */
const GRACE_MS = 30_000;
/** Time is counted in steps of this length. A pause of the leader counts as one step. */
const STEP_MS = 1_000;

export interface GatewayExpiryOptions {
  readonly host: Pick<SessionHost, 'store' | 'log'>;
  readonly core: Pick<Paxos, 'role'>;
  readonly stalls: Pick<StallDetector, 'lateBeforeMs'>;
  readonly observe: Observer;
}

export class GatewayExpiry {
  readonly #options: GatewayExpiryOptions;
  /** How long each gateway has been silent, by its last renewal, which no other gateway has. */
  #silentMs: ReadonlyMap<number, number> | undefined;
  #nextStepMs = 0;

  constructor(options: GatewayExpiryOptions) {
    this.#options = options;
  }

  tick(nowMs: number): void {
    const { host, core, stalls } = this.#options;
    if (core.role !== 'leader' || Number.isFinite(stalls.lateBeforeMs)) {
      this.#silentMs = undefined;
      return;
    }
    if (nowMs < this.#nextStepMs) return;
    this.#nextStepMs = nowMs + STEP_MS;
    const counted = new Map<number, number>();
    for (const gateway of host.store.state.gateways.all()) {
      const silentMs = (this.#silentMs?.get(gateway.renewal) ?? -STEP_MS) + STEP_MS;
      if (silentMs < gateway.timeoutMs + GRACE_MS) counted.set(gateway.renewal, silentMs);
      else this.#expire(gateway, silentMs);
    }
    this.#silentMs = counted;
  }

  #expire({ id, renewal }: Gateway, silentMs: number): void {
    const { host, observe } = this.#options;
    host.log(INTERNAL.dropGateway, [id, renewal], (ended) => {
      if (typeof ended !== 'number' || ended === 0) return;
      const text = `gateway ${id} was silent for ${silentMs / 1000} s, so its sessions have ended (${ended} in all)`;
      observe({ kind: 'notice', name: 'gateway-expired', text });
    });
  }
}
