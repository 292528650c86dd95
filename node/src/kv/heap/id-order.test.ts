import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../lib/testing/fast-check.ts';
import { THOROUGH_ONLY } from '../../../lib/testing/thorough.ts';
import { IdOrder, type OrderReader, type Places } from './id-order.ts';
import { RecordHeap } from './record-heap.ts';
import { KeyPlaces } from './record-places.ts';

/** A deliberately weak mark, so that comparisons also have to read the records. */
function mark(place: number, common: number): number {
  return Math.floor((place - common) / 64);
}

/** IDs are reused as early as allowed, so that any access through a stale ID is detected. */
class Numbered {
  readonly places = new Map<number, number>();
  readonly #free: number[] = [];
  readonly order = new IdOrder<number>(this.#compared(), (id) => {
    this.places.delete(id);
    this.#free.push(id);
  });
  readonly ids = new Map<number, number>();

  #compared(): Places<number> {
    const placeOf = (id: number) => this.places.get(id) ?? assert.fail(`id ${id} is free`);
    return {
      placeOf,
      compare: (id, place) => placeOf(id) - place,
      isBefore: (one, other) => one < other,
      common: Math.min,
      mark,
      markOf: (id, common) => mark(placeOf(id), common),
    };
  }

  add(place: number): void {
    const id = this.#free.pop() ?? this.places.size;
    this.places.set(id, place);
    this.order.add(place, id);
    this.ids.set(place, id);
  }

  remove(place: number): void {
    this.order.remove(place, this.ids.get(place) ?? assert.fail());
    this.ids.delete(place);
  }

  get sorted(): number[] {
    return [...this.ids.keys()].toSorted((left, right) => left - right);
  }
}

function placesOf(numbered: Numbered, ids: Iterable<number>): (number | undefined)[] {
  return [...ids].map((id) => numbered.places.get(id));
}

function readAll(reader: OrderReader): number[] {
  const ids: number[] = [];
  for (let id = reader.next(); id !== undefined; id = reader.next()) ids.push(id);
  return ids;
}

const changes = fc.array(
  fc.record({
    kind: fc.constantFrom('append', 'insert', 'remove', 'open', 'close'),
    count: fc.integer({ min: 1, max: 500 }),
  }),
  { maxLength: 14 },
);

test('IdOrder finds what a sorted list finds, and a reader what was there when it was opened', async () => {
  await fc.assert(
    fc.property(changes, fc.integer(), fc.integer({ min: 1, max: 50 }), (list, seed, count) => {
      const numbered = new Numbered();
      const readers: { reader: OrderReader; expected: number[] }[] = [];
      let state = seed | 1;
      const draw = (below: number) => {
        state = (Math.imul(state, 1664525) + 1013904223) | 0;
        return (state >>> 8) % below;
      };
      for (const change of list) {
        const { sorted } = numbered;
        if (change.kind === 'open') {
          const from = draw(200_000);
          const expected = sorted.filter((place) => place >= from);
          readers.push({ reader: numbered.order.open(from), expected });
        } else if (change.kind === 'close') {
          const one = readers.splice(draw(readers.length + 1), 1)[0];
          if (one === undefined) continue;
          assert.deepEqual(placesOf(numbered, readAll(one.reader)), one.expected);
          one.reader.close();
        } else {
          for (let left = change.count; left > 0; left -= 1) {
            if (change.kind === 'append')
              numbered.add(200_000 + numbered.ids.size * 1_000 + draw(999) + (sorted.at(-1) ?? 0));
            else if (change.kind === 'insert') {
              const place = draw(200_000);
              if (!numbered.ids.has(place)) numbered.add(place);
            } else if (numbered.ids.size > 0) {
              numbered.remove([...numbered.ids.keys()][draw(numbered.ids.size)] as number);
            }
          }
        }
        numbered.order.reclaim(draw(300));
        numbered.order.tidy();
      }
      const { sorted } = numbered;
      const cursor = sorted[sorted.length >>> 1] ?? 5;
      assert.deepEqual(
        placesOf(numbered, numbered.order.from(cursor)),
        sorted.filter((place) => place >= cursor),
      );
      const before = sorted.filter((place) => place < cursor).toReversed();
      assert.deepEqual(placesOf(numbered, numbered.order.before(cursor, count)), before.slice(0, count));
      const third = Math.floor(sorted.length / 3);
      assert.equal(numbered.order.at(third), numbered.ids.get(sorted[third] ?? Number.NaN));
      for (const { reader, expected } of readers) {
        assert.deepEqual(placesOf(numbered, readAll(reader)), expected);
        reader.close();
      }
      while (numbered.order.hasGarbage) numbered.order.reclaim(1_000);
      assert.equal(numbered.places.size, sorted.length, 'every id that is gone is given back');
    }),
    { numRuns: 60 },
  );
});

