import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SubscriberCount } from '../codec/pubsub-message.ts';
import type { Peers } from './peers.ts';
import { SubscriberMoves } from './subscriber-moves.ts';
import { SubscriptionExchange } from './subscription-exchange.ts';
import { Subscriptions } from './subscriptions.ts';

const PEER = 2;
const DIRECT: SubscriberCount[] = [{ kind: 'channel', name: 'news', count: 1 }];
const BEHIND_GATEWAY: SubscriberCount[] = [...DIRECT, { kind: 'gateway', name: '', count: 1 }];

/** A replica with one peer, which has a subscriber of `news`. */
class Replica {
  isPeerSilent = false;
  busyPeers: number[] = [];
  readonly subscriptions = new Subscriptions();
  readonly exchange: SubscriptionExchange;
  readonly moves: SubscriberMoves;
  #nowMs = 0;

  constructor(counts: readonly SubscriberCount[]) {
    const peers: Peers = {
      send: (_, message) => {
        if (message.kind === 'subscriptions' && !this.isPeerSilent)
          this.exchange.confirm(PEER, message.number);
        return true;
      },
      nowMs: () => this.#nowMs,
      wake: () => undefined,
    };
    this.exchange = new SubscriptionExchange(this.subscriptions, peers);
    this.moves = new SubscriberMoves(this.subscriptions, this.exchange, peers);
    this.exchange.linkUp(PEER);
    this.exchange.receive(PEER, 1, counts);
  }

  get count(): number {
    return this.subscriptions.count('channel', 'news');
  }

  run(durationMs: number, hasLeader = true): void {
    for (const endMs = this.#nowMs + durationMs; this.#nowMs < endMs; this.#nowMs += 50) {
      this.moves.work(hasLeader, this);
      this.exchange.work();
    }
  }
}

test('a move lasts until a second has passed with a leader', () => {
  const replica = new Replica(BEHIND_GATEWAY);
  assert.equal(replica.moves.areInProgress, false);
  replica.moves.note();
  replica.run(2_500, false);
  assert.equal(replica.moves.areInProgress, true);
  replica.run(900);
  assert.equal(replica.moves.areInProgress, true);
  replica.run(200);
  assert.deepEqual([replica.moves.areInProgress, replica.count], [false, 1]);
});

test('a replica that stays without a leader drops its marker, and sets it again when it has one', () => {
  const replica = new Replica(BEHIND_GATEWAY);
  replica.moves.note();
  replica.run(3_100, false);
  assert.equal(replica.moves.areInProgress, false);
  replica.run(50);
  assert.equal(replica.moves.areInProgress, true);
  replica.run(1_100);
  assert.equal(replica.moves.areInProgress, false);
});

test('a move lasts for as long as a peer says so', () => {
  const replica = new Replica([{ kind: 'gateway', name: 'moving', count: 1 }]);
  replica.run(5_000);
  assert.equal(replica.moves.areInProgress, true);
  replica.exchange.receive(PEER, 2, [{ kind: 'gateway', name: 'moving', count: 0 }]);
  replica.run(50);
  assert.equal(replica.moves.areInProgress, false);
});

function afterMoveFromSilentPeer(counts: readonly SubscriberCount[], busyPeers: number[] = []): Replica {
  const replica = new Replica(counts);
  replica.busyPeers = busyPeers;
  replica.isPeerSilent = true;
  replica.moves.note();
  replica.run(1_100);
  return replica;
}

test('the subscribers of a peer that was silent during a move count again when it answers', () => {
  const replica = afterMoveFromSilentPeer(BEHIND_GATEWAY);
  assert.equal(replica.count, 0);
  replica.isPeerSilent = false;
  replica.run(500);
  assert.equal(replica.count, 1);
});

test('the subscribers of a silent peer are not subtracted again when its link goes down', () => {
  const replica = afterMoveFromSilentPeer(BEHIND_GATEWAY);
  replica.exchange.linkDown(PEER);
  assert.deepEqual([replica.count, replica.subscriptions.bytes], [0, 0]);
});

test('a silent peer keeps its subscribers if it is busy or serves no gateway', () => {
  assert.equal(afterMoveFromSilentPeer(BEHIND_GATEWAY, [PEER]).count, 1);
  assert.equal(afterMoveFromSilentPeer(DIRECT).count, 1);
});
