/**
 * Shuts a replica down without errors for clients. It reports that it is not ready, so that clients go
 * elsewhere. It transfers leadership, so that the cluster needs no election. It serves requests until
 * the servers have closed their connections.
 */
import type { Observer } from '../../events/replica-events.ts';
import { replicaText } from '../../paxos/ballot.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { AdminAnswer, ReplicaAdmin } from '../admin-api.ts';
import { DRAIN_TRANSFER_MS_MAX, DRAIN_TRANSFERS_MAX } from '../limits.ts';

/** The reason reported to clients, probes and operators. */
export const SHUTTING_DOWN = 'this replica is shutting down';

type Core = Pick<Paxos, 'role' | 'leader' | 'pausableMs'>;
type Admin = Pick<ReplicaAdmin, 'transfer'>;

export interface DrainOptions {
  /** Whether any other voter has a link to this replica. */
  readonly hasTransferTarget: () => boolean;
  readonly observe: Observer;
}

export class Drain {
  readonly #core: Core;
  readonly #admin: Admin;
  readonly #options: DrainOptions;
  /** Called once, when another replica leads or no transfer is possible; undefined before `begin`. */
  #done: (() => void) | undefined;
  #isFinished = false;
  #deadlineMs = 0;
  #wasLeader = false;
  #isTransferInFlight = false;
  #transfers = 0;
  #lastRefusal = 'no voter was asked';

  constructor(core: Core, admin: Admin, options: DrainOptions) {
    this.#core = core;
    this.#admin = admin;
    this.#options = options;
  }

  /** The reasons why this replica should get no clients. Empty before `begin`. */
  get reasons(): readonly string[] {
    return this.#done === undefined ? [] : [SHUTTING_DOWN];
  }

  /**
   * Starts the drain, and must be called only once. It calls `done` within about `DRAIN_TRANSFER_MS_MAX`, or
   * immediately if another replica is already the leader. Time in which a replica is busy does not count.
   */
  begin(done: () => void): void {
    this.#done = done;
    this.#deadlineMs = this.#core.pausableMs + DRAIN_TRANSFER_MS_MAX;
    this.review();
  }

  /**
   * Called on every tick, because a replica that is shutting down may still be elected, or receive leadership
   * from another one that is shutting down.
   */
  review(): void {
    if (this.#done === undefined) return;
    const { role, leader } = this.#core;
    if (role === 'leader') {
      this.#wasLeader = true;
      if (!this.#options.hasTransferTarget())
        return this.#finish('leadership was not transferred: no other voter is connected');
      if (!this.#isTransferInFlight && this.#transfers < DRAIN_TRANSFERS_MAX) this.#transferLeadership();
      if (this.#core.pausableMs >= this.#deadlineMs)
        this.#finish(`leadership was not transferred: ${this.#lastRefusal}`);
    } else if (leader !== undefined) this.#finish(`${replicaText(leader)} leads`);
    else if (!this.#wasLeader) this.#finish('no leader is known');
    else if (this.#core.pausableMs >= this.#deadlineMs) this.#finish('no new leader yet');
  }

  #transferLeadership(): void {
    this.#isTransferInFlight = true;
    this.#admin.transfer(undefined, (answer) => {
      this.#isTransferInFlight = false;
      this.#onTransferAnswer(answer);
    });
  }

  #onTransferAnswer(answer: AdminAnswer): void {
    if (answer.kind === 'done') {
      this.#transfers += 1;
      return;
    }
    this.#lastRefusal = answer.reason;
    if (answer.code === 'not-done') this.#transfers += 1;
  }

  #finish(text: string): void {
    if (this.#isFinished) return;
    this.#isFinished = true;
    this.#options.observe({ kind: 'notice', name: 'shutting-down', text: `shutting down: ${text}` });
    this.#done?.();
  }
}
