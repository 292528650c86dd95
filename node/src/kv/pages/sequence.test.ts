import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from '../../../lib/testing/fast-check.ts';
import { RecordHeap } from '../heap/record-heap.ts';
import { withLength } from './entry-text.ts';
import { textOf, textsOf } from './long-entry.ts';
import { Pages } from './pages.ts';
import { Sequence } from './sequence.ts';
import type { CompareEntry } from './sequence-cursor.ts';
import { childPages } from './page-layout.ts';

/** Small pages, so that a few entries make a tall tree. */
const SIZES = { leafBytes: 60, leafEntries: 5, children: 4 };

/** A sequence in its own heap, in which every abandoned part is freed immediately. */
function emptySequence(sizes = SIZES) {
  const heap = new RecordHeap();
  const changed = new Set<number>();
  const pages = new Pages(
    heap,
    () => 1,
    (page) => changed.add(page),
  );
  const giveBack = (page: number, height: number): void => {
    if (height > 0) for (const child of childPages(pages.bytesOf(page))) giveBack(child, height - 1);
    pages.remove(page);
  };
  return { sequence: new Sequence(pages, giveBack, undefined, undefined, sizes), changed };
}

const entry = fc
  .string({ unit: 'binary', maxLength: 30 })
  .map((text) => Buffer.from(text).toString('latin1'));
const step = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant('insert' as const),
      at: fc.double({ min: 0, max: 1, noNaN: true }),
      entry,
    }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('append' as const), entry }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('prepend' as const), entry }) },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('replace' as const),
      at: fc.double({ min: 0, max: 0.999, noNaN: true }),
      entry,
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant('remove' as const),
      at: fc.double({ min: 0, max: 0.999, noNaN: true }),
      count: fc.oneof(fc.constant(1), fc.integer({ min: 1, max: 40 })),
    }),
  },
);

function compareWith(wanted: number): CompareEntry {
  return (bytes, start, end) => Number(bytes.latin1Slice(start, end)) - wanted;
}

describe('Sequence', () => {
  it('holds what an array holds after the same steps', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 300, size: 'max' }), (steps) => {
        const { sequence } = emptySequence();
        const twin: string[] = [];
        for (const each of steps) {
          if (each.kind === 'remove' || each.kind === 'replace') {
            if (twin.length === 0) continue;
            const at = Math.floor(each.at * twin.length);
            if (each.kind === 'replace') {
              sequence.replace(at, each.entry);
              twin[at] = each.entry;
            } else {
              const end = Math.min(twin.length, at + each.count);
              sequence.remove(at, end);
              twin.splice(at, end - at);
            }
          } else {
            const at =
              each.kind === 'append'
                ? twin.length
                : each.kind === 'prepend'
                  ? 0
                  : Math.floor(each.at * (twin.length + 1));
            const position = Math.min(at, twin.length);
            sequence.insert(position, each.entry);
            twin.splice(position, 0, each.entry);
          }
          assert.equal(sequence.length, twin.length);
        }
        assert.deepEqual(textsOf([...sequence.from(0)]), twin);
        assert.deepEqual(textsOf([...sequence.from(twin.length - 1, -1)]), twin.toReversed());
        for (const [index, each] of twin.entries()) assert.equal(textOf(sequence.get(index)), each);
        const [from, to] = [Math.floor(twin.length / 4), Math.ceil(twin.length / 2)];
        const bytes = twin.slice(from, to).reduce((sum, each) => sum + withLength(each).length, 0);
        assert.equal(sequence.bytesBetween(from, to), bytes);
      }),
      { numRuns: 300 },
    );
  });

  it('finds where an entry stands in the order, or would stand', () => {
    const { sequence } = emptySequence();
    const numbers = Array.from({ length: 500 }, (_, index) => (index * 7919) % 1009);
    for (const number of numbers)
      sequence.insert(sequence.find(compareWith(number)).position, String(number));
    const sorted = numbers.toSorted((left, right) => left - right);
    assert.deepEqual([...sequence.from(0)].map(Number), sorted);
    for (let wanted = -1; wanted <= 1010; wanted += 1) {
      const found = sequence.find(compareWith(wanted));
      assert.equal(found.position, sorted.filter((number) => number < wanted).length);
      assert.equal(found.isFound, sorted.includes(wanted));
    }
  });

  it('leaves the page of a long entry alone while short ones come, shrink and go in front of it', () => {
    const { sequence, changed } = emptySequence();
    const long = 'x'.repeat(10 * SIZES.leafBytes);
    sequence.insert(0, long);
    const { page } = sequence.root;
    changed.clear();
    sequence.insert(0, 'processing');
    sequence.replace(0, 'ok');
    sequence.insert(1, 'next');
    sequence.remove(0, 1);
    assert.deepEqual(textsOf([...sequence.from(0)]), ['next', long]);
    assert.ok(!changed.has(page));
  });

  it('becomes one leaf again when one entry is left', () => {
    const { sequence } = emptySequence();
    for (let index = 0; index < 2_000; index += 1)
      sequence.insert(index % (sequence.length + 1), String(index));
    while (sequence.length > 1)
      sequence.remove(Math.floor(sequence.length / 3), Math.floor(sequence.length / 3) + 1);
    assert.equal(sequence.root.height, 0);
  });
});
