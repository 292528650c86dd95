import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OK } from '../../../lib/redis/reply.ts';
import { FUNCTION_SUBCOMMANDS } from '../commands/scripting/functions.ts';
import { gatewaysImage, GatewaysRestorer } from '../state/gateway-images.ts';
import { Store } from '../store.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import { OwnedSlots } from '../sharding/owned-slots.ts';
import { SPLIT_PENDING } from '../sharding/refusals.ts';

const CONTEXT = { nowMs: 1_000, random: 0.5 };
const OWNERSHIP = {
  shard: 0,
  slots: { first: 0, last: 8_191 },
  shards: [],
  isSweeping: false,
  needsJoin: false,
};

test('a write for all shards waits for a split to close, and a snapshot keeps the range that it covered', () => {
  const store = new Store();
  store.executor.execute(INTERNAL.openConnection, ['gateway', '1', '1', 'default', '1', '1'], CONTEXT);
  const replies = [true, false].map((isSplitPending) => {
    store.state.shard = new OwnedSlots(OWNERSHIP, isSplitPending);
    const tag = { handle: 1, position: 1, previous: 0, confirmed: 0 };
    return store.executor.beginInSession(tag, FUNCTION_SUBCOMMANDS.flush.code, ['FLUSH'], CONTEXT);
  });
  assert.deepEqual(replies, [SPLIT_PENDING, OK]);
  const { gateways } = new Store().state;
  const restorer = new GatewaysRestorer(gateways);
  for (const item of gatewaysImage(store.state.gateways)) restorer.restore(item);
  assert.equal(gateways.byHandle(1)?.lastHashSlot, 8_191);
});
