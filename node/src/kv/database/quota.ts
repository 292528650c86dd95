/** Measures the data, and decides whether it may grow under the bounds that the cluster has agreed on. */
import type { ErrorReply } from '../../../lib/redis/reply.ts';
import { CLIENTS_FILL_MEMORY, OUT_OF_MEMORY, TOO_MANY_KEYS, VOLUME_FULL } from '../error-replies.ts';
import type { Ceiling } from '../keyspace/data-rules.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { QUOTA_OVERSHOOT, shareAt } from '../state/data-ceilings.ts';
import type { DefinitionKind } from '../state/definitions.ts';
import { databaseQuotaBytes, evictionPolicyOf, evictionSettingsOf } from '../state/eviction-settings.ts';
import { LEFT_FREE, type MemoryAccount } from '../state/memory-account.ts';
import { configuredQuotaBytes, enforcedSafeBytes, loggedSafeQuota } from '../state/safe-quota.ts';
import { estimateEvictableBytes, evictableKeys, expiringBytes } from './evictable-keys.ts';
import { residentBytesOf } from './resident-size.ts';
import type { DatabaseStorage } from './storage.ts';

interface QuotaOwner {
  readonly state: ClusterState;
  readonly account: MemoryAccount;
  readonly databases: {
    readonly usedBytes: number;
    readonly residentBytes: number;
    readonly all: readonly { readonly storage: DatabaseStorage }[];
    find(index: number): { readonly storage: DatabaseStorage } | undefined;
  };
}

/** The sizes of up to this many keys with an expiry time are read one by one. More are estimated. */
const MEASURED_KEYS_MAX = 1_024;

/**
 * The definitions of each kind may take this much even above the ceiling, so that a worker can load its
 * scripts. It must exceed the size of the longest script.
 */
const ASSURED_DEFINITIONS_BYTES = 512 * 1024;

/** Keys may take this share of the safe quota. The rest is for the values in use, and for the cache of the others. */
const RESIDENT_SHARE = 3 / 4;

export class Quota {
  readonly #state: ClusterState;
  readonly #owner: QuotaOwner;

  constructor(owner: QuotaOwner) {
    this.#state = owner.state;
    this.#owner = owner;
  }

  /** The data size, which is an estimate of the memory that all data would take. It is the same on every replica. */
  get usedBytes(): number {
    return this.#owner.databases.usedBytes + this.#state.definitions.bytes;
  }

