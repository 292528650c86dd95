/** Watches and numbered databases. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Recorder } from './testing/recorder.ts';
import { WatchedStore } from './testing/watched-store.ts';
import type { WatchRequest } from './watch.ts';

const KIB = 1024;

function record(watched: WatchedStore, request: Partial<WatchRequest>, room = Infinity) {
  const recorder = new Recorder();
  recorder.room = room;
  const watch = watched.watch(recorder, request);
  const drain = (): void => {
    recorder.room = Infinity;
    watched.hub.wake(watch);
    watched.settle();
  };
  const ends = (): string[] => recorder.ends.map(({ end }) => `${end.code} ${end.resumeFrom}`);
  return { recorder, watch, drain, ends, story: () => recorder.story() };
}

test('a watch gets the changes of its database only, live and from the history', () => {
  const watched = new WatchedStore();
  const requests = [0, 1, 15].flatMap((database) => [{ database }, { database, key: 'a', isPrefix: false }]);
  const live = requests.map((request) => record(watched, request));
  watched.run('SET', 'a', 'zero');
  watched.runIn(1, 'SET', 'a', 'one');
  watched.runIn(1, 'FLUSHDB');
  watched.run('MOVE', 'a', '15');
  watched.runIn(15, 'HSET', 'h', 'field', 'value');
  const late = requests.map((request) => record(watched, { ...request, from: 1 }));
  watched.settle();
  const [zero, one] = [
    ['1:a=zero', '4:delete a(zero)'],
    ['2:a=one', '3:clear'],
  ];
  for (const watches of [live, late]) {
    assert.deepEqual(
      watches.map(({ story }) => story()),
      [zero, zero, one, one, ['4:a=zero', '5:h='], ['4:a=zero']],
    );
    assert.equal(watches[4]?.recorder.changes[1]?.events[0]?.valueType, 'hash');
    for (const { watch } of watches) assert.equal(watched.hub.sentThrough(watch), 5);
  }
});

test('FLUSHALL clears each database that has keys, at one revision', () => {
  const watched = new WatchedStore();
  for (const database of [0, 1]) watched.runIn(database, 'SET', 'a', '');
  const watches = [0, 1].map((database) => record(watched, { database }));
  watched.runIn(2, 'FLUSHALL');
  watched.settle();
  for (const { story } of watches) assert.deepEqual(story(), ['3:clear']);
});

for (const [how, swap] of [
  ['by itself', (watched: WatchedStore) => watched.run('SWAPDB', '0', '1')],
  [
    'in a transaction',
    (watched: WatchedStore) => watched.transaction(['SET', 'b', ''], ['SWAPDB', '0', '1']),
  ],
] as const) {
  test(`a swap ${how} ends the watches of its two databases, and no others`, () => {
    const watched = new WatchedStore();
    for (const database of [0, 1, 2]) watched.runIn(database, 'SET', 'a', String(database));
    const swapped = [0, 1].flatMap((database) => [
      record(watched, { database, key: 'other', isPrefix: false }),
      record(watched, { database, from: 1 }, 0),
    ]);
    const others = [record(watched, { database: 2, from: 1 }), record(watched, { database: 2, from: 1 }, 0)];
    const ahead = record(watched, { database: 1, from: 5 });
    watched.settle();
    swap(watched);
    for (const { drain, ends, story } of swapped) {
      drain();
      assert.deepEqual([story(), ends()], [[], ['compacted 5']]);
    }
    for (const database of [0, 1]) {
      for (const from of [1, 4])
        assert.partialDeepStrictEqual(watched.ask(new Recorder(), { database, from }), { resumeFrom: 5 });
    }
    watched.runIn(1, 'DEL', 'a');
    for (const { drain, ends, story } of [ahead, record(watched, { database: 1, from: 5 })]) {
      drain();
      assert.deepEqual([story(), ends()], [['5:delete a(0)'], []]);
    }
    for (const { drain, ends, story } of [...others, record(watched, { database: 2, from: 1 })]) {
      drain();
      assert.deepEqual([story(), ends()], [['3:a=2'], []]);
    }
  });
}

test('a revision that is too large ends only the live watches of the databases that it changes', () => {
  const watched = new WatchedStore({ revisionBytesMax: KIB });
  const [zero, one, two] = [0, 1, 2].map((database) => record(watched, { database }));
  watched.transaction(['SET', 'a', '.'.repeat(2 * KIB)], ['COPY', 'a', 'a', 'DB', '2']);
  watched.settle();
  assert.deepEqual([zero?.ends(), one?.ends(), two?.ends()], [['compacted 2'], [], ['compacted 2']]);
});

test('long values wait in the store until their own database is flushed', () => {
  const watched = new WatchedStore();
  const value = '.'.repeat(100 * KIB);
  const { recorder, drain } = record(watched, { database: 1 }, 0);
  watched.runIn(1, 'SET', 'k', value);
  watched.runIn(1, 'SETRANGE', 'k', '0', 'x');
  watched.runIn(1, 'SETRANGE', 'k', '0', 'y');
  const { queuedBytes } = watched.hub.counts;
  watched.run('SET', 'a', '');
  watched.run('FLUSHDB');
  assert.equal(watched.hub.counts.queuedBytes, queuedBytes);
  watched.runIn(1, 'FLUSHDB');
  drain();
  assert.deepEqual(
    recorder.changes.map(({ events: [event] }) => `${event?.value.slice(0, 2)} ${event?.value.length}`),
    ['.. 102400', 'x. 102400', 'y. 102400', ' 0'],
  );
});

test('the long values of another database are kept for the history, and freed with it', () => {
  const watched = new WatchedStore({ historyEventsMax: 64 });
  const { store } = watched;
  const isKept = (): boolean => {
    while (store.reclaimer.reclaim());
    return store.databases.open(1).storage.records.stringVersions.hasRetired;
  };
  watched.runIn(1, 'SET', 'k', '.'.repeat(100 * KIB));
  watched.runIn(1, 'SETRANGE', 'k', '0', 'x');
  watched.runIn(1, 'MOVE', 'k', '2');
  assert.equal(isKept(), true);
  const source = record(watched, { database: 1, from: 3, previous: true });
  const target = record(watched, { database: 2, from: 3 });
  watched.settle();
  const moved = 'x'.padEnd(100 * KIB, '.');
  assert(source.story().join() === `3:delete k(${moved})`);
  assert(target.story().join() === `3:k=${moved}`);
  for (let index = 0; index < 100; index += 1) watched.runIn(1, 'INCR', 'counter');
  assert.equal(isKept(), false);
});
