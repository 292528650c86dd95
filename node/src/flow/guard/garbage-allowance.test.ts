import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../lib/testing/eventually.ts';
import { BALLAST_PIECE_BYTES, type ExternalMemory, GarbageAllowance } from './garbage-allowance.ts';
import { ProcessMemory } from './process-memory.ts';

const MIB = 2 ** 20;

/** Collects when its memory has grown by 64 MiB since its lowest point, as V8 does. All sizes are in MiB. */
class Runtime implements ExternalMemory {
  collections = 0;
  ballast = 0;
  garbage = 0;
  garbageMax = 0;
  #lowest = 0;
  #nowMs = 0;
  readonly #allowance: GarbageAllowance;

  constructor(allowed: number) {
    this.#allowance = new GarbageAllowance(allowed * MIB, this);
  }

  externalBytes(): number {
    return (500 + this.garbage + this.ballast) * MIB;
  }

  setBallast(pieces: number): void {
    this.ballast = (pieces * BALLAST_PIECE_BYTES) / MIB;
  }

  run(seconds: number, garbagePerSecond: number): void {
    for (const endMs = this.#nowMs + 1000 * seconds; this.#nowMs < endMs; this.#nowMs += 10) {
      this.garbage += garbagePerSecond / 100;
      this.garbageMax = Math.max(this.garbageMax, this.garbage);
      this.#allowance.review(this.#nowMs);
      this.#lowest = Math.min(this.#lowest, this.garbage + this.ballast);
      if (this.garbage + this.ballast <= this.#lowest + 64) continue;
      this.garbage = 0;
      this.#lowest = this.ballast;
      this.collections += 1;
    }
  }
}

test('fast garbage is collected less than a third as often, and stays within the allowance', () => {
  const [plain, allowed] = [new Runtime(0), new Runtime(192)];
  plain.run(60, 200);
  allowed.run(60, 200);
  assert.ok(allowed.collections < plain.collections / 3, `${allowed.collections} of ${plain.collections}`);
  assert.ok(allowed.garbageMax <= 192 + 64, String(allowed.garbageMax));
});

test('short bursts with short pauses share the allowance', () => {
  const runtime = new Runtime(192);
  for (let burst = 0; burst < 20; burst += 1) {
    runtime.run(0.5, 200);
    runtime.run(5, 0);
  }
  assert.ok(runtime.collections <= 10, String(runtime.collections));
});

test('slow garbage gets no allowance', () => {
  const runtime = new Runtime(192);
  runtime.run(600, 50);
  assert.ok(runtime.garbageMax < 65, String(runtime.garbageMax));
});

test('bursts of any length do not add up, and the ballast is given back half a minute after each', () => {
  for (let seconds = 0.1; seconds < 3; seconds += 0.1) {
    const runtime = new Runtime(192);
    for (let burst = 0; burst < 10; burst += 1) {
      runtime.run(seconds, 200);
      runtime.run(31, 0);
      assert.equal(runtime.ballast, 0);
    }
    assert.ok(runtime.garbageMax <= 192 + 64 + 2, `${runtime.garbageMax} with bursts of ${seconds} s`);
  }
});

test('V8 counts the ballast and collects for it, although it takes no resident memory', async () => {
  const memory = new ProcessMemory();
  memory.collect();
  await eventually('the collection is counted', () => memory.collections > 0);
  const { collections } = memory;
  const [external, resident] = [memory.externalBytes(), memory.residentBytes()];
  memory.setBallast((192 * MIB) / BALLAST_PIECE_BYTES);
  assert.ok(memory.externalBytes() > external + 180 * MIB);
  await eventually('V8 collects', () => memory.collections > collections);
  assert.ok(memory.residentBytes() < resident + 64 * MIB);
  memory.setBallast(0);
  assert.ok(memory.externalBytes() < external + 32 * MIB);
});
