/**
 * The one account of the memory on which the members agree (invariant MemoryHasOneAccount). It consists of the
 * safe quota and the memory budget. The data takes what cannot move to disk, the other state takes its size, and
 * a request may use the rest. Everything here follows from the state, and belongs to the cluster version.
 *
 *     data that must stay in memory │ other state │ free: one request, and until then values and caches
 */
import type { Ceiling } from '../keyspace/data-rules.ts';
import type { ClusterState } from './cluster-state.ts';
import { QUOTA_OVERSHOOT } from './data-ceilings.ts';
import { loggedSafeQuota, type SafeQuota } from './safe-quota.ts';
import { agreedScriptMemory, SCRIPT_BUDGET_BYTES_MAX } from './script-memory.ts';

/**
 * What each kind of growth must leave free, in memory budgets. Workers come after other writers, because they
 * make room. They need state, such as their waits, so that comes last.
 */
export const LEFT_FREE = {
  writes: 3 / 4,
  general: 5 / 8,
  pendingEntries: 9 / 16,
  workers: 1 / 2,
  state: 3 / 8,
} as const satisfies Record<Ceiling | 'writes' | 'state', number>;

/** Each kind of state may take this share of a budget in any case, so that one kind cannot lock out another. */
const ASSURED_STATE = 1 / 64;

/**
 * The bounds of a request, in memory budgets. The upper one includes the other state, and keeps both within
 * about half of the JavaScript heap that the launchers provide.
 */
const REQUEST_BUDGETS_MIN = 1 / 4;
export const REQUEST_BUDGETS_MAX = 4;

/** The share of the safe quota that cold values need: the cache of blocks, and the run that is being written. */
const COLD_BUFFERS_SHARE = 3 / 20;

/** What stays in memory of the copy of a page: its address, and its entry in the journal. */
const MOVABLE_COPY_SHARE = 1 / 16;

/** The real peak is about 0.6 of the estimate for compiling, so this takes what a full store leaves. */
const COMPILING_BUDGETS = 3 / 2;
/** A compiled library takes this many times its text. The cache of all libraries takes at most half a budget. */
const COMPILED_LIBRARY_FACTOR = 32;

interface AccountOwner {
  readonly state: ClusterState;
  readonly databases: {
    readonly usedBytes: number;
    readonly residentBytes: number;
    readonly cursorBytes: number;
  };
}

export class MemoryAccount {
  readonly #state: ClusterState;
  readonly #owner: AccountOwner;

  constructor(owner: AccountOwner) {
    this.#state = owner.state;
    this.#owner = owner;
  }

  /** The memory budget, which is the unit of all limits here. */
  get budgetBytes(): number {
    return agreedScriptMemory(this.#state);
  }

  /** If not, each part has only a fixed limit. That is so in old cluster versions, and in an exempt cluster. */
  get isKept(): boolean {
    return this.#quota() !== undefined;
  }

  /** It is infinite unless the account is kept. */
  get freeBytes(): number {
    const quota = this.#quota();
    return quota === undefined ? Infinity : this.#bytesBesideState(quota) - this.#dataBytes(quota);
  }

  /** The memory that a request may use if it begins while `freeBytes` are free. */
  requestBytesMax(freeBytes: number): number {
    const { budgetBytes } = this;
    if (freeBytes === Infinity) return budgetBytes;
    const heapBytes = Math.max(budgetBytes, REQUEST_BUDGETS_MAX * budgetBytes - this.#stateBytes());
    const bytesMax = Math.min(heapBytes, SCRIPT_BUDGET_BYTES_MAX);
    return Math.floor(Math.min(Math.max(freeBytes, REQUEST_BUDGETS_MIN * budgetBytes), bytesMax));
  }

  /** The share at which the copies for a rollback count, most of which can move to disk. 0 without an account. */
  get copyShare(): number {
    const quota = this.#quota();
    if (quota === undefined) return 0;
    return this.#canMoveValues(quota) ? MOVABLE_COPY_SHARE : 1;
  }

  /** The memory that compiling may take. It is fixed, so that code that has been loaded can always be called. */
  get compilingBytesMax(): number {
    return COMPILING_BUDGETS * this.budgetBytes;
  }

  /** How much the state other than data may grow. */
  get stateRoomBytes(): number {
    return Math.max(0, Math.floor(this.freeBytes - LEFT_FREE.state * this.budgetBytes));
  }

  /** The limit of a kind of state that now takes `ownBytes`, and may never take more than `bytesMax`. */
  stateBytesMax(ownBytes: number, bytesMax: number): number {
    const assuredBytes = ASSURED_STATE * this.budgetBytes;
    return Math.min(bytesMax, Math.max(assuredBytes, ownBytes + this.stateRoomBytes));
  }

  /** The size to which data like the present may grow before only `budgets` memory budgets are free. */
  dataSizeLeaving(budgets: number): number {
    const quota = this.#quota();
    if (quota === undefined) return Infinity;
    const bytes = Math.max(1, Math.floor(this.#bytesBesideState(quota) - budgets * this.budgetBytes));
    if (!this.#canMoveValues(quota)) return bytes >= quota.bytes ? Infinity : bytes;
    const { databases } = this.#owner;
    const { definitions } = this.#state;
    const keysBytes = bytes - COLD_BUFFERS_SHARE * quota.bytes - definitions.bytes;
    const sizePerByte = databases.usedBytes === 0 ? Infinity : databases.usedBytes / databases.residentBytes;
    return keysBytes <= 0 ? bytes : Math.max(bytes, definitions.bytes + Math.floor(keysBytes * sizePerByte));
  }

  #quota(): SafeQuota | undefined {
    if (!this.#state.rules.hasMemoryAccount) return undefined;
    const quota = loggedSafeQuota(this.#state);
    return quota?.isEnforced === true ? quota : undefined;
  }

  #bytesBesideState({ bytes }: SafeQuota): number {
    return bytes + this.budgetBytes - this.#stateBytes();
  }

  #stateBytes(): number {
    const { waits, deliveries, sessions, gateways, uploads, definitions } = this.#state;
    return (
      (loggedSafeQuota(this.#state)?.clientBytes ?? 0) +
      Math.min(COMPILED_LIBRARY_FACTOR * definitions.bytesOf('library'), this.budgetBytes / 2) +
      waits.bytes +
      deliveries.bytes +
      sessions.bytes +
      gateways.bytes +
      (uploads.size === 0 ? 0 : uploads.receivedBytes()) +
      this.#owner.databases.cursorBytes
    );
  }

  /** The memory that the data needs once its values have made way. */
  #dataBytes(quota: SafeQuota): number {
    const { databases } = this.#owner;
    const definitionsBytes = this.#state.definitions.bytes;
    const coldBytes = this.#canMoveValues(quota)
      ? definitionsBytes + databases.residentBytes + COLD_BUFFERS_SHARE * quota.bytes
      : quota.bytes;
    return Math.min(definitionsBytes + databases.usedBytes, coldBytes);
  }

  #canMoveValues({ volumeBytes }: SafeQuota): boolean {
    return !this.#state.growth.diskFull && this.#owner.databases.usedBytes <= QUOTA_OVERSHOOT * volumeBytes;
  }
}
