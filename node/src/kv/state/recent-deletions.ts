/**
 * Remembers the latest deletions for `WATCH`. A key that was absent when it was watched and is absent now may
 * have been created and deleted in between, in which case `EXEC` must fail. Each deletion is therefore listed
 * with the revision at which its key was created.
 *
 * The list covers all databases, and is part of the state. Entries before cluster version 7 ignore it.
 */

/** At least this many of the latest deletions are known. They take 4 MB. */
const DELETION_WINDOW = 250_000;

/** The oldest deletions are forgotten in blocks of this size. */
const BLOCK_DELETIONS = 1_000;
const BLOCKS_MAX = DELETION_WINDOW / BLOCK_DELETIONS + 1;

/** A key that was absent at a revision. */
export interface AbsentKey {
  /** See `wideKeyHash`. */
  readonly hash: number;
  readonly revision: number;
}

/** `unknown` means that a deletion which might concern one of the keys has left the window. */
export type Existence = 'absent' | 'existed' | 'unknown';

export interface RecentDeletionsImage {
  /** The newest creation revision among the deletions that have been forgotten. */
  readonly forgottenRevision: number;
  /** Each block has a hash and a creation revision for each deletion, oldest first. */
  readonly blocks: readonly Float64Array[];
}

interface Block {
  /** Entries are only appended, so that an image can share them. */
  readonly entries: Float64Array;
  length: number;
  /** The newest creation revision in this block and in all earlier ones. */
  newestRevision: number;
}

export class RecentDeletions {
  #forgottenRevision = 0;
  readonly #blocks: Block[] = [];

  add(hash: number, createRevision: number): void {
    let block = this.#blocks.at(-1);
    if (block === undefined || block.length === block.entries.length) block = this.#addBlock();
    block.entries[block.length] = hash;
    block.entries[block.length + 1] = createRevision;
    block.length += 2;
    block.newestRevision = Math.max(block.newestRevision, createRevision);
  }

  #addBlock(): Block {
    const blocks = this.#blocks;
    const newestRevision = blocks.at(-1)?.newestRevision ?? this.#forgottenRevision;
    if (blocks.length === BLOCKS_MAX) this.#forgottenRevision = (blocks.shift() as Block).newestRevision;
    const block = { entries: new Float64Array(2 * BLOCK_DELETIONS), length: 0, newestRevision };
    blocks.push(block);
    return block;
  }

  /** Whether one of the keys was created after its revision, and deleted again. `visit` counts the work. */
  existenceOf(keys: readonly AbsentKey[], visit: (deletions: number) => void): Existence {
    const revisions = new Map<number, number>();
    let oldest = Number.POSITIVE_INFINITY;
    for (const { hash, revision } of keys) {
      revisions.set(hash, Math.min(revision, revisions.get(hash) ?? revision));
      oldest = Math.min(oldest, revision);
    }
    if (this.#forgottenRevision > oldest) return 'unknown';
    for (let index = this.#blocks.length - 1; index >= 0; index -= 1) {
      const { entries, length, newestRevision } = this.#blocks[index] as Block;
      if (newestRevision <= oldest) break;
      visit(length / 2);
      for (let at = 0; at < length; at += 2) {
        const created = entries[at + 1] as number;
        if (created > oldest && created > (revisions.get(entries[at] as number) ?? created)) return 'existed';
      }
    }
    return 'absent';
  }

  image(): RecentDeletionsImage {
    const blocks = this.#blocks.map(({ entries, length }) => entries.subarray(0, length));
    return { forgottenRevision: this.#forgottenRevision, blocks };
  }

  /** Adds the next block of an image to a list that has only the earlier ones. */
  restore(forgottenRevision: number, entries: Float64Array): void {
    this.#forgottenRevision = forgottenRevision;
    for (let at = 0; at < entries.length; at += 2) this.add(entries[at] as number, entries[at + 1] as number);
  }
}
