import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandByName, knownCommand } from '../../src/kv/execution/registry.ts';
import { wrappedCommands } from '../../src/kv/wrappers/wrapped-commands.ts';
import { Store } from '../../src/kv/store.ts';
import {
  drawCollectionRead,
  drawCollectionWrite,
  drawGroupWrite,
  drawPatch,
} from '../clients/collection-calls.ts';
import { BIT_COMMANDS } from './naive-bits.ts';
import { COLLECTION_COMMANDS } from './naive-collections.ts';
import { GROUP_COMMANDS } from './naive-groups.ts';
import { HASH_COMMANDS } from './naive-hashes.ts';
import { NaiveStore } from './naive-store.ts';
import { Random } from '../random.ts';

test('the naive types answer, expire and count in the quota as those of the store do', () => {
  const random = new Random(1);
  const unused = new Map([...BIT_COMMANDS, ...COLLECTION_COMMANDS, ...HASH_COMMANDS, ...GROUP_COMMANDS]);
  for (let run = 0; run < 40; run += 1) {
    const store = new Store();
    const twin = new NaiveStore();
    for (let call = 0, nowMs = 1; call < 400; call += 1, nowMs += random.pick([0, 0, 0, 1, 200])) {
      store.state.timeMs = nowMs;
      twin.nowMs = nowMs;
      if (random.chance(0.03)) {
        const keysMax = random.integer(1, 5);
        assert.equal(store.expiry.expireDue(nowMs, keysMax), twin.expireDue(nowMs, keysMax));
      }
      const key = random.pick(['a', 'b']);
      const value = 'v'.repeat(random.pick([1, 1, 110, 20_000]));
      const { code, args } = random.chance(0.3)
        ? drawCollectionRead(random, key)
        : random.chance(0.2)
          ? drawGroupWrite(random, value)
          : (random.chance(0.03) ? drawPatch : drawCollectionWrite)(random, key, value);
      for (const each of [{ code }, ...wrappedCommands(code, args)]) unused.delete(each.code);
      const { name } = knownCommand(code);
      assert.deepEqual(
        [
          name,
          store.executor.execute(code, args, { nowMs, random: 0 }),
          store.quota.usedBytes,
          store.state.revision,
        ],
        [name, twin.execute(code, args, nowMs), twin.bytes, twin.revision],
      );
    }
    for (const { key, value, expiryMs = Infinity } of twin.contents())
      assert.equal(store.keyspace.tryGetString(key) ?? '', expiryMs > twin.nowMs ? value : '');
  }
  assert.deepEqual([...unused.values()], []);
});

for (const [length, isLarge] of [
  [110, false],
  [3_000, true],
] as const)
  test(`a hash with a value of ${length} bytes ${isLarge ? 'keeps' : 'drops'} its expired field in both stores`, () => {
    const [store, twin] = [new Store(), new NaiveStore()];
    for (const [nowMs, name, ...args] of [
      [1, 'HSET', 'a', 'long', 'v'.repeat(length), 'brief', 'v'],
      [1, 'HPEXPIRE', 'a', '10', 'FIELDS', '1', 'brief'],
      [100, 'HSET', 'a', 'new', 'v'],
    ] as const) {
      const { code } = commandByName(name) ?? assert.fail(name);
      store.state.timeMs = twin.nowMs = nowMs;
      assert.deepEqual(
        store.executor.execute(code, args, { nowMs, random: 0 }),
        twin.execute(code, args, nowMs),
      );
    }
    assert.deepEqual([store.state.revision, twin.revision], [3, 3]);
    assert.equal(store.expiry.expireDue(100, 5), twin.expireDue(100, 5));
    assert.deepEqual([store.state.revision, twin.revision], isLarge ? [4, 4] : [3, 3]);
  });
