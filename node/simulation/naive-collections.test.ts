import assert from 'node:assert/strict';
import { test } from 'node:test';
import { knownCommand } from '../src/kv/commands.ts';
import { RECORD_BYTES } from '../src/kv/limits.ts';
import { Store } from '../src/kv/store.ts';
import { drawCollectionRead, drawCollectionWrite } from './collection-calls.ts';
import { executeOnCollection, type NaiveCollection } from './naive-collections.ts';
import { Random } from './random.ts';

test('naive collections answer as the store does, and count as much in the quota', () => {
  const random = new Random(1);
  for (let run = 0; run < 30; run += 1) {
    const store = new Store();
    const twins = new Map<string, NaiveCollection>();
    for (let call = 0, nowMs = 1; call < 100; call += 1, nowMs += Number(random.chance(0.2))) {
      const value = 'v'.repeat(random.pick([1, 1, 110, 20_000]));
      const { code, args } = random.chance(0.3)
        ? drawCollectionRead(random, 'k')
        : drawCollectionWrite(random, 'k', value);
      const [key = '', ...rest] = args;
      const [reply, changed] = executeOnCollection(knownCommand(code).name, rest, nowMs, twins.get(key));
      if (changed?.elements.length === 0) twins.delete(key);
      else if (changed !== undefined) twins.set(key, changed);
      assert.deepEqual(store.execute(code, args, { nowMs, random: 0 }), reply);
      assert.equal(
        store.bytes,
        [...twins].reduce((sum, [name, { bytes }]) => sum + name.length + bytes + RECORD_BYTES, 0),
      );
    }
  }
});