test(
  'IdOrder stays right while it is swept between changes and readers, and gives its memory back',
  THOROUGH_ONLY,
  async () => {
    await fc.assert(
      fc.property(fc.integer(), (seed) => {
        let state = seed | 1;
        const draw = (below: number) => {
          state = (Math.imul(state, 1664525) + 1013904223) | 0;
          return (state >>> 8) % below;
        };
        const numbered = new Numbered();
        const { order, ids } = numbered;
        const addSome = (from: number, width: number, count: number) => {
          for (let left = count; left > 0; left -= 1) {
            const place = from + draw(width);
            if (!ids.has(place)) numbered.add(place);
          }
        };
        for (let round = 0; round < 2; round += 1) {
          addSome(0, 200_000, 30_000);
          for (const place of ids.keys()) if (draw(3) === 0) numbered.remove(place);
          for (let isMore = true; isMore;) {
            isMore = order.tidy();
            const expected = numbered.sorted;
            const reader = draw(4) === 0 ? order.open(0) : undefined;
            // Blocks are split, merged and dropped on both sides of the sweep.
            addSome(draw(200_000), 1_000, draw(600));
            const from = draw(expected.length);
            for (const place of expected.slice(from, from + draw(600))) numbered.remove(place);
            if (reader === undefined) continue;
            order.tidy();
            assert.deepEqual(placesOf(numbered, readAll(reader)), expected);
            reader.close();
            while (order.hasGarbage) order.reclaim(1_000);
            isMore = true;
          }
          assert.deepEqual(placesOf(numbered, order.from(0)), numbered.sorted);
          for (const [place, id] of ids) assert.equal(order.from(place).next().value, id);
          assert.ok(order.bytes < ids.size * 14, `${order.bytes} bytes for ${ids.size} ids`);
        }
        for (const place of ids.keys()) numbered.remove(place);
        while (order.tidy());
        assert.equal(order.bytes, 0);
      }),
      { numRuns: 5 },
    );
  },
);

test('IdOrder finds each key after a sweep has put keys with different beginnings into one block', () => {
  const heap = new RecordHeap();
  const order = new IdOrder<string>(new KeyPlaces(heap), (id) => heap.remove(id));
  const keys = Array.from(
    { length: 30_000 },
    (_, number) => `${number % 97}:${'x'.repeat(number % 7)}${number}`,
  );
  const ids = new Map(keys.map((key) => [key, heap.allocate(key, 0, 1, 1, 1, 0, 0)]));
  for (const [key, id] of ids) order.add(key, id);
  for (const key of keys.filter((_, number) => number % 5 !== 0)) {
    order.remove(key, ids.get(key) as number);
    ids.delete(key);
  }
  const before = order.bytes;
  while (order.tidy());
  assert.ok(order.bytes < before / 4);
  for (const [key, id] of ids) assert.equal(order.from(key).next().value, id);
});

test('a sweep ends when all ids are removed in the middle of it', () => {
  const numbered = new Numbered();
  const { order, ids } = numbered;
  for (let place = 0; place < 30_000; place += 1) numbered.add(place);
  for (let place = 0; place < 30_000; place += 2) numbered.remove(place);
  assert.ok(order.tidy());
  for (const place of ids.keys()) numbered.remove(place);
  for (let step = 0; step < 2; step += 1) order.tidy();
  assert.ok(!order.tidy());
  assert.equal(order.bytes, 0);
});

test('IdOrder refuses a place twice', () => {
  const numbered = new Numbered();
  numbered.add(7);
  assert.throws(() => numbered.order.add(7, 0), /place-is-unique/);
});

test('IdOrder keeps keys in the order of their bytes, whatever they begin with', async () => {
  const part = fc.constantFrom('', 'a', 'key:', 'key:00000', '\x00', '\xff', '\x7f\x80', 'k');
  const key = fc
    .tuple(part, part, fc.integer({ min: 0, max: 2_000 }), part)
    .map(([one, other, number, end]) => `${one}${other}${number}${end}`);
  await fc.assert(
    fc.property(fc.uniqueArray(key, { maxLength: 1_500, size: 'max' }), fc.uniqueArray(key), (keys, gone) => {
      const heap = new RecordHeap();
      const order = new IdOrder<string>(new KeyPlaces(heap), (id) => heap.remove(id));
      const ids = new Map(keys.map((each) => [each, heap.allocate(each, 0, 1, 1, 1, 0, 0)]));
      for (const [each, id] of ids) order.add(each, id);
      const removed = [...gone, ...keys.slice(keys.length / 3)].filter((each) => ids.has(each));
      for (const each of new Set(removed)) {
        order.remove(each, ids.get(each) as number);
        ids.delete(each);
      }
      const sorted = [...ids.keys()].toSorted((left, right) => (left < right ? -1 : 1));
      assert.deepEqual(
        [...order.from('')].map((id) => heap.keyOf(id)),
        sorted,
      );
      for (const each of [...gone, '']) {
        assert.deepEqual(
          [...order.from(each)].map((id) => heap.keyOf(id)),
          sorted.filter((other) => other >= each),
        );
      }
    }),
    { numRuns: 60 },
  );
});
