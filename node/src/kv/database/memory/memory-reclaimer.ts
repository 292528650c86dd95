/**
 * Frees memory in small steps between commands: the copies of closed views and readers, the pages of deleted
 * collections, and slack in the heap. It never changes the state, so each replica runs it at its own pace.
 * The same steps move values to disk, and in a shard count the keys by hash slot.
 */
import { RECLAIMED_PER_TURN } from '../../limits.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import { type ColdMover, takenBytesOf } from './cold-mover.ts';
import { MemoryReturn } from './memory-return.ts';
import type { ChangeFeed } from '../changes/change-feed.ts';
import type { Databases } from '../databases.ts';
import type { Records } from '../records.ts';
import type { DatabaseStorage } from '../storage.ts';

/**
 * `Quota.usedBytes` should be within a tenth of the real memory. Above this ratio, records give up their room
 * to grow, which takes a while.
 */
const MEMORY_TO_SIZE_MAX = 1.07;

/**
 * A queue holds little data and replaces all of it constantly. Without an allowance for gaps, compaction
 * would move dozens of records for each job, most of them just before they are deleted.
 */
const SLACK_BYTES_MAX = 4 * 1024 * 1024;
/** The gaps take at most this share of the memory for old pages. */
const SLACK_SHARE = 1 / 32;

export class MemoryReclaimer {
  readonly #state: ClusterState;
  readonly #databases: Databases;
  readonly #changes: ChangeFeed;
  readonly #mover: ColdMover | undefined;
  readonly #memoryReturn = new MemoryReturn();

  constructor(state: ClusterState, databases: Databases, changes: ChangeFeed, mover: ColdMover | undefined) {
    this.#mover = mover;
    this.#state = state;
    this.#databases = databases;
    this.#changes = changes;
  }

  /** The records of all databases, and the flushed ones that open views keep. */
  get allRecords(): Records[] {
    const all: Records[] = [];
    for (const { storage } of this.#databases.all) {
      const first = all.push(storage.records) - 1;
      for (const { records } of storage.openViews) if (!all.includes(records, first)) all.push(records);
    }
    return all;
  }

  /** The memory of `allRecords`, including the copies for open views. */
  get takenBytes(): number {
    return takenBytesOf(this.allRecords);
  }

  /**
   * Does one step, and returns whether more remains to be done. The oldest long reads fail once the pages
   * that are kept for them exceed `keptBytesMax`, less the small part of it that the heaps may leave as gaps.
   */
  reclaim(keptBytesMax?: number): boolean {
    const { all } = this.#databases;
    const slackBytes = Math.min(SLACK_BYTES_MAX, Math.floor((keptBytesMax ?? 0) * SLACK_SHARE));
    const pagesBytesMax = keptBytesMax === undefined ? undefined : keptBytesMax - slackBytes;
    let hasMore = this.#mover?.step() === true;
    let hasViews = false;
    let capacityBytes = 0;
    for (const { storage } of all) {
      // A database that has only been read needs nothing.
      if (
        storage.records.heap.capacityBytes + storage.records.heap.count === 0 &&
        storage.openViews.length + storage.closedViews.length === 0
      )
        continue;
      storage.records.heap.slackBytes = Math.floor(slackBytes / all.length);
      hasMore = this.#reclaimIn(storage, pagesBytesMax) || hasMore;
      if (this.#state.shard === undefined || storage.index !== 0) storage.records.stopCountingBySlot();
      else hasMore = storage.records.countBySlot().step() || hasMore;
      hasViews ||= storage.openViews.length > 0;
      capacityBytes += storage.records.heap.capacityBytes;
    }
    this.#memoryReturn.note(capacityBytes, !hasViews && !hasMore);
    return hasMore;
  }

  #reclaimIn(storage: DatabaseStorage, keptBytesMax: number | undefined): boolean {
    const { records, openViews, closedViews } = storage;
    const view = closedViews[0];
    if (view !== undefined && !view.reclaim(RECLAIMED_PER_TURN)) closedViews.shift();
    records.byKey.reclaim(RECLAIMED_PER_TURN);
    const hasPages = storage.freeUnusedPages(RECLAIMED_PER_TURN, this.#changes.forgottenThrough);
    const hasCopies = records.pageHistory.reclaim(RECLAIMED_PER_TURN, keptBytesMax);
    const hasGarbage = hasCopies || hasPages || closedViews.length > 0 || records.byKey.hasGarbage;
    const holdsOnlyData = openViews.length === 0 && !hasGarbage;
    records.heap.budgetBytes = holdsOnlyData
      ? storage.usedBytes * MEMORY_TO_SIZE_MAX - records.indexBytes
      : Number.POSITIVE_INFINITY;
    return records.tidy() || hasGarbage;
  }
}
