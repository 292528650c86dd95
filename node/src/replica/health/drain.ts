/**
 * Shuts a replica down without errors for clients. It reports that it is not ready, so that clients go
 * elsewhere. It transfers leadership, so that the cluster needs no election. It still serves requests for a
 * while, then refuses new ones and finishes the rest. The caller decides when each step begins.
 */
import type { Observer } from '../../events/replica-events.ts';
import { replicaText } from '../../paxos/ballot.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { AdminAnswer, ReplicaAdmin } from '../admin-api.ts';
import { DRAIN_TRANSFER_MS_MAX, DRAIN_TRANSFERS_MAX } from '../limits.ts';

/** What clients, probes and operators are told. */
export const SHUTTING_DOWN = 'this replica is shutting down';

type Core = Pick<Paxos, 'role' | 'leader'>;
type Admin = Pick<ReplicaAdmin, 'transfer'>;

export interface DrainOptions {
  /** Whether any other voter has a link to this replica. */
  readonly hasTransferTarget: () => boolean;
  readonly clock: { nowMs(): number };
  readonly observe: Observer;
}

export class Drain {
  readonly #core: Core;
  readonly #admin: Admin;
  readonly #options: DrainOptions;
  /** Called once, when another replica leads or no transfer is possible; undefined before `begin`. */
  #done: (() => void) | undefined;
  #isDecided = false;
  #untilMs = 0;
  #hasLed = false;
  #isAsking = false;
  #transfers = 0;
  #refusal = 'no voter was asked';
  #refuses = false;

  constructor(core: Core, admin: Admin, options: DrainOptions) {
    this.#core = core;
    this.#admin = admin;
    this.#options = options;
  }

  /** Why this replica should get no clients: nothing before `begin`. */
  get reasons(): readonly string[] {
    return this.#done === undefined ? [] : [SHUTTING_DOWN];
  }

  /** True when new requests are refused; earlier ones are finished. */
  get refusesRequests(): boolean {
    return this.#refuses;
  }

  /** `done` comes within about `DRAIN_TRANSFER_MS_MAX`: at once if another replica is already the leader. To be called once. */
  begin(done: () => void): void {
    this.#done = done;
    this.#untilMs = this.#options.clock.nowMs() + DRAIN_TRANSFER_MS_MAX;
    this.review();
  }

  refuseRequests(): void {
    this.#refuses = true;
  }

  /**
   * To be called with every tick. A replica that shuts down may still be elected, or be the target of another
   * one that shuts down.
   */
  review(): void {
    if (this.#done === undefined) return;
    const { role, leader } = this.#core;
    if (role === 'leader') {
      this.#hasLed = true;
      if (!this.#options.hasTransferTarget())
        return this.#decide('keeps leadership: no other voter is connected');
      if (!this.#isAsking && this.#transfers < DRAIN_TRANSFERS_MAX) this.#transferLeadership();
      if (this.#options.clock.nowMs() >= this.#untilMs) this.#decide(`keeps leadership: ${this.#refusal}`);
    } else if (leader !== undefined) this.#decide(`${replicaText(leader)} leads`);
    else if (!this.#hasLed) this.#decide('no leader is known');
    else if (this.#options.clock.nowMs() >= this.#untilMs) this.#decide('no new leader yet');
  }

  #transferLeadership(): void {
    this.#isAsking = true;
    this.#admin.transfer(undefined, (answer) => {
      this.#isAsking = false;
      this.#note(answer);
    });
  }

  #note(answer: AdminAnswer): void {
    if (answer.kind === 'done') {
      this.#transfers += 1;
      return;
    }
    this.#refusal = answer.reason;
    if (answer.code === 'not-done') this.#transfers += 1;
    // Other voters may catch up in a moment, and a change of members may end. An older release stays as it is.
    else if (answer.code === 'older-release') {
      this.#transfers = DRAIN_TRANSFERS_MAX;
      this.#decide(`keeps leadership: ${answer.reason}`);
    }
  }

  #decide(text: string): void {
    if (this.#isDecided) return;
    this.#isDecided = true;
    this.#options.observe({ kind: 'notice', name: 'shutting-down', text: `shutting down: ${text}` });
    this.#done?.();
  }
}
