/**
 * The deliveries as a snapshot stores them.
 *
 *     table     last number
 *     piece     a part of the next element, if that is long
 *     element   the rest of an element of the next delivery
 *     delivery  holder, its renewal, number, sequence, database, key, end, expiry time
 */
import assert from 'node:assert/strict';
import type { Deliveries } from './deliveries.ts';
import { longTextItems } from './long-text-items.ts';

export type DeliveryItem = readonly string[];

/** Captures the table. It may be iterated later, and shares the texts of the elements. */
export function deliveriesImage(table: Deliveries): Iterable<DeliveryItem> {
  const { lastNumber } = table;
  const captured = table
    .all()
    .map(({ holder, number, sequence, database, key, end, expiresAtMs, elements }) => {
      const renewal = table.holder(holder)?.renewal;
      return { elements, fields: [holder, renewal, number, sequence, database, key, end, expiresAtMs] };
    });
  return {
    *[Symbol.iterator]() {
      if (lastNumber > 0) yield ['table', String(lastNumber)];
      for (const { elements, fields } of captured) {
        for (const element of elements) yield* longTextItems(['element'], element);
        yield ['delivery', ...fields.map(String)];
      }
    },
  };
}

/** Fills an empty table from the items of `deliveriesImage`. */
export class DeliveriesRestorer {
  readonly #table: Deliveries;
  #elements: string[] = [];
  #pieces = '';

  constructor(table: Deliveries) {
    this.#table = table;
  }

  restore([kind, first = '', ...rest]: DeliveryItem): void {
    if (kind === 'table') this.#table.lastNumber = Number(first);
    else if (kind === 'piece') this.#pieces += first;
    else if (kind === 'element') {
      this.#elements.push(this.#pieces + first);
      this.#pieces = '';
    } else {
      assert(kind === 'delivery', 'snapshot-is-whole: the items of deliveries have known kinds');
      this.#restoreDelivery(first, rest);
    }
  }

  #restoreDelivery(
    holder: string,
    [renewal, number, sequence, database, key = '', end, expiry]: DeliveryItem,
  ): void {
    assert(end === 'LEFT' || end === 'RIGHT', 'snapshot-is-whole: a delivery names an end of its list');
    const elements = this.#elements;
    this.#elements = [];
    const numbers = { number: Number(number), sequence: Number(sequence), database: Number(database) };
    this.#table.insert(
      { holder, ...numbers, key, end, elements, expiresAtMs: Number(expiry) },
      Number(renewal),
    );
  }
}
