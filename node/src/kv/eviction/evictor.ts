/**
 * Evicts keys after a write that has left the data over a limit. It is part of applying the log, so every
 * replica deletes the same keys at the same position, and never within a transaction or a script.
 *
 * Each write pays for a bounded number of keys. The leader proposes `kv.evict` until a larger excess is gone,
 * and writes are admitted meanwhile, as in Redis. Only over the safe quota is there no bound.
 */
import assert from 'node:assert/strict';
import type { ActiveExpiry } from '../database/active-expiry.ts';
import { isVolatile } from '../database/evictable-keys.ts';
import { evictionPolicyOf, evictionSettingsOf } from '../state/eviction-settings.ts';
import type { NumberedDatabase } from '../database/databases.ts';
import type { WorkMeter } from '../metering/work-meter.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import {
  type EvictionGroup,
  type EvictionLimit,
  type EvictionScope,
  excessBytes,
  groupsUnder,
  isOverSafeQuota,
  keysFor,
  reachedLimits,
  usedBytesOf,
} from './eviction-limits.ts';
import { RandomNumbers } from './random-numbers.ts';
import { usageKindOf } from './usage-tracker.ts';
import {
  atRandom,
  byExpiry,
  byModification,
  fromCandidates,
  type Victim,
  type VictimSource,
} from './victims.ts';

interface EvictorScope extends EvictionScope {
  readonly work: WorkMeter;
  readonly expiry: ActiveExpiry;
  /** Removes some index entries of deleted documents, and returns whether there were any. */
  readonly purgeIndexes: (keyspace: NumberedDatabase['keyspace'], random: number) => boolean;
}

/** One step takes about a millisecond. A write pays for one step, and for more if it is large. */
const STEP_KEYS_MAX = 500;
/**
 * A write may evict one more key for this many bytes of its arguments. Every key takes at least twice this
 * size, so the write can free more room than its arguments need.
 */
const ARGUMENT_BYTES_PER_KEY = 56;
/** The number of keys that one `kv.evict` pays for. */
export const BACKLOG_KEYS_MAX = 2_500;
/** Removing an entry of a search index counts as this many keys. */
const KEYS_PER_INDEX_ENTRY = 2;
/** Expired keys go first, this many in each step. */
const EXPIRED_PER_STEP = 16;

/**
 * A step frees this share of the limit beyond the excess. Drawing a sample takes time in proportion to the
 * size of the database, which many victims then share.
 */
const HEADROOM_SHARE = 1 / 4096;

/**
 * LRU and LFU wait for the leader's candidates while the excess is within this share of the limit, or within
 * the minimum. Ordinary batches bring enough candidates and stay far below it.
 */
const WAITING_SHARE = 1 / 8;
const WAITING_BYTES_MIN = 64 * 1024;

export class Evictor {
  /** The number of keys that were evicted here. It is not part of the state. */
  evictedKeys = 0;
  readonly #store: EvictorScope;

  constructor(store: EvictorScope) {
    this.#store = store;
  }

  /** Whether the data is over a limit, and has keys that may be evicted. */
  get isDue(): boolean {
    return evictionSettingsOf(this.#store.state.definitions).mayEvict && this.#exceedsLimit();
  }

  #exceedsLimit(): boolean {
    const store = this.#store;
    return reachedLimits(store).some((limit) => excessBytes(store, limit) > 0);
  }

  /**
   * Makes room after the given write, which has enlarged the data by `growthBytes`. Reads may run between the
   * steps, once the effects are released.
   */
  *evictInSteps(code: number, args: readonly string[], growthBytes: number): Generator<undefined, void> {
    const store = this.#store;
    const argumentBytes = args.reduce((sum, arg) => sum + arg.length, 0);
    let left =
      code === INTERNAL.evict ? BACKLOG_KEYS_MAX : STEP_KEYS_MAX + argumentBytes / ARGUMENT_BYTES_PER_KEY;
    for (const limit of reachedLimits(store)) {
      // An excess that was there before this write, as after a lower quota, can wait for candidates, too.
      const waitingBytes = Math.max(
        WAITING_BYTES_MIN,
        limit.bytes * WAITING_SHARE,
        excessBytes(store, limit) - growthBytes,
      );
      while (excessBytes(store, limit) > 0 && (left > 0 || isOverSafeQuota(store))) {
        const keys =
          store.expiry.expireDue(store.state.timeMs, EXPIRED_PER_STEP) ||
          this.#purge(limit) ||
          this.#evictSome(limit, waitingBytes);
        if (keys === 0) break;
        left -= keys;
        yield;
      }
    }
  }

