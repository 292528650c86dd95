/**
 * Checks that each owner of a hash slot continues the revisions and the log time of the previous one. Clients
 * and restores notice a violation only if they hit the few milliseconds around a step.
 */
import { containsSlot, type SlotRange } from '../../lib/sharding/ownership.ts';
import { keySlot } from '../../lib/redis/key-slot.ts';
import type { AssembledReplica } from '../../src/replica/assemble.ts';
import { decodeReceipt } from '../../src/replication/receipt.ts';
import { Violation } from '../violation.ts';
import type { Group } from '../groups/group.ts';
import { stampOf } from './archive.ts';
import { HASH_TAGS } from './hash-tags.ts';

const SLOTS = HASH_TAGS.map(keySlot);

export class SuccessionChecker {
  /** The highest revision at which each hash slot has been served. */
  readonly #revisions = new Map<number, number>();
  /** The log time of each `take`, by the cluster ID of its target. */
  readonly #takenAtMs = new Map<string, number>();
  readonly #stampsMs = new Map<Group, number>();

  /** `replica` is the first of its group to complete a slot. */
  check(group: Group, replica: AssembledReplica, served: SlotRange | undefined): void {
    if (served !== undefined) {
      this.#checkRevision(group, replica.applier.store.state.revision, served);
      this.#checkTimes(group, replica);
    }
    this.#stampsMs.set(group, replica.applier.stampMs);
  }

  #checkRevision(group: Group, revision: number, served: SlotRange): void {
    for (const slot of SLOTS.filter((each) => containsSlot(served, each))) {
      const highest = this.#revisions.get(slot) ?? 0;
      if (revision < highest)
        throw new Violation(
          `RevisionsAreNotReused: ${group.name} serves hash slot ${slot} at revision ${revision} after ${highest}`,
        );
      this.#revisions.set(slot, revision);
    }
  }

  #checkTimes(group: Group, { core, applier: { replication, stampMs } }: AssembledReplica): void {
    const { id, name } = group;
    if (replication?.handover?.phase !== 'completed') return;
    const { handover, taken, givenAt } = replication;
    if (handover.from === id && stampMs < (this.#takenAtMs.get(handover.to) ?? 0))
      throw new Violation(`SplitIsOrderedInTime: ${name} has logged drop with an earlier time than take`);
    if (handover.to !== id || this.#takenAtMs.has(id)) return;
    // `take` advances the log time to that of the store, but a restore goes by the timestamps of entries.
    const entry = core.window.get(decodeReceipt(taken?.receipt ?? '')?.position.applied ?? 0);
    if (entry === undefined) return;
    const takenAtMs = Math.max(stampOf(entry), this.#stampsMs.get(group) ?? 0);
    if (takenAtMs < givenAt.stampMs)
      throw new Violation(`SplitIsOrderedInTime: ${name} has logged take with an earlier time than give`);
    this.#takenAtMs.set(id, takenAtMs);
  }
}
