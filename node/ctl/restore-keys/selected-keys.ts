/** Reads the keys that the options select, one shard after the other. */
import { throwIfInterrupted } from '../../lib/cli/failure.ts';
import type { FileItem, FileKey } from '../../lib/redis/rdb/encoder/file.ts';
import { ownedParts } from '../export/shard-parts.ts';
import { DRAFT_PREFIX } from '../import/collection-importer.ts';
import type { LoadShard, PastShard } from './past-shard.ts';
import { RECEIPT_PREFIX, type ReceiptPlace } from './receipts.ts';
import type { RestoreRequest } from './request.ts';

/** A request about this many keys takes milliseconds, and a session can keep its reply. */
const BATCH_KEYS_MAX = 500;
const BATCH_BYTES_MAX = 1024 * 1024;

/** Its `database` is the one in the running cluster. */
export interface PastKey extends FileKey, ReceiptPlace {}

export interface SelectedShard {
  readonly past: PastShard;
  /** Whether the keys of a database are restored, as far as they match the patterns. */
  includes(database: number): boolean;
  /** Yields the keys of those databases for which `wanted` is true, in batches. */
  batches(wanted: (key: PastKey) => boolean): AsyncGenerator<PastKey[]>;
}

export class SelectedKeys {
  readonly #loads: readonly LoadShard[];
  readonly #request: RestoreRequest;
  readonly #signal: AbortSignal;

  /** A single shard is loaded only once. Several are loaded for each pass, because all may not fit into memory. */
  constructor(loads: readonly LoadShard[], request: RestoreRequest, signal: AbortSignal) {
    let loaded: Promise<PastShard> | undefined;
    this.#loads = loads.length > 1 ? loads.toReversed() : loads.map((load) => () => (loaded ??= load()));
    this.#request = request;
    this.#signal = signal;
  }

  async *shards(): AsyncGenerator<SelectedShard> {
    const only = this.#request.database;
    for await (const { part: past, isOwned } of ownedParts(this.#loads)) {
      const includes = (database: number): boolean =>
        database === (only ?? database) && past.flushed?.has(database) !== false;
      const isIncluded = (item: FileItem): item is FileKey =>
        item !== undefined && 'key' in item && includes(item.database) && isOwned(item);
      yield { past, includes, batches: (wanted) => this.#batches(past, isIncluded, wanted) };
    }
  }

  /**
   * The receipts of other restores come back only after a flush has deleted them. At any other moment, they may
   * be older than those in the cluster.
   */
  isSelected({ key }: PastKey): boolean {
    const { flushes, matches } = this.#request;
    if (key.startsWith(DRAFT_PREFIX) || (key.startsWith(RECEIPT_PREFIX) && flushes.length === 0))
      return false;
    return matches(key);
  }

  async *#batches(
    past: PastShard,
    isIncluded: (item: FileItem) => item is FileKey,
    wanted: (key: PastKey) => boolean,
  ): AsyncGenerator<PastKey[]> {
    for await (const items of past.read()) {
      let batch: PastKey[] = [];
      let bytes = 0;
      for (const item of items) {
        if (!isIncluded(item)) continue;
        const database = this.#request.toDatabase ?? item.database;
        const key = { ...item, database, sourceDatabase: item.database, point: past.point };
        if (!wanted(key)) continue;
        bytes += key.key.length + (key.value.type === 'string' ? key.value.text.length : 0);
        if (batch.push(key) < BATCH_KEYS_MAX && bytes < BATCH_BYTES_MAX) continue;
        throwIfInterrupted(this.#signal);
        yield batch;
        batch = [];
        bytes = 0;
      }
      throwIfInterrupted(this.#signal);
      if (batch.length > 0) yield batch;
    }
  }
}
