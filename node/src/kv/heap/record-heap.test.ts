import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { THOROUGH } from '../../../lib/testing/thorough.ts';
import { keyWords } from './key-words.ts';
import { RecordHeap } from './record-heap.ts';

/** A seeded random number generator, so that runs are reproducible. */
function generator(seed: number): (below: number) => number {
  let state = seed | 1;
  return (below) => {
    state = (Math.imul(state, 1664525) + 1013904223) | 0;
    return (state >>> 8) % below;
  };
}

function textOf(length: number, mark: number): string {
  return String.fromCharCode(mark % 256).repeat(length);
}

test('RecordHeap holds what a map holds through many changes of any size, and little more memory', () => {
  const steps = THOROUGH ? 1_000_000 : 100_000;
  const tenth = steps / 10;
  const draw = generator(42);
  const heap = new RecordHeap();
  const expected = new Map<number, { key: string; value: string }>();
  const ids: number[] = [];
  let sequence = 0;
  // The heap is filled, then mostly updated, then emptied.
  for (let step = 0; step < steps; step += 1) {
    const isFilling = step < tenth;
    const isEmptying = step >= steps - tenth;
    if (step % (tenth / 2) === 0) heap.budgetBytes = step % tenth === 0 ? 0 : Number.POSITIVE_INFINITY;
    const kind = draw(10);
    const length = draw(50) === 0 ? draw(20_000) : draw(300);
    if (ids.length < 2_000 || (isFilling && kind < 8) || (!isEmptying && kind === 0)) {
      sequence += 1;
      const record = { key: `key ${sequence}`, value: textOf(length, step) };
      const id = heap.allocate(record.key, length, 1, 1, 1, 0, 0);
      heap.setValue(id, record.value);
      assert.ok(!expected.has(id));
      expected.set(id, record);
      ids.push(id);
      heap.touch(id, sequence);
    } else if (kind === 1 || isEmptying) {
      const at = draw(ids.length);
      const id = ids[at] as number;
      ids[at] = ids.at(-1) as number;
      ids.pop();
      expected.delete(id);
      heap.remove(id);
    } else {
      const id = ids[draw(ids.length)] as number;
      const record = expected.get(id) as { value: string };
      if (kind === 2 && record.value.length < 20_000) {
        const tail = textOf(draw(100), step);
        record.value += tail;
        heap.append(id, tail);
      } else if (kind === 3) {
        const position = draw(record.value.length + 1);
        const removed = draw(record.value.length - position + 1);
        const inserted = textOf(length, step);
        record.value = record.value.slice(0, position) + inserted + record.value.slice(position + removed);
        heap.splice(id, position, removed, inserted);
      } else {
        record.value = textOf(length, step);
        heap.setValue(id, record.value);
      }
    }
    if (step % 64 === 0) {
      const id = ids[draw(ids.length)] as number;
      const record = expected.get(id) as { key: string; value: string };
      assert.ok(heap.hasKey(id, keyWords(record.key), record.key.length));
      assert.equal(heap.valueOf(id), record.value);
    }
    if (step === steps - tenth - 1) {
      while (heap.tidy());
      assertDense(heap, expected);
    }
  }
  while (heap.tidy());
  assertDense(heap, expected);
});

/** Gaps take at most a twelfth of the space, except in slabs that are in use. A header has up to 56 bytes. */
function assertDense(heap: RecordHeap, expected: Map<number, { key: string; value: string }>): void {
  let bytes = 0;
  for (const [id, { key, value }] of expected) {
    assert.ok(heap.hasKey(id, keyWords(key), key.length));
    assert.equal(heap.valueOf(id), value);
    bytes += (key.length + value.length > 456 ? 56 : 32) + Math.ceil((key.length + value.length) / 8) * 8;
  }
  const share = heap.capacityBytes / bytes;
  assert.ok(share < 1.35, `${heap.capacityBytes} bytes are taken for ${bytes}`);
}

