import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Topic } from '../../lib/gateway-protocol/topics.ts';
import { commandByName } from '../kv/execution/registry.ts';
import { OwnedSlots } from '../kv/sharding/owned-slots.ts';
import { countRelayGap } from '../kv/state/relay-cursors.ts';
import { Store } from '../kv/store.ts';
import { INTERNAL } from '../kv/wrappers/internal-codes.ts';
import { BALLOT_NONE } from '../paxos/ballot.ts';
import { VERSION } from '../paxos/cluster-version.ts';
import { Broker } from './broker.ts';
import { ResumableSubscriber } from './resumable-subscriber.ts';
import { isSavedSubscriptions, type SavedSubscriptions } from './saved-subscriptions.ts';

const NEWS: Topic = ['channel', 'news'];

/** A store with message logging, whose log the test applies. */
class Replica {
  readonly position = { applied: 0, historySlot: 0, epoch: BALLOT_NONE, isPrimary: true };
  /** The name of a command whose effects overflow. */
  overflowsAt: string | undefined;
  readonly store = new Store();
  readonly broker = new Broker(
    this.store,
    { send: () => false, nowMs: () => 0, wake: () => undefined },
    { position: this.position, isReplaying: () => false },
  );

  constructor(version = VERSION) {
    this.store.state.agreedVersion = version;
    this.applySlot('LOG 1');
  }

