/**
 * The deliveries as a snapshot stores them.
 *
 *     table     last number
 *     piece     a part of the next element, if that is long
 *     element   the rest of an element of the next delivery
 *     score     the score of the element before it, in a sorted set
 *     delivery  holder, its renewal, number, sequence, database, key, source, expiry time
 *     ranks     key, database, end, and the next ranks of its `ListOrder`
 */
import assert from 'node:assert/strict';
import type { Taken } from '../keyspace/popped-elements.ts';
import { type Deliveries, deliveryOf } from './deliveries.ts';
import { longTextItems } from './long-text-items.ts';

export type DeliveryItem = readonly string[];

/** This keeps an item small. */
const RANKS_MAX = 4096;

/** Captures the table. It may be iterated later, and shares the texts of the elements. */
export function deliveriesImage(table: Deliveries): Iterable<DeliveryItem> {
  const { lastNumber } = table;
  const captured = table
    .all()
    .map(({ holder, number, sequence, database, key, source, expiresAtMs, elements, scores }) => {
      const renewal = table.holder(holder)?.renewal;
      const fields = [holder, renewal, number, sequence, database, key, source, expiresAtMs];
      return { elements, scores, fields };
    });
  const orders = table
    .orders()
    .map(([key, { database, source, ranks }]) => ({ fields: [key, database, source], ranks: [...ranks] }));
  return {
    *[Symbol.iterator]() {
      if (lastNumber > 0) yield ['table', String(lastNumber)];
      for (const { elements, scores, fields } of captured) {
        for (const [index, element] of elements.entries()) {
          yield* longTextItems(['element'], element);
          if (scores !== undefined) yield ['score', scoreText(scores[index] as number)];
        }
        yield ['delivery', ...fields.map(String)];
      }
      for (const { fields, ranks } of orders)
        for (let at = 0; at < ranks.length; at += RANKS_MAX)
          yield ['ranks', ...fields, ...ranks.slice(at, at + RANKS_MAX)].map(String);
    },
  };
}

function scoreText(score: number): string {
  return Object.is(score, -0) ? '-0' : String(score);
}

/** Fills an empty table from the items of `deliveriesImage`. */
export class DeliveriesRestorer {
  readonly #table: Deliveries;
  #elements: string[] = [];
  #scores: number[] | undefined;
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
    } else if (kind === 'score') (this.#scores ??= []).push(Number(first));
    else if (kind === 'ranks') this.#restoreRanks(first, rest);
    else {
      assert(kind === 'delivery', 'snapshot-is-whole: the items of deliveries have known kinds');
      this.#restoreDelivery(first, rest);
    }
  }

  #restoreDelivery(
    holder: string,
    [renewal, number, sequence, database, key = '', source, expiry]: DeliveryItem,
  ): void {
    const taken = { source: sourceOf(source), elements: this.#elements, scores: this.#scores };
    const popped = { ...taken, database: Number(database), key, expiresAtMs: Number(expiry) };
    this.#elements = [];
    this.#scores = undefined;
    this.#table.insert(deliveryOf(holder, Number(number), Number(sequence), popped), Number(renewal));
  }

  #restoreRanks(key: string, [database, end, ...ranks]: DeliveryItem): void {
    const order = this.#table.orderOf({ database: Number(database), key, source: sourceOf(end) });
    order.ranks.push(...ranks.map(Number));
  }
}

function sourceOf(text: string | undefined): Taken['source'] {
  assert(
    text === 'LEFT' || text === 'RIGHT' || text === 'SET' || text === 'ZSET',
    'snapshot-is-whole: a delivery names the source of its elements',
  );
  return text;
}