test('RecordHeap gives back the memory of what is deleted', () => {
  const heap = new RecordHeap();
  const ids = Array.from({ length: 50_000 }, (_, index) => heap.allocate(`${index}`, 200, 1, 1, 1, 0, index));
  const full = heap.capacityBytes;
  for (const [index, id] of ids.entries()) if (index % 20 !== 0) heap.remove(id);
  while (heap.tidy());
  assert.ok(heap.capacityBytes < full / 8, `${heap.capacityBytes} of ${full} bytes`);
});

test('RecordHeap reuses its slabs during a turnover of pages, and gives them back when it shrinks', () => {
  const heap = new RecordHeap();
  const ids = Array.from({ length: 20_000 }, (_, index) => heap.addPage(String(index).padEnd(4096), 1));
  const slabs = new Set(ids.map((id) => heap.locate(id)));
  const known = slabs.size;
  for (let index = 0; index < ids.length; index += 1) {
    heap.expectTurnover();
    heap.remove(ids[index] as number);
    const id = (ids[index] = heap.addPage(String(-index).padEnd(4096), 1));
    slabs.add(heap.locate(id));
  }
  assert.ok(slabs.size - known < 60, `${slabs.size - known} new slabs for 80 MiB`);
  for (const [index, id] of ids.entries()) assert.equal(heap.valueOf(id).trimEnd(), String(-index));
  for (const id of ids.slice(0, 10_000)) heap.remove(id);
  while (heap.tidy());
  assert.ok(heap.capacityBytes < 10_000 * 4152 * 1.04, `${heap.capacityBytes} bytes are taken`);
});

test('RecordHeap puts new keys into the gaps of deleted ones, so that random turnover moves nothing', () => {
  const draw = generator(7);
  const heap = new RecordHeap();
  const add = (): number => heap.allocate('key', 100, 1, 1, 1, 0, 0);
  const ids = Array.from({ length: 20_000 }, add);
  const kept = ids.shift() as number;
  const [slab, start, capacityBytes] = [heap.locate(kept), heap.start, heap.capacityBytes];
  for (let round = 0; round < 500; round += 1) {
    const places = new Set(Array.from({ length: 200 }, () => draw(ids.length)));
    for (const place of places) heap.remove(ids[place] as number);
    for (const place of places) ids[place] = add();
    while (heap.tidy());
  }
  assert.ok(heap.locate(kept) === slab && heap.start === start);
  assert.equal(heap.capacityBytes, capacityBytes);
});

test('RecordHeap keeps ids through mass deletes and refills, and uses the free ones again', () => {
  const draw = generator(7);
  const heap = new RecordHeap();
  const expected = new Map<number, string>();
  let made = 0;
  for (const size of [30_000, 20_000, 23_000, 3_000, 9_000, 40, 30_000, 29_000, 0, 30_000]) {
    const ids = [...expected.keys()];
    while (ids.length > size) {
      const id = ids.splice(draw(ids.length), 1)[0] as number;
      heap.remove(id);
      expected.delete(id);
      // The record moves, while its neighbours may be packed.
      const other = ids[draw(ids.length)];
      if (other === undefined) continue;
      expected.set(other, `${expected.get(other)}, more`);
      heap.append(other, ', more');
    }
    for (; expected.size < size; made += 1) {
      const id = heap.addPage(`page ${made}`, 1);
      assert.ok(!expected.has(id) && id < 32_768, `id ${id}`);
      expected.set(id, `page ${made}`);
    }
    heap.tidy();
    for (let id = 0; id < 30_000; id += 1) {
      assert.equal(heap.isSame(id, 0, 1) ? heap.valueOf(id) : undefined, expected.get(id));
    }
    assert.ok(heap.addressBytes < 30_000 + size * 10, `${heap.addressBytes} bytes for ${size} ids`);
  }
});

