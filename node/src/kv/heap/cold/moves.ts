/**
 * The two tasks that write runs, in steps between which the heap may change. Each step writes its values
 * before their records refer to them, so a full disk leaves everything where it is.
 */
import type { RecordHeap } from '../record-heap.ts';
import type { Slab } from '../slab.ts';
import { RunWriter } from './run-writer.ts';
import { type Run, runNumberOf } from './run.ts';
import type { Runs } from './runs.ts';

/** Each step yields the bytes that it has written. The result is false if the disk has refused some. */
export type Move = Generator<number, boolean>;

/** Visiting a record takes as long as writing this many bytes. */
const VISITED_BYTES = 64;

/**
 * Empties slabs. The values follow the order of their keys, so a snapshot needs one cached block for each run,
 * and a reader in the order of creation needs the blocks of one run. `pagesOf` returns the pages that a snapshot
 * reads for a key.
 */
export function* emptySlabs(
  heap: RecordHeap,
  runs: Runs,
  slabs: readonly Slab[],
  pagesOf: (id: number) => readonly number[],
): Move {
  const all: number[] = [];
  const keyed: { readonly key: string; readonly id: number; readonly pages: readonly number[] }[] = [];
  heap.setLeaving(slabs);
  try {
    for (const slab of slabs) {
      for (const id of heap.leavingIds(slab)) {
        if (all.push(id) % (runs.tier.stepBytes / VISITED_BYTES) === 0) yield 0;
        if (!heap.isLeaving(id) || heap.isPage(id) || heap.isCold(id)) continue;
        const pages = pagesOf(id);
        if (pages.length > 0 || heap.canBeCold(id)) keyed.push({ key: heap.keyOf(id), id, pages });
      }
    }
    const sorted = keyed.splice(0).toSorted((one, other) => (one.key < other.key ? -1 : 1));
    // A snapshot reads the pages in a second pass.
    const ids = sorted
      .map(({ id }) => id)
      .concat(
        sorted.splice(0).flatMap(({ pages }) => pages),
        all,
      );
    return yield* writeValues(heap, runs, ids, (id) => heap.isLeaving(id) && !heap.keepInMemory(id));
  } finally {
    heap.setLeaving([]);
  }
}

/** Copies the values of sparse runs into a new one, which frees those. */
export function* mergeRuns(heap: RecordHeap, runs: Runs, sparse: readonly Run[]): Move {
  const numbers = new Set(sparse.map(({ number }) => number));
  const isInSparse = (id: number): boolean => heap.isCold(id) && numbers.has(runNumberOf(heap.place));
  const found: { readonly id: number; readonly order: number }[] = [];
  for (let id = 0; id < heap.idLimit; id += 1) {
    if (isInSparse(id)) found.push({ id, order: heap.place * 2 ** 20 + (heap.position >>> 12) });
    if ((id + 1) % (runs.tier.stepBytes / 8) === 0) yield 0;
  }
  const ids = found.toSorted((one, other) => one.order - other.order).map(({ id }) => id);
  found.length = 0;
  return yield* writeValues(heap, runs, ids, isInSparse);
}

/** An id may have been freed or reused by the time that `isWritten` is asked. */
function* writeValues(
  heap: RecordHeap,
  runs: Runs,
  ids: readonly number[],
  isWritten: (id: number) => boolean,
): Move {
  const { tier } = runs;
  for (let next = 0; next < ids.length;) {
    const run = runs.create();
    const writer = new RunWriter(tier, run);
    try {
      while (next < ids.length && !writer.isFull) {
        const moved = new Map<number, readonly [place: number, position: number]>();
        const fromBytes = run.bytes;
        for (let bytes = 0; next < ids.length && bytes < tier.stepBytes && !writer.isFull; next += 1) {
          const id = ids[next] as number;
          bytes += VISITED_BYTES + (heap.isLeaving(id) || heap.isCold(id) ? heap.valueBytesOf(id) : 0);
          if (moved.has(id) || !isWritten(id)) continue;
          heap.writeValue(id, writer);
          moved.set(id, [writer.place, writer.position]);
        }
        if (!writer.commit()) return false;
        for (const [id, [place, position]] of moved) heap.makeCold(id, place, position);
        yield run.bytes - fromBytes;
      }
    } finally {
      runs.seal(run);
    }
  }
  return true;
}
