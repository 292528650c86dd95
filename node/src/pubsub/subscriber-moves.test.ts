import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SubscriberCount } from '../codec/pubsub-message.ts';
import type { Peers } from './peers.ts';
import { SubscriberMoves } from './subscriber-moves.ts';
import { SubscriptionExchange } from './subscription-exchange.ts';
import { placeholder, Subscriptions } from './subscriptions.ts';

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

const NEWS = { isSharded: false, channel: 'news', payload: '' };
const OTHER = { ...NEWS, channel: 'other' };

/** A replica that has run for long enough to have seen every move from its beginning. */
function settled(): Replica {
  const replica = new Replica(BEHIND_GATEWAY);
  replica.run(1_100);
  return replica;
}

function arrive({ moves, subscriptions }: Replica): void {
  moves.note('arriving');
  subscriptions.add('channel', 'news', placeholder());
  assert.equal(moves.isCounted(NEWS), false);
  moves.note('arrived');
}

/** Returns the counts with which a waiting `PUBLISH` has been answered. */
function publish(replica: Replica): number[] {
  const counts: number[] = [];
  assert.equal(replica.moves.isCounted(NEWS), false);
  replica.moves.whenCounted(NEWS, () => counts.push(replica.count));
  return counts;
}

test('PUBLISH waits until a subscriber has arrived, and only on its channels', () => {
  const replica = settled();
  const gone = BEHIND_GATEWAY.map((each) => ({ ...each, count: 0 }));
  const markers = ['moving', 'left'].map((name) => ({ kind: 'gateway', name, count: 1 }) as const);
  replica.exchange.receive(PEER, 2, [...markers, ...gone]);
  const counts = publish(replica);
  replica.run(200);
  assert.deepEqual([counts, replica.moves.isCounted(OTHER)], [[], true]);
  arrive(replica);
  replica.run(50);
  assert.deepEqual([counts, replica.moves.areInProgress], [[1], true]);
});

test('PUBLISH waits for the subscribers of a lost peer, also after a long time without a leader', () => {
  const replica = settled();
  replica.moves.note();
  replica.exchange.linkDown(PEER);
  replica.run(10_000, false);
  const counts = publish(replica);
  replica.run(200);
  arrive(replica);
  replica.run(50);
  assert.deepEqual(counts, [1]);
});

test('PUBLISH waits only for a second for a subscriber that never arrives', () => {
  const replica = settled();
  replica.moves.note();
  replica.exchange.linkDown(PEER);
  const counts = publish(replica);
  replica.run(1_100);
  assert.deepEqual([counts, replica.moves.isCounted(NEWS)], [[0], true]);
});

test('PUBLISH counts a subscriber once that has left a silent peer', () => {
  const replica = settled();
  replica.isPeerSilent = true;
  arrive(replica);
  const counts = publish(replica);
  replica.run(600);
  assert.deepEqual(counts, [1]);
  replica.isPeerSilent = false;
  replica.run(350);
  assert.deepEqual([replica.count, replica.moves.isCounted(NEWS)], [2, false]);
});

test('a replica that has just started does not know which channels a move affects', () => {
  const replica = new Replica([{ kind: 'gateway', name: 'moving', count: 1 }]);
  assert.equal(replica.moves.isCounted(OTHER), false);
});