for (const bytes of [30_000, 100_000]) {
  test(`the memory of deleted records of ${bytes} bytes returns to the system`, () => {
    // Runs in a separate process, so that nothing else affects its memory.
    const program = `
    import { RecordHeap } from ${JSON.stringify(import.meta.resolve('./record-heap.ts'))};
    const heap = new RecordHeap();
    const ids = Array.from({ length: ${360_000_000 / bytes} }, () => heap.addPage('x'.repeat(${bytes}), 1));
    const full = process.memoryUsage.rss();
    for (const [index, id] of ids.entries()) if (index % 20 !== 0) heap.remove(id);
    while (heap.tidy());
    gc();
    // The collector returns memory on other threads.
    for (let turn = 0; turn < 200 && process.memoryUsage.rss() > full * 0.6; turn += 1) {
      await new Promise((resolve) => setTimeout(resolve, 50));
      gc();
    }
    console.log(process.memoryUsage.rss() / full);`;
    const args = ['--expose-gc', '--input-type=module', '--eval', program];
    // As the launchers configure the C library.
    const env = { ...process.env, MALLOC_MMAP_THRESHOLD_: '66560' };
    const share = Number(execFileSync(process.execPath, args, { encoding: 'utf8', env }));
    assert.ok(share <= 2 / 3, `${share} of the memory is still taken`);
  });
}

test('over its budget RecordHeap leaves a value enough room that short appends do not move it', () => {
  const heap = new RecordHeap();
  const ids = Array.from({ length: 1_000 }, (_, index) => heap.allocate('key', 30_000, 1, 1, 1, 0, index));
  for (const id of ids) heap.append(id, 'grows beyond its place');
  const roomy = heap.capacityBytes;
  heap.budgetBytes = 0;
  for (const id of ids.splice(0, 500).filter((_, index) => index % 2 === 0)) heap.remove(id);
  while (heap.tidy());
  const trimmed = heap.capacityBytes;
  assert.ok(
    trimmed < roomy * 0.75,
    `${trimmed} of ${roomy} bytes are left for three quarters of the records`,
  );
  for (const id of ids) heap.append(id, 'fits behind the value');
  assert.equal(heap.capacityBytes, trimmed);
});

test('keys of any length are told apart by each end, whatever value follows them', () => {
  const heap = new RecordHeap();
  for (const length of [1, 2, 3, 4, 5, 8, 9, 16_383, 16_384, 16_385]) {
    const rest = '\xff'.repeat(length - 1);
    const id = heap.allocate(`${rest}\xff`, 0, 1, 1, 1, 0, length);
    heap.setValue(id, 'value');
    const keys = [`${rest}\xff`, `${rest}\0`, `\0${rest}`, rest, `${rest}\xffv`];
    assert.deepEqual(
      keys.map((key) => heap.hasKey(id, keyWords(key), key.length)),
      [true, false, false, false, false],
    );
  }
});

test('gaps stay within the slack, and are given back when it is withdrawn', () => {
  const heap = new RecordHeap();
  heap.slackBytes = 256 * 1024;
  for (let index = 0; index < 5_000; index += 1) {
    const id = heap.addPage('p'.repeat(224), 1);
    if (index % 20 !== 0) heap.remove(id);
  }
  const liveBytes = 250 * 256;
  assert.ok(heap.capacityBytes > 3 * liveBytes && heap.capacityBytes < 1.1 * (liveBytes + heap.slackBytes));
  heap.slackBytes = 0;
  while (heap.tidy());
  assert.ok(heap.capacityBytes < 1.25 * liveBytes);
});

test('any number of records can be prefetched', () => {
  const heap = new RecordHeap();
  const ids = Int32Array.from({ length: 5_000 }, (_, index) => heap.addPage(String(index), 1));
  heap.prefetch(ids, ids.length);
  assert.equal(heap.valueOf(ids[4_999] as number), '4999');
});