  /** No key is evicted for the space that deleted documents still take. Returns the work, counted in keys. */
  #purge({ database }: EvictionLimit): number {
    const { databases, state, purgeIndexes } = this.#store;
    if (!databases.hasIndexes) return 0;
    state.beginChange();
    const limited = database === undefined ? databases.all : [database];
    return limited.some(({ keyspace }) => purgeIndexes(keyspace, 0))
      ? state.changedIndexEntries * KEYS_PER_INDEX_ENTRY
      : 0;
  }

  /** Returns its work, counted in keys. An excess of `waitingBytes` may wait for candidates. */
  #evictSome(limit: EvictionLimit, waitingBytes: number): number {
    const store = this.#store;
    const random = new RandomNumbers(store.state.revision);
    const group = chooseGroup(groupsUnder(store, limit), random);
    if (group === undefined) return 0;
    const excess = excessBytes(store, limit);
    let bytes = excess + Math.floor(limit.bytes * HEADROOM_SHARE);
    if (usageKindOf(group.policy) !== undefined) {
      const candidates = store.state.evictionCandidates;
      const keys = candidates === undefined ? 0 : this.#free(bytes, fromCandidates(group, candidates));
      if (keys > 0) return keys;
      // The next batch brings more candidates, which are a better choice than keys selected from replicated
      // state alone.
      if (!isOverSafeQuota(store)) {
        if (excess <= waitingBytes) return 0;
        bytes -= waitingBytes;
      }
    }
    const count = Math.min(STEP_KEYS_MAX, keysFor(group, bytes));
    return this.#free(bytes, this.#sourceOf(group, count, random));
  }

  /** Evicts the keys of one step, until that many bytes are free. Returns its work, counted in keys. */
  #free(bytes: number, next: VictimSource): number {
    const { databases, state } = this.#store;
    const targetBytes = databases.usedBytes - bytes;
    let keys = 0;
    for (; keys < STEP_KEYS_MAX && databases.usedBytes > targetBytes; keys += 1) {
      const victim = next();
      if (victim === undefined) break;
      this.#evict(victim);
      keys += state.changedIndexEntries * KEYS_PER_INDEX_ENTRY;
    }
    state.waits.offer(databases);
    return keys;
  }

  #sourceOf(group: EvictionGroup, count: number, random: RandomNumbers): VictimSource {
    if (group.policy === 'volatile-ttl') return byExpiry(group);
    if (group.policy.endsWith('-random')) return atRandom(group, count, random);
    return byModification(group, count, evictionSettingsOf(this.#store.state.definitions).samples, random);
  }

  #evict({ database: { storage, writer }, id }: Victim): void {
    const { state, work } = this.#store;
    const record = storage.records.read(id);
    const policy = evictionPolicyOf(state.definitions, storage.index);
    assert(
      policy !== 'noeviction' && (record.expiresAtMs !== 0 || !isVolatile(policy)),
      'EvictionIsChosen: a key is evicted only if the policy of its database allows it',
    );
    state.beginChange();
    work.charge(1);
    writer.remove(record, 'evicted');
    state.digest.mixInteger(record.createSequence);
    this.evictedKeys += 1;
  }
}

/** Policies cannot rank each other's keys, so each gives up room in proportion to what it has. */
function chooseGroup(groups: readonly EvictionGroup[], random: RandomNumbers): EvictionGroup | undefined {
  if (groups.length <= 1) return groups[0];
  let point = random.next() * groups.reduce((sum, group) => sum + usedBytesOf(group), 0);
  return groups.find((group) => (point -= usedBytesOf(group)) < 0) ?? groups.at(-1);
}
