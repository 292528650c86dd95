import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ALL_SLOTS } from '../../lib/sharding/ownership.ts';
import type { SubscriptionKind } from '../codec/pubsub-message.ts';
import { commandByName } from '../kv/execution/registry.ts';
import { OwnedSlots } from '../kv/sharding/owned-slots.ts';
import { Store } from '../kv/store.ts';
import { BALLOT_NONE } from '../paxos/ballot.ts';
import { Broker } from './broker.ts';

const SET_EVENTS = '__keyevent@0__:set';

/** A replica that has keyspace notifications, and then becomes part of a shard. */
class ShardReplica {
  readonly store = new Store();
  readonly broker: Broker;
  readonly #position = { applied: 0, historySlot: 0, epoch: BALLOT_NONE, isPrimary: true };

  constructor(shard: number) {
    const { state } = this.store;
    const ownership = { shard, slots: ALL_SLOTS, shards: [], isSweeping: false, needsJoin: false };
    state.definitions.set('setting', 'notify-keyspace-events', 'EA');
    this.broker = new Broker(
      this.store,
      { send: () => false, nowMs: () => 0, wake: () => undefined },
      { position: this.#position, isReplaying: () => false },
    );
    state.shard = new OwnedSlots(ownership, false);
    this.broker.noteOwnershipChange();
  }

  apply(name: string, ...args: string[]): void {
    this.#position.historySlot += 1;
    this.store.executor.execute(commandByName(name)?.code ?? assert.fail(), args, { nowMs: 0, random: 0 });
    this.store.effects.release();
  }

  subscribe(kind: SubscriptionKind, name: string): string[] {
    const heard: string[] = [];
    this.broker.subscribe(kind, name, {
      receive: ({ payload }) => void heard.push(payload),
      invalidate: () => undefined,
      missedMessages: () => void heard.push('closed'),
    });
    return heard;
  }
}

for (const [shard, relayed] of [
  [0, ['hello']],
  [1, ['unheard', 'heard', 'hello']],
] as const) {
  test(`shard ${shard} delivers notifications only while a client listens, and relays the same either way`, () => {
    const replica = new ShardReplica(shard);
    replica.apply('SET', 'unheard', '1');
    assert.equal(replica.broker.counts.messages, 0);
    const heard = replica.subscribe('channel', SET_EVENTS);
    replica.apply('SET', 'heard', '1');
    replica.apply('PUBLISH', 'news', 'hello');
    assert.deepEqual(heard, ['heard']);
    const { messages } = replica.broker.outgoing.read({ slot: 1, count: 0 }, true);
    assert.deepEqual(
      messages.map(({ payload }) => payload),
      relayed,
    );
  });
}

test('notifications that a shard loses only for the others do not disconnect its subscribers', () => {
  const replica = new ShardReplica(1);
  const heard = replica.subscribe('shard', 'news');
  replica.apply('SET', 'key', '1');
  replica.store.effects.add({ kind: 'overflow' });
  replica.store.effects.release();
  assert.deepEqual(heard, []);
  assert.equal(replica.broker.outgoing.read({ slot: 1, count: 0 }, true).gap, 'events');
});
