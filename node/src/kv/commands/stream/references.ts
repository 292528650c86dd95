/**
 * The options that determine how a deletion treats the consumer groups that still refer to an entry. A group
 * refers to the entries that are pending in it, and to those that it has not read yet.
 */
import type { StreamGroup } from '../../collections/stream/stream-group.ts';
import type { StreamId } from '../../collections/stream/stream-id.ts';
import type { Stream } from '../../collections/stream/stream.ts';
import { orRefuse, refuse } from '../../declaration/argument-reader.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { overWorkBudget, refuseMemory } from '../../work/budgets.ts';
import { COST_OF_WORK, fitsBudget } from '../../work/long-work.ts';

/**
 * `KEEPREF` deletes an entry and leaves it pending, `DELREF` also removes it from the pending entries of all
 * groups, and `ACKED` deletes it only if no group refers to it.
 */
export type DeletionPolicy = 'KEEPREF' | 'DELREF' | 'ACKED';

export function isDeletionPolicy(keyword: string): keyword is DeletionPolicy {
  return keyword === 'KEEPREF' || keyword === 'DELREF' || keyword === 'ACKED';
}

/** The units of work for searching the entries or the rows of a group once, and for removing one. */
export const WORK = { lookup: 1, removal: 2 } as const;

/** The memory of an open group with an iterator over its pending entries, in addition to its name. */
const OPEN_GROUP_BYTES = 2048;

/** Charges work as it becomes known, and refuses the command if the sum exceeds the budget. */
export class WorkTally {
  readonly #keyspace: Keyspace;
  #units = 0;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  /** Must be called before the first change. */
  add(units: number): void {
    this.#units += units;
    if (!fitsBudget(this.#keyspace, this.#units * COST_OF_WORK)) refuse(overWorkBudget(this.#keyspace));
    this.#keyspace.chargeWork(units);
  }
}

/** Returns all groups of a stream, or refuses the command if they exceed the work or the memory budget. */
export function openGroups(keyspace: Keyspace, stream: Stream, work: WorkTally): StreamGroup[] {
  const groups: StreamGroup[] = [];
  let bytes = 0;
  for (const group of stream.groups()) {
    work.add(WORK.lookup);
    bytes += OPEN_GROUP_BYTES + group.name.length;
    orRefuse(refuseMemory(keyspace, bytes));
    groups.push(group);
  }
  return groups;
}

export function isReferenced(groups: readonly StreamGroup[], id: StreamId): boolean {
  return groups.some((group) => group.position.lastId < id || group.pending(id) !== undefined);
}
