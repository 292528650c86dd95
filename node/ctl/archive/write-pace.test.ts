import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WritePace } from './write-pace.ts';

/** Each write has 64 KiB. */
function slownessOf(...runs: readonly (readonly [writes: number, ms: number])[]): string | undefined {
  const pace = new WritePace();
  for (const [writes, ms] of runs) for (let index = 0; index < writes; index += 1) pace.wrote(65_536, ms);
  return pace.slowness;
}

test('a destination that stalls or trickles is named, also after it has taken the rest of the buffers', () => {
  assert.match(
    slownessOf([127, 0], [1, 35_000], [60, 0]) ?? '',
    /^one write took 35 s, and a replica aborts/,
  );
  assert.match(slownessOf([60, 1_000]) ?? '', /^it accepted 64(?:\.0)? KiB\/s/);
});

test('a destination that keeps up is not blamed, however long the backup takes', () => {
  assert.equal(slownessOf([10_000, 400]), undefined);
  assert.equal(slownessOf([1, 25_000], [2_000, 1]), undefined);
  const part = [
    [127, 0],
    [1, 15_000],
  ] as const;
  assert.equal(slownessOf(...part, ...part, ...part, ...part), undefined);
});
