import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Topic } from '../../lib/gateway-protocol/topics.ts';
import { commandByName } from '../kv/execution/registry.ts';
import { OwnedSlots } from '../kv/sharding/owned-slots.ts';
import { Store } from '../kv/store.ts';
import { INTERNAL } from '../kv/wrappers/internal-codes.ts';
import { BALLOT_NONE } from '../paxos/ballot.ts';
import { Broker } from './broker.ts';
import { ResumableSubscriber } from './resumable-subscriber.ts';
import { isSavedSubscriptions, type SavedSubscriptions } from './saved-subscriptions.ts';

const NEWS: Topic = ['channel', 'news'];

/** A store with message logging, whose log the test applies. */
class Replica {
  readonly position = { applied: 0, historySlot: 0, epoch: BALLOT_NONE, isPrimary: true };
  readonly store = new Store();
  readonly broker = new Broker(
    this.store,
    { send: () => false, nowMs: () => 0, wake: () => undefined },
    { position: this.position, isReplaying: () => false, delivered: () => undefined },
  );

  constructor() {
    this.applySlot('LOG 1');
  }

  applySlot(...lines: string[]): void {
    this.position.applied += 1;
    this.position.historySlot += 1;
    for (const [name = '', ...args] of lines.map((line) => line.split(' '))) {
      const code = name === 'LOG' ? INTERNAL.logMessages : (commandByName(name)?.code ?? assert.fail(name));
      this.store.executor.execute(code, args, { nowMs: 0, random: 0 });
      this.store.effects.release();
    }
  }

  subscribe(topics: readonly Topic[], from?: SavedSubscriptions) {
    const heard: string[] = [];
    const saved: SavedSubscriptions[] = [];
    const subscriber = new ResumableSubscriber(this.broker, {
      send: ({ payload }, matches, bookmark) => {
        heard.push(matches.map((pattern) => `${pattern ?? ''}${payload}`).join());
        if (bookmark.saved !== undefined) saved.push(bookmark.saved);
      },
      sendBookmark: (bookmark) => void saved.push(bookmark.saved ?? assert.fail()),
      invalidate: () => undefined,
      missedMessages: () => void heard.push('closed'),
    });
    if (from !== undefined) subscriber.holdAt(from);
    for (const [kind, name] of topics) subscriber.subscribe(kind, name);
    return { subscriber, heard, saved };
  }

  resume(saved: SavedSubscriptions | undefined, topics: readonly Topic[] = [NEWS]): string[] | 'refused' {
    assert(isSavedSubscriptions(saved));
    const { subscriber, heard } = this.subscribe(topics, saved);
    return subscriber.replay() === 'done' ? heard : 'refused';
  }
}

test('a subscriber continues after any of its messages, also in the middle of a slot', () => {
  const [first, second] = [new Replica(), new Replica()];
  const topics: Topic[] = [NEWS, ['pattern', 'n*'], ['shard', 'news']];
  const { heard, saved } = first.subscribe(topics);
  for (const replica of [first, second]) {
    // Only the first replica has a listener, and so only it derives keyspace notifications.
    replica.store.state.definitions.set('setting', 'notify-keyspace-events', 'KEA');
    replica.applySlot('SET key value', 'PUBLISH news 1', 'PUBLISH other 0', 'PUBLISH note 2');
    replica.applySlot('SPUBLISH news 3', 'PUBLISH news 4');
  }
  const all = ['1,n*1', 'n*2', '3', '4,n*4'];
  assert.deepEqual(heard, all);
  for (const index of all.keys()) assert.deepEqual(second.resume(saved[index], topics), all.slice(index + 1));
});

test('a subscriber cannot continue across messages that the replica does not know', () => {
  const gaps: Readonly<Record<string, (replica: Replica) => void>> = {
    'too many': (replica) => replica.applySlot(...Array.from({ length: 20 }, () => 'PUBLISH news x')),
    'too large': (replica) => replica.applySlot(`PUBLISH news ${'x'.repeat(4_000)}`),
    'logging ended': (replica) => replica.applySlot('LOG 0'),
    'logging was interrupted': (replica) => replica.applySlot('LOG 0', 'LOG 1'),
    snapshot: (replica) => replica.broker.attach(replica.store),
  };
  for (const [name, makeGap] of Object.entries(gaps)) {
    const replica = new Replica();
    replica.broker.logged.history.bytesMax = 4_000;
    const { saved } = replica.subscribe([NEWS]).subscriber.bookmark;
    assert.deepEqual(replica.resume(saved), []);
    makeGap(replica);
    assert.equal(replica.resume(saved), 'refused', `SubscriberMissesNothing: ${name}`);
  }
  assert.equal(new Replica().resume({ slot: 9, count: 0, topics: [NEWS] }), 'refused');
});

test('a resumption may take many turns, and the messages of that time follow in order', () => {
  const replica = new Replica();
  const patterns = Array.from({ length: 200 }, (_, index): Topic => ['pattern', `x*:${index}:*`]);
  const channel = 'x'.repeat(1_000);
  const { saved } = replica.subscribe([NEWS]).subscriber.bookmark;
  const { subscriber, heard } = replica.subscribe([['channel', channel]], saved);
  const published: string[] = [];
  const publish = (): void => {
    replica.applySlot(`PUBLISH ${channel} ${published.length}`);
    published.push(String(published.length));
  };
  for (const [index, topic] of patterns.entries()) {
    subscriber.subscribe(...topic);
    if (index % 5 === 0) publish();
  }
  subscriber.advance();
  assert.deepEqual(heard, []);
  assert.equal(subscriber.replay(), 'unfinished');
  do publish();
  while (subscriber.replay() === 'unfinished');
  publish();
  assert.deepEqual(heard, published);
  assert.deepEqual(subscriber.takeChanges(subscriber.bookmark), []);
});

