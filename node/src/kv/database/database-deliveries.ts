/**
 * Keeps the deliveries of one database in step with the names of their keys, whether those exist or not
 * (invariant PopsAreAccounted). A change takes effect when its transaction or script commits.
 */
import { isPast } from '../heap/key-record.ts';
import type { KeyDeliveries, Taken } from '../keyspace/popped-elements.ts';
import { DELIVERIES_PER_WORK } from '../limits.ts';
import type { WorkMeter } from '../metering/work-meter.ts';
import { detachedText } from '../replies/detached-reply.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { SharedParts } from './shared-parts.ts';
import type { DatabaseStorage } from './storage.ts';

/** The memory of a change that waits for its commit. */
const CHANGE_BYTES = 192;

export class DatabaseDeliveries implements KeyDeliveries {
  readonly #state: ClusterState;
  readonly #work: WorkMeter;
  readonly #storage: DatabaseStorage;

  constructor({ state, work }: SharedParts, storage: DatabaseStorage) {
    this.#state = state;
    this.#work = work;
    this.#storage = storage;
  }

  notePop(key: string, expiresAtMs: number, { source, elements, scores, skipped = 0 }: Taken): void {
    const { onPopped } = this.#state.deliveries;
    if (onPopped === undefined || elements.length === 0) return;
    onPopped({
      database: this.#storage.index,
      key: detachedText(key),
      expiresAtMs,
      source,
      elements: elements.map(detachedText),
      scores,
      skipped,
    });
  }

  /** Called whenever a name is deleted or replaced, or expires. Removing its last element is none of these. */
  discard(key: string): void {
    if (this.#mayHave(key)) this.#change(key, (database) => this.#state.deliveries.discardKey(database, key));
  }

  changeExpiry(key: string, change: (expiresAtMs: number) => number): void {
    if (!this.#mayHave(key)) return;
    const { deliveries, timeMs } = this.#state;
    this.#change(key, (database) => {
      for (const delivery of deliveries.named(key) ?? [])
        if (delivery.database === database && !isPast(delivery.expiresAtMs, timeMs))
          delivery.expiresAtMs = change(delivery.expiresAtMs);
    });
  }

  move(key: string, targetDatabase: number, target: string): void {
    if (!this.#mayHave(key)) return;
    const { journal } = this.#storage;
    if (journal !== undefined) journal.movesDeliveries = true;
    const name = detachedText(target);
    this.#change(key, (database) => this.#state.deliveries.move(database, key, targetDatabase, name));
  }

  #mayHave(key: string): boolean {
    const { deliveries } = this.#state;
    if (deliveries.size === 0 || !this.#state.rules.protectsAllPops) return false;
    return deliveries.named(key) !== undefined || this.#storage.journal?.movesDeliveries === true;
  }

  #change(key: string, change: (database: number) => void): void {
    const { deliveries } = this.#state;
    const { journal, index } = this.#storage;
    const count = journal?.movesDeliveries === true ? deliveries.size : (deliveries.named(key)?.size ?? 0);
    this.#work.charge(count / DELIVERIES_PER_WORK);
    if (journal !== undefined) journal.overheadBytes += CHANGE_BYTES + key.length;
    this.#storage.afterCommit(() => change(index));
  }
}
