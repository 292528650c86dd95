import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandByName } from '../../kv/execution/registry.ts';
import { OwnedSlots } from '../../kv/sharding/owned-slots.ts';
import { Store } from '../../kv/store.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { pressureRefusal } from './pressure-refusal.ts';

test('a replica that is low on memory refuses only the writes of its own shard', () => {
  const store = new Store();
  const { code } = commandByName('SET') ?? assert.fail();
  const isRefused = (key: string): boolean => pressureRefusal(store, code, [key, '1']) instanceof ErrorReply;
  assert.deepEqual(['bar', 'foo'].map(isRefused), [true, true]);
  const slots = { first: 0, last: 8_191 };
  store.state.shard = new OwnedSlots(
    { shard: 0, slots, shards: [], isSweeping: false, needsJoin: false },
    false,
  );
  assert.deepEqual(['bar', 'foo'].map(isRefused), [true, false]);
});