test('a bookmark covers the changes before it, and each change is taken once', () => {
  const { subscriber } = new Replica().subscribe([NEWS, ['channel', '__keyspace@0__:a']]);
  const first = subscriber.bookmark;
  subscriber.unsubscribe(...NEWS);
  assert.deepEqual(subscriber.takeChanges(first), [[...NEWS, true]]);
  assert.deepEqual(subscriber.takeChanges(first), []);
  assert.deepEqual(subscriber.takeChanges(subscriber.bookmark), [[...NEWS, false]]);
  assert.equal(subscriber.changeBytes, 0);
});

test('the position of an idle subscriber keeps up with other channels, and with a restarted replica', () => {
  const [replica, restarted] = [new Replica(), new Replica()];
  replica.broker.logged.history.bytesMax = 4_000;
  const { saved } = replica.subscribe([NEWS]);
  for (let count = 0; count < 50; count += 1) {
    for (const each of [replica, restarted]) each.applySlot('PUBLISH other x');
    replica.broker.logged.work(0);
  }
  assert.deepEqual(replica.resume(saved.at(-1)), []);
  restarted.broker.attach(restarted.store);
  for (const each of [replica, restarted]) each.applySlot('SET key value');
  replica.broker.logged.work(1_000);
  assert.deepEqual(restarted.resume(saved.at(-1)), []);
});

test('notifications, invalidations and very long names make a subscriber not resumable', () => {
  const { subscriber } = new Replica().subscribe([NEWS]);
  const topics: Topic[] = [
    ...['__keyspace@0__:a', '__redis__:invalidate', 'x'.repeat(70_000)].map((name): Topic => [
      'channel',
      name,
    ]),
    ...['*', '__key*', '[_]_keyevent@0__:del', '\\__key*', '__keyevent@*'].map((name): Topic => [
      'pattern',
      name,
    ]),
  ];
  for (const topic of topics) {
    subscriber.subscribe(...topic);
    assert.equal(subscriber.bookmark.isResumable, false);
    assert.equal(isSavedSubscriptions({ slot: 1, count: 1, topics: [topic] }), false);
    subscriber.unsubscribe(...topic);
    assert.equal(subscriber.bookmark.isResumable, true);
  }
});

test('without message logging, a resumable subscriber is disconnected and a new one is not resumable', () => {
  const replica = new Replica();
  const { heard } = replica.subscribe([NEWS]);
  replica.applySlot('LOG 0');
  assert.deepEqual(heard, ['closed']);
  assert.equal(replica.subscribe([NEWS]).subscriber.bookmark.isResumable, false);
});

test('malformed saved subscriptions are rejected', () => {
  const lists = [
    null,
    [],
    [null],
    [['redirect', '1']],
    [['channel', 1]],
    [['channel', '€']],
    [['pattern', 'x'.repeat(5_000)]],
  ];
  const values = [
    null,
    'x',
    { slot: 1, count: 0 },
    { slot: 1, count: 0, topicCount: 0, shardChannels: 0 },
    { slot: 0.5, count: 0, topics: [NEWS] },
    ...lists.map((topics) => ({ slot: 1, count: 0, topics })),
  ];
  assert.deepEqual(values.filter(isSavedSubscriptions), []);
});

test('a standby delivers no message, but a subscriber can continue there after a switchover', () => {
  const [primary, standby] = [new Replica(), new Replica()];
  const [moving, leftOver] = [primary.subscribe([NEWS]), standby.subscribe([NEWS])];
  Object.assign(standby.position, { applied: 500, isPrimary: false });
  for (const replica of [primary, standby]) replica.applySlot('PUBLISH news a', 'PUBLISH news b');
  assert.deepEqual(new Set(leftOver.heard), new Set(['closed']));
  standby.position.isPrimary = true;
  standby.applySlot('PUBLISH news c');
  assert.deepEqual(standby.resume(moving.saved[0]), ['b', 'c']);
});

test('the position of a subscriber stays before the handover of one of its shard channels', () => {
  const replica = new Replica();
  const { subscriber, heard, saved } = replica.subscribe([
    ['shard', 'a'],
    ['shard', 'b'],
  ]);
  replica.applySlot('SPUBLISH a 1');
  const lowerHalf = {
    shard: 0,
    slots: { first: 0, last: 8_191 },
    shards: [],
    isSweeping: false,
    needsJoin: false,
  };
  replica.store.state.shard = new OwnedSlots(lowerHalf, true);
  replica.applySlot('SPUBLISH b 2');
  subscriber.advance();
  subscriber.unsubscribe('shard', 'b');
  assert.deepEqual([heard, saved.map(({ slot }) => slot), subscriber.bookmark.saved?.slot], [['1'], [2], 2]);
  assert.equal(subscriber.isDisplaced, true);
});
