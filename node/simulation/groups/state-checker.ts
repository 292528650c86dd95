/** Compares the states of all groups, as their replicas apply slots. */
import assert from 'node:assert/strict';
import type { ReplicationStatus } from '../../lib/admin-api/replication.ts';
import type { AssembledReplica } from '../../src/replica/assemble.ts';
import { contentDigestOf } from '../../src/storage/snapshot/format/content-digest.ts';
import { Violation } from '../violation.ts';
import type { Group } from './group.ts';
import type { World } from './world.ts';

/** A content digest costs as much as several slots, so it is computed only for multiples of this slot. */
export const CONTENTS_EVERY_SLOTS = 16;

export class StateChecker {
  readonly #world: World;
  /** The first observation of each property at each position of a primary's log. */
  readonly #seen = new Map<string, { readonly group: Group; readonly value: string }>();
  /** The last position at which the contents of each replica were compared. */
  readonly #compared = new WeakMap<AssembledReplica, string>();

  constructor(world: World) {
    this.#world = world;
  }

  /** The replica must be between two slots. */
  check(group: Group, replica: AssembledReplica, { following, problem, ownership }: ReplicationStatus): void {
    // A target that was recovered by force has new revisions, and no longer follows.
    if (following !== null && ownership?.needsJoin === true) return;
    const { applied, digest, store, historySlot } = replica.applier;
    const slot = following?.slot ?? applied;
    const position = `slot ${slot} of G${Number(following?.primary ?? group.id)}`;
    const { revision, timeMs, agreedVersion } = store.state;
    const state = `digest ${digest}, revision ${revision}, time ${timeMs}, version ${agreedVersion}, history slot ${historySlot}`;
    this.#compare(group, 'state', position, state);
    if (slot % CONTENTS_EVERY_SLOTS === 0 && this.#compared.get(replica) !== position) {
      this.#compared.set(replica, position);
      this.checkContents(group, replica, position);
    }
    if (problem?.cause === 'digest' || problem?.cause === 'history')
      throw new Violation(`StandbyEqualsPrimary: ${group.name} has stopped: ${problem.detail}`);
  }

  checkContents(group: Group, replica: AssembledReplica, position: string): void {
    const backup = replica.backups.openBackup(() => undefined);
    assert(backup !== undefined, 'a replica that has applied a slot can open a backup');
    this.#compare(group, 'contents', position, contentDigestOf(backup));
    backup.close();
  }

  #compare(group: Group, property: string, position: string, value: string): void {
    const key = `${property} at ${position}`;
    const first = this.#seen.get(key);
    if (first === undefined) return void this.#seen.set(key, { group, value });
    if (first.value !== value)
      throw new Violation(
        `StandbyEqualsPrimary: different ${key}: ${group.name} has ${value}, but ${first.group.name} had ${first.value}`,
      );
    if (first.group !== group) this.#world.count(`${property} compared across groups`);
  }
}
