import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';

test('an idle store returns the memory of deleted keys, although nobody calls the collector', () => {
  // In a process of its own, in which V8 begins no collection just because time has passed.
  const program = `
    import { Store } from ${JSON.stringify(import.meta.resolve('./store.ts'))};
    const store = new Store();
    const value = 'x'.repeat(30_000);
    for (let index = 0; index < 7_000; index += 1) store.put('' + index, value, 0);
    store.forgetSome();
    gc();
    const full = process.memoryUsage().arrayBuffers;
    store.clear();
    while (store.forgetSome());
    for (let turn = 0; turn < 400 && process.memoryUsage().arrayBuffers > full / 4; turn += 1) {
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
    console.log(process.memoryUsage().arrayBuffers / full);`;
  const args = ['--expose-gc', '--no-memory-reducer', '--input-type=module', '--eval', program];
  const share = Number(execFileSync(process.execPath, args, { encoding: 'utf8' }));
  assert.ok(share <= 1 / 4, `${share} of the memory is still taken`);
});
