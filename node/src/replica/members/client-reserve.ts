/**
 * Connections and subscriptions are not part of the agreed state, but can take more memory than their share. A
 * replica reports that excess, and the leader deducts the largest one from the account (`MemoryAccount`).
 */
import type { MemoryBudget } from '../../../lib/memory/budget.ts';
import { LEFT_FREE } from '../../kv/state/memory-account.ts';
import { loggedSafeQuota } from '../../kv/state/safe-quota.ts';
import type { Applier } from '../apply/applier.ts';

/** The excess is rounded up to this unit, so that few changes need an entry of the log. */
const STEP_BYTES = 1024 * 1024;
/**
 * Up to this many memory budgets, the excess grows like other state, so that workers can connect to a full store.
 * Beyond that, it leaves more free than writes need, so that leaked connections cannot stop those.
 */
const ORDINARY_BUDGETS = 1 / 2;
const LEFT_FREE_BY_MANY = LEFT_FREE.writes + 1 / 8;

export class ClientReserve {
  /** Returns the memory of all connections. The servers set it when they start. */
  connectionsBytes: () => number = () => 0;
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
    const { budgetBytes, freeBytes, stateRoomBytes } = account;
    const loggedBytes = loggedSafeQuota(state)?.clientBytes ?? 0;
    const besideWritesBytes = loggedBytes + freeBytes - LEFT_FREE_BY_MANY * budgetBytes;
    const ordinaryBytes = Math.min(loggedBytes + stateRoomBytes, ORDINARY_BUDGETS * budgetBytes);
    return Math.max(besideWritesBytes, ordinaryBytes) - this.#excessBytes();
  }

  #excessBytes(): number {
    const bytes = this.connectionsBytes() + this.#subscriptions.bytes;
    return bytes - this.#memory.connectionsBytes;
  }
}