  /** The smallest safe quota under which the data would fit. */
  get neededBytes(): number {
    if (this.usedBytes > (loggedSafeQuota(this.#state)?.volumeBytes ?? 0) * QUOTA_OVERSHOOT)
      return this.usedBytes;
    const { definitions } = this.#state;
    return Math.min(this.usedBytes, Math.ceil((definitions.bytes + this.#residentBytes()) / RESIDENT_SHARE));
  }

  /** The data size that every member can hold beside the other state, or infinity if none is enforced. */
  get capacityBytes(): number {
    return Math.min(this.#soleCapacityBytes(), this.#owner.account.dataSizeLeaving(LEFT_FREE.writes));
  }

  /**
   * The capacity while there is little other state. It lies between the safe quota and the volume quota, at the
   * size at which keys like the present ones would fill their share of the memory.
   */
  #soleCapacityBytes(): number {
    const safe = loggedSafeQuota(this.#state);
    if (safe?.isEnforced !== true) return Infinity;
    if (safe.volumeBytes <= safe.bytes) return safe.bytes;
    const { definitions } = this.#state;
    const keysBytes = this.#owner.databases.usedBytes;
    if (keysBytes === 0) return evictionSettingsOf(definitions).mayEvict ? safe.bytes : safe.volumeBytes;
    const growth = (RESIDENT_SHARE * safe.bytes - definitions.bytes) / this.#residentBytes();
    return Math.max(
      safe.bytes,
      Math.min(safe.volumeBytes, definitions.bytes + Math.floor(growth * keysBytes)),
    );
  }

  /** The data size at this share of the capacity, if only the databases that evict grow or shrink. */
  cacheLimitBytes(share: number): number {
    const safe = loggedSafeQuota(this.#state);
    if (safe?.isEnforced !== true) return Infinity;
    const roomBytes =
      share * RESIDENT_SHARE * safe.bytes - this.#state.definitions.bytes - this.#residentBytes();
    const bytes = Math.max(
      share * safe.bytes,
      Math.min(share * safe.volumeBytes, this.usedBytes + roomBytes),
    );
    return Math.floor(Math.min(bytes, share * this.#owner.account.dataSizeLeaving(LEFT_FREE.writes)));
  }

  /** A database that evicts counts with all its data, so that a cache stays in memory, unless a quota sets its size. */
  #residentBytes(): number {
    const { definitions } = this.#state;
    let bytes = this.#owner.databases.residentBytes;
    if (configuredQuotaBytes(this.#state) > 0) return bytes;
    for (const { storage } of this.#evictingDatabases())
      if (
        evictionPolicyOf(definitions, storage.index) !== 'noeviction' &&
        databaseQuotaBytes(definitions, storage.index) === 0
      )
        bytes += storage.usedBytes - residentBytesOf(storage.records);
    return bytes;
  }

  /** The quota in effect, which is the lower of the configured one and the capacity. 0 means none. */
  get bytes(): number {
    const bytes = Math.min(configuredQuotaBytes(this.#state) || Infinity, this.capacityBytes);
    return bytes === Infinity ? 0 : bytes;
  }

  /**
   * How much the data may grow before it reaches the quota, or undefined if there is no quota. Data that can
   * be evicted afterwards counts as room, as far as the members can hold both.
   */
  get roomBytes(): number | undefined {
    return this.#roomUnder(this.capacityBytes);
  }

  /**
   * The part of `roomBytes` that is in memory, and so can also hold the old values of a transaction. A request
   * gets it in addition to its own memory. `freeBytes` is that of the account.
   */
  memoryRoomBytes(freeBytes: number): number | undefined {
    if (freeBytes === Infinity) return this.#roomUnder(enforcedSafeBytes(this.#state));
    const spareBytes = Math.max(0, Math.floor(freeBytes) - this.#owner.account.requestBytesMax(freeBytes));
    return this.#roomUnder(this.usedBytes + spareBytes);
  }

  #roomUnder(bytesMax: number): number | undefined {
    const configuredBytes = configuredQuotaBytes(this.#state) || Infinity;
    const limitBytes = Math.min(configuredBytes + this.evictableBytes, bytesMax);
    return limitBytes === Infinity ? undefined : Math.max(0, limitBytes - this.usedBytes);
  }

  /** Whether any database has a key that its policy may evict. */
  get canEvict(): boolean {
    return this.#evictingDatabases().some(({ storage }) => this.#canEvictFrom(storage));
  }

  /** Estimates the data that eviction could free, as if keys with an expiry time had the average size. */
  get evictableBytes(): number {
    let bytes = 0;
    for (const { storage } of this.#evictingDatabases())
      bytes += estimateEvictableBytes(this.#state.definitions, storage);
    return bytes;
  }

  /** The data that eviction cannot free. It is slower than `evictableBytes`, but more exact. */
  get keptBytes(): number {
    return this.usedBytes - this.#measureEvictable(this.#evictingDatabases());
  }

  /**
   * How much a database may grow at most under its own quota and that of the store, if eviction makes room
   * afterwards. It is infinite if there is no quota.
   */
  roomAfterEviction(storage: DatabaseStorage): number {
    const ownBytes = databaseQuotaBytes(this.#state.definitions, storage.index);
    return Math.min(
      ownBytes === 0 ? Infinity : ownBytes - storage.usedBytes + this.#measureEvictable([{ storage }]),
      (this.bytes || Infinity) - this.keptBytes,
    );
  }

  /** The databases that exceed their own quota and have nothing to evict, or undefined if there are none. */
  get fullDatabases(): ReadonlySet<number> | undefined {
    const { databaseQuotas } = evictionSettingsOf(this.#state.definitions);
    if (databaseQuotas.size === 0) return undefined;
    let full: Set<number> | undefined;
    for (const [index, bytes] of databaseQuotas) {
      const storage = this.#owner.databases.find(index)?.storage;
      if (storage !== undefined && storage.usedBytes > bytes && !this.#canEvictFrom(storage))
        (full ??= new Set()).add(index);
    }
    return full;
  }

  /** How much the data may grow before it reaches a ceiling. */
  roomBelow(ceiling: Ceiling): number {
    return Math.max(0, this.#ceilingBytes(ceiling) - this.usedBytes);
  }

  #ceilingBytes(ceiling: Ceiling): number {
    return Math.min(
      this.#soleCapacityBytes() * (1 + shareAt(this.#state.rules.ceilingMargins, ceiling)),
      this.#owner.account.dataSizeLeaving(shareAt(LEFT_FREE, ceiling)),
    );
  }

  /**
   * Whether a write that has just added `addedBytes` must be undone. Data that will be evicted does not
   * count. Its size is an estimate, which is no longer trusted once eviction has left the data above the
   * ceiling.
   */
  exceedsCeiling(ceiling: Ceiling, addedBytes: number): boolean {
    if (addedBytes <= 0) return false;
    const bytesMax = this.#ceilingBytes(ceiling);
    const { usedBytes } = this;
    return usedBytes > bytesMax && (usedBytes - addedBytes > bytesMax || this.keptBytes > bytesMax);
  }

  /** Whether scripts or users, which are accepted over the quota, may grow by `addedBytes`. */
  hasRoomForDefinition(kind: DefinitionKind, addedBytes: number): boolean {
    return (
      addedBytes <= this.roomBelow('general') ||
      this.#state.definitions.bytesOf(kind) + addedBytes <= ASSURED_DEFINITIONS_BYTES
    );
  }

  /** Whether `refusal` also applies to moves. Each adds little, but nothing else bounds their number. */
  get refusesMoves(): boolean {
    const bytesMax = this.#soleCapacityBytes() * (1 + this.#state.rules.movesMarginShare);
    return this.usedBytes > Math.min(bytesMax, this.#owner.account.dataSizeLeaving(LEFT_FREE.workers));
  }

  /**
   * The error for commands that may enlarge any database, or undefined while there is space or eviction can
   * make some.
   */
  get refusal(): ErrorReply | undefined {
    const { rules, growth } = this.#state;
    if (growth.diskFull) return rules.diskFull;
    const { usedBytes } = this;
    const configuredBytes = configuredQuotaBytes(this.#state) || Infinity;
    const safeBytes = enforcedSafeBytes(this.#state);
    const fitsAlone =
      usedBytes <= configuredBytes && (usedBytes <= safeBytes || usedBytes <= this.#soleCapacityBytes());
    const fits = fitsAlone && usedBytes <= this.#owner.account.dataSizeLeaving(LEFT_FREE.writes);
    if (fits || this.canEvict) return undefined;
    if (fitsAlone) return CLIENTS_FILL_MEMORY;
    const volumeBytes = loggedSafeQuota(this.#state)?.volumeBytes ?? 0;
    if (usedBytes > configuredBytes || volumeBytes <= safeBytes) return OUT_OF_MEMORY;
    if (usedBytes > volumeBytes) return VOLUME_FULL;
    return evictionSettingsOf(this.#state.definitions).mayEvict ? OUT_OF_MEMORY : TOO_MANY_KEYS;
  }

  /** Includes all databases that have keys to evict, in an order that may differ between replicas. */
  #evictingDatabases(): readonly { readonly storage: DatabaseStorage }[] {
    const { mayEvict, policy, databasePolicies } = evictionSettingsOf(this.#state.definitions);
    if (!mayEvict) return [];
    const { databases } = this.#owner;
    if (policy !== 'noeviction') return databases.all;
    return [...databasePolicies.keys()].flatMap((index) => databases.find(index) ?? []);
  }

  /** A few keys with an expiry time may be far from the average size, so they are measured. */
  #measureEvictable(databases: readonly { readonly storage: DatabaseStorage }[]): number {
    const { definitions } = this.#state;
    let bytes = 0;
    let keys = 0;
    const mixed: DatabaseStorage[] = [];
    for (const { storage } of databases) {
      const evictable = evictableKeys(definitions, storage);
      if (evictable === storage.records.size) bytes += storage.usedBytes;
      else if (evictable > 0) {
        mixed.push(storage);
        keys += evictable;
      }
    }
    for (const storage of mixed)
      bytes +=
        keys <= MEASURED_KEYS_MAX ? expiringBytes(storage) : estimateEvictableBytes(definitions, storage);
    return bytes;
  }

  #canEvictFrom(storage: DatabaseStorage): boolean {
    return evictableKeys(this.#state.definitions, storage) > 0;
  }
}
