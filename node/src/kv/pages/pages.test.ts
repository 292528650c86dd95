/**
 * Fuzzes the pages of sequences. Set `PAXOSKV_TEST_OPERATIONS=1000000` for a long run, and
 * `PAXOSKV_TEST_SEED` for a different one.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SEED } from '../../../lib/testing/seed.ts';
import { keyHash } from '../heap/key-hash.ts';
import { RecordHeap } from '../heap/record-heap.ts';
import { textsIn, withLength } from './entry-text.ts';
import { textsOf } from './long-entry.ts';
import { PageHistory } from './page-history.ts';
import { CHILD_BYTES, childPages, COUNT, FIRST_LEAF, PREFIX, prefixOf, wordIn } from './page-layout.ts';
import { Pages } from './pages.ts';
import { Sequence, type SequenceRoot } from './sequence.ts';

const OPERATIONS = Number(process.env['PAXOSKV_TEST_OPERATIONS'] ?? 15_000);
/** Small pages, so that a few entries make a tall tree. */
const SIZES = { leafBytes: 100, leafEntries: 6, children: 4 };

class CountedPages extends Pages {
  count = 0;

  override create(bytes: string): number {
    this.count += 1;
    return super.create(bytes);
  }

  override createNode(bytes: string): number {
    this.count += 1;
    return super.createNode(bytes);
  }

  override createLong(parts: readonly string[], bytes: number): number {
    this.count += 1;
    return super.createLong(parts, bytes);
  }

  override duplicate(source: Pages, id: number): number {
    this.count += 1;
    return super.duplicate(source, id);
  }

  override removeIfUnseen(id: number): boolean {
    const isRemoved = super.removeIfUnseen(id);
    this.count -= Number(isRemoved);
    return isRemoved;
  }

  override remove(id: number): void {
    this.count -= 1;
    super.remove(id);
  }

  readonly giveBack = (page: number, height: number): void => {
    if (height > 0) for (const child of childPages(this.bytesOf(page))) this.giveBack(child, height - 1);
    this.remove(page);
  };
}

/** Checks each page of a tree; returns their number. */
function checkTree(pages: Pages, root: SequenceRoot, expected: readonly string[]): number {
  const seen = new Set<number>();
  let position = 0;
  /** Returns the first leaf. */
  const check = (page: number, height: number): number => {
    assert.ok(!seen.has(page), 'a page has one parent');
    seen.add(page);
    const text = pages.bytesOf(page);
    assert.ok(text !== '' || root.length === 0, 'no page is empty');
    if (height === 0) {
      const entries = textsIn(text);
      assert.ok(entries.length <= SIZES.leafEntries);
      assert.ok(
        entries.length === 1 || entries.every(({ length }) => length <= SIZES.leafBytes),
        'a long entry is alone',
      );
      for (const [index, entry] of entries.entries()) assert.equal(entry, expected[position + index]);
      position += entries.length;
      return page;
    }
    assert.ok(text.length % CHILD_BYTES === 0 && text.length <= SIZES.children * CHILD_BYTES);
    for (let at = 0; at < text.length; at += CHILD_BYTES) {
      const first = position;
      assert.equal(wordIn(text, at + FIRST_LEAF), check(wordIn(text, at), height - 1));
      assert.equal(wordIn(text, at + COUNT), position - first);
      assert.equal(wordIn(text, at + PREFIX), prefixOf(wordIn(expected[first] as string, 0)));
    }
    return wordIn(text, FIRST_LEAF);
  };
  check(root.page, root.height);
  assert.equal(position, expected.length);
  assert.equal(root.length, expected.length);
  return seen.size;
}

/** Entries stay in the order of their first five bytes. */
function change(sequence: Sequence, twin: string[], below: (end: number) => number): void {
  const kind = below(100);
  const position = below(twin.length);
  if (kind < 70) {
    const key = String(10_000 + below(3_000));
    const entry = key + 'x'.repeat(below(20) === 0 ? below(300) : below(10));
    const cursor = sequence.find(
      (bytes, start) => Number(bytes.latin1Slice(start, start + 5)) - Number(key),
      kind < 50 ? prefixOf(wordIn(key, 0)) : undefined,
    );
    const at = twin.filter((each) => each < key).length;
    assert.equal(cursor.position, at);
    assert.equal(cursor.isFound, twin[at]?.startsWith(key) === true);
    twin.splice(at, Number(cursor.isFound), entry);
    if (cursor.isFound) sequence.replaceAt(cursor, entry);
    else if (kind % 2 === 0) sequence.insertAt(cursor, entry);
    else sequence.insert(at, entry);
  } else if (kind < 98) {
    const from = kind < 75 ? 0 : position;
    sequence.remove(from, from + twin.splice(from, below(60) === 0 ? below(300) : 1).length);
  } else {
    const tail = textsOf(sequence.slice(position, twin.length));
    sequence.remove(position, twin.length);
    sequence.append(tail.map(withLength).join(''));
  }
}

test('after each change every page is sound and none is lost, and earlier moments stay as they were', () => {
  let draws = 0;
  const below = (end: number): number => {
    draws += 1;
    return Math.floor(((keyHash(`${draws} ${SEED}`) >>> 0) / 2 ** 32) * end);
  };
  let revision = 0;
  const heap = new RecordHeap();
  const history = new PageHistory(heap);
  const pages = new CountedPages(
    heap,
    () => revision,
    () => undefined,
    history,
  );
  let sequence = new Sequence(pages, pages.giveBack, undefined, undefined, SIZES);
  const twin: string[] = [];
  const moments: { moment: number; root: SequenceRoot; entries: string[] }[] = [];
  let heightMax = 0;
  for (revision = 1; revision <= OPERATIONS; revision += 1) {
    change(sequence, twin, below);
    if (below(200) === 0) {
      const copying = sequence.copy();
      let copied = copying.next();
      while (copied.done !== true) copied = copying.next();
      sequence.abandon();
      sequence = new Sequence(pages, pages.giveBack, copied.value, undefined, SIZES);
    }
    assert.equal(checkTree(pages, sequence.root, twin), pages.count);
    heightMax = Math.max(heightMax, sequence.root.height);
    if (below(20) === 0)
      moments.push({ moment: history.open(revision), root: sequence.root, entries: [...twin] });
    for (const { moment, root, entries } of moments.splice(below(80), 1)) {
      history.at(moment, () => checkTree(pages, root, entries));
      history.close(moment);
    }
    history.reclaim(10);
  }
  assert.ok(heightMax >= 3);
});
