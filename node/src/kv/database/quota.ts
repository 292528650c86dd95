/** Measures the data, and decides whether it may grow under the bounds that the cluster has agreed on. */
import { SINCE } from '../../paxos/cluster-version.ts';
import type { ErrorReply } from '../../redis/reply.ts';
import { DISK_FULL, OLDER_DISK_FULL, OUT_OF_MEMORY } from '../error-replies.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { databaseQuotaBytes, evictionSettingsOf } from '../state/eviction-settings.ts';
import { effectiveQuotaBytes } from '../state/safe-quota.ts';
import { evictableKeys } from './evictable-keys.ts';
import type { DatabaseStorage } from './storage.ts';

interface QuotaOwner {
  readonly state: ClusterState;
  readonly databases: {
    readonly usedBytes: number;
    readonly all: readonly { readonly storage: DatabaseStorage }[];
  };
}

export class Quota {
  readonly #state: ClusterState;
  readonly #owner: QuotaOwner;

  constructor(owner: QuotaOwner) {
    this.#state = owner.state;
    this.#owner = owner;
  }

  /** An estimate of the memory that the data takes. It is the same on every replica. */
  get usedBytes(): number {
    return this.#owner.databases.usedBytes + this.#state.definitions.bytes;
  }

  /** How much the data may grow before it reaches the quota, or undefined if there is no quota. */
  get roomBytes(): number | undefined {
    const quotaBytes = effectiveQuotaBytes(this.#state);
    return quotaBytes === 0 ? undefined : Math.max(0, quotaBytes - this.usedBytes);
  }

  /** Whether any database has a key that its policy may evict. */
  get canEvict(): boolean {
    return this.#owner.databases.all.some(({ storage }) => this.#canEvictFrom(storage));
  }

  /** Estimates the data that eviction could free, as if keys with a deadline had the average size. */
  get evictableBytes(): number {
    let bytes = 0;
    for (const { storage } of this.#owner.databases.all) {
      const keys = evictableKeys(this.#state.definitions, storage);
      if (keys > 0) bytes += Math.floor((storage.usedBytes * keys) / storage.records.size);
    }
    return bytes;
  }

  /**
   * How much a database may grow at most under its own quota and that of the store, if eviction makes room
   * afterwards. It is infinite if there is no quota.
   */
  roomAfterEviction(storage: DatabaseStorage): number {
    const keptBytes = (each: DatabaseStorage): number => (this.#canEvictFrom(each) ? 0 : each.usedBytes);
    const { definitions } = this.#state;
    const allKeptBytes = this.#owner.databases.all.reduce(
      (sum, each) => sum + keptBytes(each.storage),
      definitions.bytes,
    );
    return Math.min(
      (databaseQuotaBytes(definitions, storage.index) || Infinity) - keptBytes(storage),
      (effectiveQuotaBytes(this.#state) || Infinity) - allKeptBytes,
    );
  }

  /** The databases that exceed their own quota and have nothing to evict, or undefined if there are none. */
  get fullDatabases(): ReadonlySet<number> | undefined {
    const { databaseQuotas } = evictionSettingsOf(this.#state.definitions);
    if (databaseQuotas.size === 0) return undefined;
    let full: Set<number> | undefined;
    for (const { storage } of this.#owner.databases.all) {
      if (storage.usedBytes > (databaseQuotas.get(storage.index) ?? Infinity) && !this.#canEvictFrom(storage))
        (full ??= new Set()).add(storage.index);
    }
    return full;
  }

  /**
   * The error for commands that may enlarge any database, or undefined while there is space or eviction can
   * make some.
   */
  get refusal(): ErrorReply | undefined {
    const { agreedVersion, growth } = this.#state;
    if (growth.diskFull) return agreedVersion < SINCE.errorsAboutThisRequest ? OLDER_DISK_FULL : DISK_FULL;
    const quotaBytes = effectiveQuotaBytes(this.#state);
    return quotaBytes !== 0 && this.usedBytes > quotaBytes && !this.canEvict ? OUT_OF_MEMORY : undefined;
  }

  #canEvictFrom(storage: DatabaseStorage): boolean {
    return evictableKeys(this.#state.definitions, storage) > 0;
  }
}
