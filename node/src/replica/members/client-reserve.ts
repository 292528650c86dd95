/**
 * Connections and subscriptions are not part of the agreed state, but can take more memory than their share. A
 * replica reports that excess, and the leader deducts the largest one from the account (`MemoryAccount`).
 */
import { CONNECTION_BYTES, type MemoryBudget } from '../../../lib/memory/budget.ts';
import { loggedSafeQuota } from '../../kv/state/safe-quota.ts';
import type { Applier } from '../apply/applier.ts';

/** The excess is rounded up to this unit, so that few changes need an entry of the log. */
const STEP_BYTES = 1024 * 1024;

export class ClientReserve {
  /** The servers set it when they start. */
  countConnections: () => number = () => 0;
  readonly #memory: Pick<MemoryBudget, 'connectionsBytes'>;
  readonly #applier: Pick<Applier, 'store'>;
  readonly #subscriptions: { readonly bytes: number };

  constructor(
    memory: Pick<MemoryBudget, 'connectionsBytes'>,
    applier: Pick<Applier, 'store'>,
    subscriptions: { readonly bytes: number },
  ) {
    this.#memory = memory;
    this.#applier = applier;
    this.#subscriptions = subscriptions;
  }

  get wantedBytes(): number {
    return Math.ceil(Math.max(0, this.#excessBytes()) / STEP_BYTES) * STEP_BYTES;
  }

  /** The memory that further connections and subscriptions may take. */
  get roomBytes(): number {
    const { state, account } = this.#applier.store;
    return (loggedSafeQuota(state)?.clientBytes ?? 0) + account.stateRoomBytes - this.#excessBytes();
  }

  readonly admitsConnection = (): boolean => this.roomBytes >= CONNECTION_BYTES;

  #excessBytes(): number {
    const bytes = CONNECTION_BYTES * this.countConnections() + this.#subscriptions.bytes;
    return bytes - this.#memory.connectionsBytes;
  }
}
