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
import type { WorkMeter } from '../work/work-meter.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import {
  type EvictionGroup,
  type EvictionLimit,
  type EvictionScope,
  exceededLimits,
  excessBytes,
  groupsUnder,
  isOverSafeQuota,
  keysFor,
  usedBytesOf,
} from './eviction-limits.ts';
import { RandomNumbers } from './random-numbers.ts';
import { usageKindOf } from './usage-tracker.ts';
import {
  atRandom,
  byDeadline,
  byModification,
  fromCandidates,
  type Victim,
  type VictimSource,
} from './victims.ts';

interface EvictorScope extends EvictionScope {
  readonly work: WorkMeter;
  readonly expiry: ActiveExpiry;
}

/** One step takes about a millisecond. A write pays for one step, and for more if it is large. */
const STEP_KEYS_MAX = 500;
/** No key is smaller than twice this size, so a write pays for more than the room that its arguments take. */
const ARGUMENT_BYTES_PER_KEY = 56;
/** The number of keys that one `kv.evict` pays for. */
export const BACKLOG_KEYS_MAX = 2_500;
/** Expired keys go first, this many in each step. */
export const EXPIRED_PER_STEP = 16;

/**
 * A step frees this share of the limit beyond the excess. Drawing a sample takes time in proportion to the
 * size of the database, which many victims then share.
 */
const HEADROOM_SHARE = 1 / 4096;

export class Evictor {
  /** The number of keys that were evicted here. It is not part of the state. */
  evictedKeys = 0;
  readonly #store: EvictorScope;

  constructor(store: EvictorScope) {
    this.#store = store;
  }

  /** Whether the data is over a limit, and has keys that may be evicted. */
  get isDue(): boolean {
    return exceededLimits(this.#store).length > 0;
  }

  /** Makes room after the given write. Reads may run between the steps, once the effects are released. */
  *evictInSteps(code: number, args: readonly string[]): Generator<undefined, void> {
    const store = this.#store;
    const argumentBytes = args.reduce((sum, arg) => sum + arg.length, 0);
    let left =
      code === INTERNAL.evict ? BACKLOG_KEYS_MAX : STEP_KEYS_MAX + argumentBytes / ARGUMENT_BYTES_PER_KEY;
    for (const limit of exceededLimits(store)) {
      while (excessBytes(store, limit) > 0 && (left > 0 || isOverSafeQuota(store))) {
        const keys = store.expiry.expireDue(store.state.timeMs, EXPIRED_PER_STEP) || this.#evictSome(limit);
        if (keys === 0) break;
        left -= keys;
        yield;
      }
    }
  }

  /** Returns the number of keys that were evicted. */
  #evictSome(limit: EvictionLimit): number {
    const store = this.#store;
    const random = new RandomNumbers(store.state.revision);
    const group = chooseGroup(groupsUnder(store, limit), random);
    if (group === undefined) return 0;
    const headroomBytes = Math.floor(limit.bytes * HEADROOM_SHARE);
    const count = Math.min(STEP_KEYS_MAX, keysFor(group, excessBytes(store, limit) + headroomBytes));
    const evictFrom = (next: VictimSource | undefined): number => {
      let keys = 0;
      for (; keys < STEP_KEYS_MAX && excessBytes(store, limit) + headroomBytes > 0; keys += 1) {
        const victim = next?.();
        if (victim === undefined) break;
        this.#evict(victim);
      }
      store.state.waits.offer(store.databases);
      return keys;
    };
    if (usageKindOf(group.policy) === undefined) return evictFrom(this.#sourceOf(group, count, random));
    const candidates = store.state.evictionCandidates;
    const keys = evictFrom(candidates && fromCandidates(group, candidates));
    // The next batch brings more candidates, which are a better choice than any that the state allows.
    return keys > 0 || !isOverSafeQuota(store) ? keys : evictFrom(this.#sourceOf(group, count, random));
  }

  #sourceOf(group: EvictionGroup, count: number, random: RandomNumbers): VictimSource {
    if (group.policy === 'volatile-ttl') return byDeadline(group);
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
