/**
 * The directory of a simulated disk: the current names, the durable names, and the changes between the two. A
 * power failure keeps a random prefix of the unsynced changes, because a file system journal preserves their
 * order but does not guarantee how many are durable.
 */
import type { Inode } from './inode.ts';
import type { Random } from '../random.ts';

export type Change =
  | { readonly kind: 'create'; readonly name: string; readonly inode: Inode }
  | { readonly kind: 'rename'; readonly from: string; readonly to: string }
  | { readonly kind: 'unlink'; readonly name: string };

export class Directory {
  #names = new Map<string, Inode>();
  #durableNames = new Map<string, Inode>();
  /** Completed but unsynced changes, oldest first. */
  #unsynced: Change[] = [];
  /** Changes in progress, oldest first. */
  #underWay: Change[] = [];

  get names(): ReadonlyMap<string, Inode> {
    return this.#names;
  }

  begin(change: Change): void {
    this.#underWay.push(change);
  }

  /** Completes a change in progress. Returns the error code if it fails. */
  finish(change: Change): 'EEXIST' | 'ENOENT' | undefined {
    this.#underWay.splice(this.#underWay.indexOf(change), 1);
    const error = perform(change, this.#names);
    if (error === undefined) this.#unsynced.push(change);
    return error;
  }

  /** Returns the changes that a sync beginning now will cover. Pass them to `endSync`. */
  beginSync(): readonly Change[] {
    return [...this.#unsynced];
  }

  endSync(covered: readonly Change[]): void {
    for (const change of covered) {
      // An overlapping sync may have covered it before.
      if (this.#unsynced[0] !== change) continue;
      this.#unsynced.shift();
      perform(change, this.#durableNames);
    }
  }

  /** The process has died but the kernel has not, so each change in progress may or may not take effect. */
  loseProcess(random: Random): void {
    for (const change of this.#underWay) {
      const happens = random.chance(0.5);
      if (happens && perform(change, this.#names) === undefined) this.#unsynced.push(change);
    }
    this.#underWay = [];
  }

  /** Removes a file durably, as a repair of the file system might. */
  lose(name: string): void {
    this.#names.delete(name);
    this.#durableNames.delete(name);
  }

  /** What a copy of the volume made now would hold. */
  durableCopy(): Directory {
    const copy = new Directory();
    for (const [name, inode] of this.#durableNames) copy.#durableNames.set(name, inode.durableCopy());
    copy.#names = new Map(copy.#durableNames);
    return copy;
  }

  losePower(random: Random): void {
    const changes = [...this.#unsynced, ...this.#underWay];
    const kept = random.pick([0, changes.length, random.integer(0, changes.length)]);
    for (const change of changes.slice(0, kept)) perform(change, this.#durableNames);
    this.#names = new Map(this.#durableNames);
    this.#unsynced = [];
    this.#underWay = [];
    for (const inode of this.#names.values()) inode.losePower(random);
  }
}

function perform(change: Change, names: Map<string, Inode>): 'EEXIST' | 'ENOENT' | undefined {
  switch (change.kind) {
    case 'create':
      if (names.has(change.name)) return 'EEXIST';
      names.set(change.name, change.inode);
      return undefined;
    case 'rename': {
      const inode = names.get(change.from);
      if (inode === undefined) return 'ENOENT';
      names.delete(change.from);
      names.set(change.to, inode);
      return undefined;
    }
    case 'unlink':
      return names.delete(change.name) ? undefined : 'ENOENT';
  }
}
