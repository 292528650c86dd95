import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { keyArbitrary, queued } from '../../testing/commands.arbitrary.ts';
import type { Reply } from '../../../../lib/redis/reply.ts';
import { Store } from '../../store.ts';

const CONTEXT = { nowMs: 1, random: 0 };

function run(store: Store, words: readonly string[]): Reply {
  const { code, args } = queued(words);
  return store.executor.execute(code, args, CONTEXT);
}

test('SCAN returns every key that is present throughout, and ends although keys are created all the time', async () => {
  const stable = Array.from({ length: 25 }, (_, index) => `stable:${index}`);
  const changeArbitrary = fc.oneof(
    keyArbitrary.map((key) => ['SET', key, 'x']),
    keyArbitrary.map((key) => ['DEL', key]),
    fc.constantFrom(...stable).map((key) => ['SET', key, 'again']),
    fc.tuple(keyArbitrary, fc.constantFrom(...stable)).map(([from, to]) => ['RENAME', from, to]),
  );
  const turns = fc.array(fc.array(changeArbitrary, { maxLength: 4 }), { minLength: 1, maxLength: 10 });
  await fc.assert(
    fc.property(turns, fc.integer({ min: 1, max: 7 }), (changes, count) => {
      const store = new Store();
      for (const key of stable) run(store, ['SET', key, '1']);
      const seen = new Set<string>();
      let cursor = '0';
      let steps = 0;
      do {
        const reply = run(store, ['SCAN', cursor, 'COUNT', String(count)]);
        const [next, keys] = reply as [string, string[]];
        for (const key of keys) seen.add(key);
        for (const change of changes[steps % changes.length] ?? []) run(store, change);
        run(store, ['SET', `new:${steps}`, '1']);
        cursor = next;
        steps += 1;
        assert.ok(steps < 200, 'the scan does not end');
      } while (cursor !== '0');
      for (const key of stable) assert.ok(seen.has(key), `${key} is missing`);
    }),
    { numRuns: 100 },
  );
});
