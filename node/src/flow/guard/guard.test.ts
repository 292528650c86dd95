import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../lib/testing/eventually.ts';
import { memoryBudget } from '../../../lib/memory/budget.ts';
import { MemoryGuard } from './guard.ts';
import { ProcessMemory } from './process-memory.ts';

const MIB = 2 ** 20;

/** A process with a limit of 256 MiB. All sizes are in MiB. */
class Process {
  live = 100;
  garbage = 0;
  collections = 0;
  collectionMs = 10;
  nowMs = 0;
  readonly levels: string[] = [];
  incrementalMs = Infinity;
  #incrementalEndMs = Infinity;
  readonly memory = {
    collections: 0,
    externalBytes: () => 0,
    setBallast: () => assert.fail('a small replica has no allowance for garbage'),
    residentBytes: () => (this.live + this.garbage) * MIB,
    beginCollection: () => {
      this.#incrementalEndMs = this.nowMs + this.incrementalMs;
    },
    collect: () => {
      this.garbage = 0;
      this.collections += 1;
      this.nowMs += this.collectionMs;
    },
  };
  readonly guard = new MemoryGuard(memoryBudget({ memoryBytes: 256 * MIB }), {
    memory: this.memory,
    nowMs: () => this.nowMs,
    onChange: (level) => this.levels.push(level),
  });

  run(ms: number, eachTick = (): void => undefined): void {
    for (const endMs = this.nowMs + ms; this.nowMs < endMs; this.nowMs += 10) {
      eachTick();
      if (this.nowMs >= this.#incrementalEndMs) {
        [this.garbage, this.#incrementalEndMs] = [0, Infinity];
        this.memory.collections += 1;
      }
      this.guard.review();
    }
  }
}

test('an idle process with free memory is left alone', () => {
  const process = new Process();
  process.run(60_000);
  assert.deepEqual([process.collections, process.levels], [0, []]);
});

test('garbage never fills the memory, and causes no pressure', () => {
  const process = new Process();
  process.run(10_000, () => {
    process.garbage += 5;
    assert.ok(process.live + process.garbage < 200);
  });
  process.run(10, () => (process.garbage = 150));
  assert.deepEqual(process.levels, []);
});

test('no collection is forced while incremental ones keep up with garbage and growth', () => {
  const process = new Process();
  process.incrementalMs = 50;
  process.run(10_000, () => {
    process.garbage += 1;
    process.live += 0.06;
    assert.ok(process.garbage < 35);
  });
  assert.deepEqual([process.collections, process.levels], [0, []]);
  assert.ok(process.memory.collections < 100);
});

test('as live memory grows, writers are slowed down before growth is refused', () => {
  const process = new Process();
  process.run(1400, () => (process.live += 1));
  process.run(500, () => (process.live = 240));
  assert.deepEqual(process.levels, ['high', 'critical']);
  assert.ok(process.guard.isHigh && process.guard.isCritical);
});

test('the pressure ends after a deletion, although an idle process collects nothing by itself', () => {
  const process = new Process();
  process.live = 240;
  process.run(1000);
  [process.live, process.garbage] = [100, 140];
  process.run(1000);
  assert.ok(!process.guard.isHigh && !process.guard.isCritical);
});

test('collections that free nothing take a small share of the time', () => {
  const process = new Process();
  [process.live, process.collectionMs] = [240, 300];
  process.run(60_000);
  assert.ok(process.collections * 300 < 60_000 / 8);
});

test('V8 runs a collection each time that it is prompted', async () => {
  const memory = new ProcessMemory();
  for (let round = 0; round < 2; round += 1) {
    const before = memory.collections;
    memory.beginCollection();
    await eventually('a collection ends', () => memory.collections > before);
  }
});

test('a collection returns the memory of small objects to the system', async () => {
  const memory = new ProcessMemory();
  const before = memory.residentBytes();
  const objects = Array.from({ length: 1_000_000 }, (_, index) => ({ list: [index] }));
  const grownBytes = memory.residentBytes() - before;
  assert.ok(grownBytes > 48 * MIB);
  objects.length = 0;
  memory.collect();
  await eventually('the memory is returned', () => memory.residentBytes() - before < grownBytes / 2);
});

/** A process in which `values` MiB of the live memory can go to disk. */
function withValues(live: number, values: number): { process: Process; drops: number[] } {
  const process = new Process();
  const drops: number[] = [];
  let movable = values;
  process.live = live;
  process.guard.caches = {
    moveValues(bytes) {
      const moved = Math.min(movable, bytes / MIB);
      movable -= moved;
      process.live -= moved;
      return moved * MIB;
    },
    allowValues: () => undefined,
    dropOthers: () => drops.push(process.live),
  };
  return { process, drops };
}

test('values go to disk before writers are slowed down, and other caches only when those do not suffice', () => {
  const { process, drops } = withValues(150, 40);
  process.run(6_000, () => (process.live += 0.1));
  assert.deepEqual([process.levels, drops], [[], []]);
  process.run(6_000, () => (process.live += 0.1));
  assert.deepEqual(process.levels, ['high', 'critical']);
  assert.ok(drops.length > 0 && drops.every((live) => live > 224));
});

test('room is made for all that a request has announced, even if none of it is resident yet', () => {
  const { process } = withValues(190, 100);
  for (const mebibytes of [20, 40, 60, 80]) process.guard.expect(mebibytes * MIB);
  assert.ok(process.live + 80 <= 240);
  const { live } = process;
  process.run(10);
  process.guard.expect(20 * MIB);
  assert.equal(process.live, live, 'the next request begins anew');
});
