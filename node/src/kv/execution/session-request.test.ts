import assert from 'node:assert/strict';
import { test } from 'node:test';
import { restored, snapshotOf } from '../../storage/snapshot/format/testing/store-snapshots.ts';
import { Store } from '../store.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import { commandByName } from './registry.ts';
import { UNKEPT_READ } from './session-request.ts';

const CONTEXT = { nowMs: 1_000, random: 0.3 };

const READS = `GET text|MGET text text text|GETRANGE text 1 -1|BITCOUNT text|RANDOMKEY|SCAN 0|KEYS *|DBSIZE|TIME
LRANGE list 0 -1|LRANGE list 7 900|LPOS list 3|SORT_RO list LIMIT 0 3|DUMP list|DUMP hash|DUMP set|DUMP sorted
HGETALL hash|HRANDFIELD hash 5|HSCAN hash 0|HMGET hash 1 2|SMEMBERS set|SRANDMEMBER set -5|SSCAN set 0
SINTER set set|ZRANGE sorted 0 -1|ZRANDMEMBER sorted 3|ZSCAN sorted 0|ZUNION 1 sorted|OBJECT IDLETIME text`;

function parse(line: string): [code: number, args: string[]] {
  const [name = '', ...args] = line.split(' ');
  return [(commandByName(name) ?? assert.fail(name)).code, args];
}

function filled(size: number): Store {
  const store = new Store(undefined, 77);
  const numbers = Array.from({ length: size }, (_, index) => (index * 7919) % size);
  const pairs = numbers.map((number) => `${number} ${number}`).join(' ');
  const appends = Array<string>(5).fill(`APPEND text ${'t'.repeat(10 * size)}`);
  const lines = [`LPUSH list ${pairs}`, `SADD set ${pairs}`, `HSET hash ${pairs}`, `ZADD sorted ${pairs}`];
  for (const line of [...lines, ...appends]) store.executor.execute(...parse(line), CONTEXT);
  store.executor.execute(INTERNAL.openConnection, ['gateway', '1', '1', 'default', '1', '1'], CONTEXT);
  return store;
}

test('a logged read has the same outcome on a replica with another hash seed and other pages', () => {
  for (const size of [5, 1_000, 6_000]) {
    const original = filled(size);
    const stores = [original, restored(snapshotOf(original)).store];
    let previous = 0;
    for (const line of READS.split(/[|\n]/)) {
      const tag = { handle: 1, position: previous + 1, previous, confirmed: previous };
      const [first, second] = stores.map(({ executor }) =>
        executor.beginInSession(tag, ...parse(line), CONTEXT),
      );
      assert.deepEqual(first, second, line);
      if (first === UNKEPT_READ) continue;
      assert.deepEqual(first, original.executor.execute(...parse(line), CONTEXT), line);
      previous += 1;
    }
    assert.ok(previous > 10);
    assert.equal(stores[1]?.state.digest.text, original.state.digest.text);
  }
});

test('a logged read reports the keys that it has read, which client tracking needs', () => {
  const { executor, effects } = filled(1);
  effects.recordsKeys = true;
  effects.listener = () => undefined;
  executor.beginInSession(
    { handle: 1, position: 1, previous: 0, confirmed: 0 },
    ...parse('GET text'),
    CONTEXT,
  );
  assert.partialDeepStrictEqual(effects.gathered, [{ kind: 'command', args: ['text'] }]);
});
