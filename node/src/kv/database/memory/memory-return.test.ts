import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { THOROUGH_ONLY } from '../../../../lib/testing/thorough.ts';

test('an idle store returns the memory of deleted keys, although nobody calls the collector', () => {
  // Runs in a separate process, in which V8 does not start garbage collections on a timer.
  const program = `
    import { Store } from ${JSON.stringify(import.meta.resolve('../../store.ts'))};
    const store = new Store();
    const value = 'x'.repeat(30_000);
    for (let index = 0; index < 7_000; index += 1) store.keyspace.put('' + index, value, 0);
    store.reclaimer.reclaim();
    gc();
    const full = process.memoryUsage().arrayBuffers;
    store.keyspace.clear();
    while (store.reclaimer.reclaim());
    for (let turn = 0; turn < 400 && process.memoryUsage().arrayBuffers > full / 4; turn += 1) {
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
    console.log(process.memoryUsage().arrayBuffers / full);`;
  const args = ['--expose-gc', '--no-memory-reducer', '--input-type=module', '--eval', program];
  const share = Number(execFileSync(process.execPath, args, { encoding: 'utf8' }));
  assert.ok(share <= 1 / 4, `${share} of the memory is still taken`);
});

/**
 * Runs a program that calls `note` at each stage, in a separate process so that nothing else affects its
 * memory.
 */
function assertMemoryFollowsSize(stages: string): void {
  const program = `
    import { commandByName } from ${JSON.stringify(import.meta.resolve('../../execution/registry.ts'))};
    import { Store } from ${JSON.stringify(import.meta.resolve('../../store.ts'))};
    const memory = () => (gc(), gc(), process.memoryUsage().arrayBuffers);
    const store = new Store();
    const run = (name, ...args) => store.executor.execute(commandByName(name).code, args, { nowMs: 1, random: 0 });
    // The data size includes an expiry time for every key.
    const set = (key, bytes) => run('SET', key, 'x'.repeat(bytes), 'EX', '1000');
    // The list of recent deletions is not data. Once it is full, it must not grow any more.
    for (let count = 0; count < 251_000; count += 1) run('SET', 'key', ''), run('DEL', 'key');
    while (store.reclaimer.reclaim());
    const empty = memory();
    const ratios = [];
    const note = () => {
      while (store.reclaimer.reclaim());
      ratios.push((memory() - empty) / store.quota.usedBytes);
    };
    const keys = Array.from({ length: 150_000 }, (_, index) => 'key:' + (Math.imul(index, 0x9e3779b1) >>> 0));
    ${stages}
    console.log(JSON.stringify(ratios));`;
  const args = ['--expose-gc', '--input-type=module', '--eval', program];
  const ratios = JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' })) as number[];
  assert.ok(
    ratios.every((ratio) => ratio > 0.9 && ratio < 1.1),
    `memory is ${ratios.join(', ')} times the size`,
  );
}

for (const [order, valueBytes, list] of [
  ['all over', 256, 'keys.map((_, index) => keys[(index * 7919) % keys.length])'],
  ['in their order', 8, 'keys.toSorted()'],
  ['oldest first', 8, 'keys'],
] as const) {
  test(
    `memory stays within a tenth of the size while keys are deleted ${order}, and when they come again`,
    THOROUGH_ONLY,
    () => {
      assertMemoryFollowsSize(`
      const fill = () => keys.forEach((key) => set(key, ${valueBytes}));
      fill();
      for (const [index, key] of ${list}.slice(0, 120_001).entries()) {
        run('DEL', key);
        if (index % 20_000 === 0) note();
      }
      fill();
      note();`);
    },
  );
}

test('memory stays within a tenth of the size after a large collection is deleted', THOROUGH_ONLY, () => {
  assertMemoryFollowsSize(`
    for (const [index, key] of keys.entries()) {
      run('HSET', 'hash', key, 'x'.repeat(500));
      if (index % 10 === 0) set(key, 100);
    }
    run('DEL', 'hash');
    note();`);
});