  applySlot(...lines: string[]): void {
    this.position.applied += 1;
    this.position.historySlot += 1;
    for (const [name = '', ...args] of lines.map((line) => line.split(' '))) {
      const code = name === 'LOG' ? INTERNAL.logMessages : (commandByName(name)?.code ?? assert.fail(name));
      this.store.executor.execute(code, args, { nowMs: 0, random: 0 });
      if (name === this.overflowsAt) this.store.effects.add({ kind: 'overflow' });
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
    replica.broker.logged.limitTo(4_000);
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
  const { subscriber } = new Replica().subscribe([NEWS, ['channel', '__redis__:invalidate']]);
  const first = subscriber.bookmark;
  subscriber.unsubscribe(...NEWS);
  assert.deepEqual(subscriber.takeChanges(first), [[...NEWS, true]]);
  assert.deepEqual(subscriber.takeChanges(first), []);
  assert.deepEqual(subscriber.takeChanges(subscriber.bookmark), [[...NEWS, false]]);
  assert.equal(subscriber.changeBytes, 0);
});

test('the position of an idle subscriber keeps up with other channels, and with a restarted replica', () => {
  const [replica, restarted] = [new Replica(), new Replica()];
  replica.broker.logged.limitTo(4_000);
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

test('invalidations, very long names and notifications at version 6 make a subscriber not resumable', () => {
  const { subscriber } = new Replica(6).subscribe([NEWS]);
  const unsaved = ['__redis__:invalidate', 'x'.repeat(70_000)].map((name): Topic => ['channel', name]);
  const topics: Topic[] = [
    ...unsaved,
    ['channel', '__keyspace@0__:a'],
    ...['*', '__key*', '[_]_keyevent@0__:del', '\\__key*', '__keyevent@*'].map((name): Topic => [
      'pattern',
      name,
    ]),
  ];
  for (const topic of topics) {
    subscriber.subscribe(...topic);
    assert.equal(subscriber.bookmark.isResumable, false);
    assert.equal(isSavedSubscriptions({ slot: 1, count: 1, topics: [topic] }), !unsaved.includes(topic));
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
    [['pattern', 'x'.repeat(70_000)]],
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

const SETS: Topic = ['channel', '__keyevent@0__:set'];

function notifying(version = VERSION): Replica {
  const replica = new Replica(version);
  replica.store.state.definitions.set('setting', 'notify-keyspace-events', 'E$');
  return replica;
}

test('a subscriber continues after any notification, at a replica that had no listener or was a standby', () => {
  for (const isPrimary of [true, false]) {
    const [first, second] = [notifying(), notifying()];
    second.position.isPrimary = isPrimary;
    const { heard, saved } = first.subscribe([['pattern', '*']]);
    for (const replica of [first, second]) {
      replica.applySlot('MSET a 1 b 1', 'PUBLISH news c', 'SET d 1');
      replica.applySlot('PUBLISH __keyevent@0__:set e', 'SET f 1');
    }
    const all = ['*a', '*b', '*c', '*d', '*e', '*f'];
    assert.deepEqual(heard, all);
    for (const index of all.keys())
      assert.deepEqual(second.resume(saved[index], [['pattern', '*']]), all.slice(index + 1));
  }
});

test('changes of keys are recorded only while notifications and message logging are both on', () => {
  assert.equal(new Replica().store.effects.recordsKeys, false);
  const replica = notifying();
  assert.equal(replica.store.effects.recordsKeys, true);
  replica.applySlot('LOG 0');
  assert.equal(replica.store.effects.recordsKeys, false);
});

test('a burst of notifications displaces no published message', () => {
  const replica = notifying();
  replica.broker.logged.limitTo(4_000);
  const [news, sets] = [NEWS, SETS].map((topic) => replica.subscribe([topic]).subscriber.bookmark.saved);
  replica.applySlot('PUBLISH news a', ...Array.from({ length: 50 }, () => 'SET key 1'), 'PUBLISH news b');
  assert.deepEqual([replica.resume(news), replica.resume(sets, [SETS])], [['a', 'b'], 'refused']);
});

test('an overflow at one replica is a gap for notifications there, and moves no published message', () => {
  const [whole, overflowing] = [notifying(), notifying()];
  const [news, sets] = [whole.subscribe([NEWS]), whole.subscribe([SETS])];
  const [otherNews, otherSets] = [overflowing.subscribe([NEWS]), overflowing.subscribe([SETS])];
  overflowing.overflowsAt = 'MSET';
  for (const replica of [whole, overflowing])
    replica.applySlot('MSET a 1 b 1', 'PUBLISH news 1', 'SET c 1', 'PUBLISH news 2', 'SET d 1');
  assert.deepEqual([otherNews.heard, otherSets.heard[0]], [['1', '2'], 'closed']);
  assert.deepEqual(otherNews.saved, news.saved);
  for (const saved of sets.saved)
    assert.equal(overflowing.resume(saved, [SETS]), 'refused', 'SubscriberMissesNothing');
  for (const replica of [whole, overflowing]) replica.applySlot('SET e 1', 'SET f 1');
  assert.deepEqual(overflowing.resume(sets.saved.at(-2), [SETS]), ['f']);
});

test('the command that enables notifications has the same ones at a replica that recorded keys anyway', () => {
  const replica = new Replica();
  const { heard } = replica.subscribe([SETS]);
  const { store, broker } = replica;
  broker.setMonitored(true);
  store.executor.execute(commandByName('SET')?.code ?? assert.fail(), ['a', '1'], { nowMs: 0, random: 0 });
  store.state.definitions.set('setting', 'notify-keyspace-events', 'E$');
  store.effects.release();
  replica.applySlot('SET b 1');
  assert.deepEqual(heard, ['b']);
});

test('a subscriber of notifications becomes resumable with version 7, but not from an earlier position', () => {
  const [first, second] = [notifying(6), notifying(6)];
  const [news, sets] = [first.subscribe([NEWS]), first.subscribe([SETS])];
  for (const replica of [first, second]) replica.applySlot('PUBLISH news 1', 'SET a 1', 'PUBLISH news 2');
  assert.deepEqual([news.saved.map(({ count }) => count), sets.saved], [[1, 2], []]);
  for (const replica of [first, second]) {
    replica.store.state.agreedVersion = 7;
    replica.applySlot('SET b 1', 'SET c 1');
  }
  assert.deepEqual(sets.heard, ['a', 'b', 'c']);
  assert.deepEqual(second.resume(sets.saved[0], [SETS]), ['c']);
  assert.equal(
    second.resume({ slot: 2, count: 1, topics: [SETS] }, [SETS]),
    'refused',
    'SubscriberMissesNothing',
  );
});

test('notifications that another shard has lost are a gap only for their subscribers', () => {
  const replica = notifying();
  const [news, sets] = [NEWS, SETS].map((topic) => replica.subscribe([topic]).subscriber.bookmark.saved);
  countRelayGap(replica.store.state.definitions, 'events');
  assert.deepEqual([replica.resume(news), replica.resume(sets, [SETS])], [[], 'refused']);
});

test('a large message keeps only its own subscribers from continuing', () => {
  const replica = new Replica();
  replica.broker.logged.limitTo(4_000);
  const topics: Topic[] = [NEWS, ['channel', 'large'], ['pattern', 'l*']];
  const saved = topics.map((topic) => replica.subscribe([topic]).subscriber.bookmark.saved);
  const large = [3_700, 9_000].map((length) => `PUBLISH large ${'x'.repeat(length)}`);
  replica.applySlot('PUBLISH news a', ...large, 'PUBLISH news b');
  assert.deepEqual(
    saved.map((each, index) => replica.resume(each, topics.slice(index, index + 1))),
    [['a', 'b'], 'refused', 'refused'],
  );
  replica.applySlot(`PUBLISH ${'x'.repeat(9_000)} c`);
  assert.equal(replica.resume(saved[0]), 'refused', 'not even the channel fits');
});
