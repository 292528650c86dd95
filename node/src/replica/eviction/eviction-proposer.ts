/**
 * Decides when the leader puts `kv.evict` at the front of a batch. The command carries the eviction
 * candidates that the batch's writes may need under LRU and LFU. It also evicts keys to reduce any excess
 * that earlier writes have left.
 */
import { ColdKeySweep } from '../../kv/eviction/cold-key-sweep.ts';
import { excessBytes, groupsUnder, reachedLimits } from '../../kv/eviction/eviction-limits.ts';
import { BACKLOG_KEYS_MAX } from '../../kv/eviction/evictor.ts';
import { RandomNumbers } from '../../kv/eviction/random-numbers.ts';
import { usageKindOf } from '../../kv/eviction/usage-tracker.ts';
import { RECORD_BYTES } from '../../kv/limits.ts';
import { type Candidate, encodeCandidates } from '../../kv/state/eviction-candidates.ts';
import { evictionSettingsOf } from '../../kv/state/eviction-settings.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import type { QueuedCommand } from '../../kv/wrappers/multi-exec.ts';
import type { Slot } from '../../paxos/ballot.ts';
import type { Applier } from '../apply/applier.ts';
import type { LeaderCommandSource, NextBatch } from '../bundles/leader-commands.ts';

/** This bounds the time that the leader spends on one batch, and the size of the list, at 128 KiB. */
const CANDIDATES_MAX = 16_384;

interface UnappliedBatch {
  readonly slot: Slot;
  readonly growthBytes: number;
  readonly candidates: readonly Candidate[];
}

export class EvictionProposer implements LeaderCommandSource {
  readonly #applier: Pick<Applier, 'store' | 'applied'>;
  #sweep: ColdKeySweep;
  /** Oldest first. The size of the data does not include these batches yet. */
  readonly #unapplied: UnappliedBatch[] = [];
  #unappliedBytes = 0;

  constructor(applier: Pick<Applier, 'store' | 'applied'>) {
    this.#applier = applier;
    this.#sweep = new ColdKeySweep(new RandomNumbers(applier.applied));
  }

  begin(): void {
    this.#sweep = new ColdKeySweep(new RandomNumbers(this.#applier.applied));
    this.#unapplied.length = 0;
    this.#unappliedBytes = 0;
  }

  /** A batch that is not applied yet may already delete the same keys. */
  isDue(isApplied: boolean): boolean {
    return isApplied && this.#applier.store.evictor.isDue;
  }

  commandsFor({ slot, bundles, work, stampMs }: NextBatch): QueuedCommand[] {
    const { store } = this.#applier;
    this.#forgetApplied();
    if (!evictionSettingsOf(store.state.definitions).mayEvict) return [];
    store.usage.review(stampMs);
    // The estimate assumes that every write creates its keys. Unused candidates are not evicted.
    const growthBytes = bundles.reduce((sum, { length }) => sum + length, work * RECORD_BYTES);
    const candidates = store.usage.isActive ? this.#choose(growthBytes, work) : [];
    this.#unapplied.push({ slot, growthBytes, candidates });
    this.#unappliedBytes += growthBytes;
    if (candidates.length === 0 && (bundles.length > 0 || !store.evictor.isDue)) return [];
    return [{ code: INTERNAL.evict, args: encodeCandidates(store.state.revision, candidates) }];
  }

  #choose(growthBytes: number, work: number): Candidate[] {
    const { store } = this.#applier;
    const { samples } = evictionSettingsOf(store.state.definitions);
    const lists: Candidate[][] = [];
    const limits = reachedLimits(store, this.#unappliedBytes + growthBytes);
    // Candidates must arrive faster than writes can use them up, but a large excess should not delay writes.
    const keysMax = Math.min(CANDIDATES_MAX, BACKLOG_KEYS_MAX + work + growthBytes / RECORD_BYTES);
    for (const limit of limits) {
      const excess = excessBytes(store, limit);
      const bytes = Math.max(0, excess) + Math.min(growthBytes, excess + this.#unappliedBytes + growthBytes);
      const groups = groupsUnder(store, limit).filter(({ policy }) => usageKindOf(policy) !== undefined);
      const share = Math.ceil(keysMax / limits.length / groups.length);
      for (const group of groups) lists.push(this.#sweep.take(group, { bytes, keysMax: share, samples }));
    }
    return lists.length === 1 ? (lists[0] as Candidate[]) : lists.flat();
  }

  #forgetApplied(): void {
    while ((this.#unapplied[0]?.slot ?? Infinity) <= this.#applier.applied) {
      const { growthBytes, candidates } = this.#unapplied.shift() as UnappliedBatch;
      this.#unappliedBytes -= growthBytes;
      this.#sweep.release(candidates, this.#applier.store.databases);
    }
    // The estimates have fractions, whose rounding errors would add up.
    if (this.#unapplied.length === 0) this.#unappliedBytes = 0;
  }
}
