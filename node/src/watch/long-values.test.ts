/** The cost of watching a long string, counted in executed blocks and copied bytes instead of time. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { takeCountedWork } from '../kv/testing/work-counter.ts';
import { Recorder } from './testing/recorder.ts';

const { WatchedStore } = await import('./testing/watched-store.ts');

const MIB = 1024 * 1024;

function valuesOf({ changes }: Recorder): string[] {
  return changes.flatMap(({ events }) => events.map(({ value }) => value));
}

test('changes of a watched string copy it only when a subscriber takes them, and once for all watches', () => {
  const watched = new WatchedStore();
  watched.run('SET', 'k', '.'.repeat(4 * MIB));
  const recorders = [new Recorder(), new Recorder()];
  const watches = recorders.map((recorder) => watched.watch(recorder));
  for (const recorder of recorders) recorder.room = 0;
  takeCountedWork();
  for (let index = 0; index < 20; index += 1) watched.run('SETRANGE', 'k', String(index), 'x');
  watched.settle();
  assert(takeCountedWork().bytes < MIB);
  for (const recorder of recorders) recorder.room = 1;
  for (const watch of watches) watched.hub.wake(watch);
  watched.settle();
  // One copy takes the bytes out of the pieces, into a buffer, and out of that.
  assert(takeCountedWork().bytes < 13 * MIB);
  for (const recorder of recorders) {
    assert.deepEqual(recorder.ends, []);
    assert(valuesOf(recorder).join() === 'x'.padEnd(4 * MIB, '.'));
  }
});

test('catching up on a patched string takes work in proportion to what is sent', () => {
  const watched = new WatchedStore();
  const model = Buffer.alloc(8200, '.');
  const expected = [model.latin1Slice()];
  watched.run('SET', 'k', model.latin1Slice());
  let tail = '';
  for (let index = 0; index < 3000; index += 1) {
    const [offset, text] = [(index * 37) % 500, String(index)];
    if (index % 10 === 0) {
      watched.run('APPEND', 'k', text);
      tail += text;
    } else {
      watched.run('SETRANGE', 'k', String(offset), text);
      model.latin1Write(text, offset);
    }
    expected.push(model.latin1Slice() + tail);
  }
  const recorder = new Recorder();
  watched.watch(recorder, { from: 1 });
  takeCountedWork();
  watched.settle();
  // Copying an event once takes one unit. Reverting all later changes for each would take over twenty.
  assert(takeCountedWork().units < 6 * expected.length);
  assert(valuesOf(recorder).every((value, index) => value === expected[index]));
  assert.equal(recorder.changes.length, expected.length);
});

test('a live watch gets the values that wait for it, although they are flushed or leave the history', () => {
  const others = Array.from({ length: 200 }, (_, index) => ['SET', `other${index}`, 'v']);
  for (const ending of [[['FLUSHALL']], [['DEL', 'k'], ...others]]) {
    const watched = new WatchedStore({ historyEventsMax: 64 });
    const recorder = new Recorder();
    watched.run('SETRANGE', 'k', '9999', 'a');
    watched.watch(recorder, { key: 'k' });
    for (const letter of 'bc') watched.run('APPEND', 'k', letter);
    for (const words of ending) watched.transaction(words);
    while (watched.store.reclaimer.reclaim());
    watched.settle();
    assert.deepEqual(recorder.ends, []);
    assert.deepEqual(
      valuesOf(recorder).map((value) => value.slice(9999)),
      ['ab', 'abc', ''],
    );
    assert.equal(watched.hub.counts.queuedBytes, 0);
  }
});

test('a flush copies no more for a watch than its queue may hold', () => {
  const watched = new WatchedStore({ queueBytesMax: MIB });
  const recorder = new Recorder();
  watched.run('SETRANGE', 'k', '300000', 'a');
  watched.watch(recorder);
  for (let index = 0; index < 100; index += 1) watched.run('APPEND', 'k', 'b');
  takeCountedWork();
  watched.run('FLUSHALL');
  assert(takeCountedWork().bytes < 4 * MIB);
  watched.settle();
  assert.deepEqual([recorder.ends[0]?.end.code, watched.hub.counts.queuedBytes], ['slow', 0]);
});

test('a watch can start at a long SET whose pieces have since been changed or freed', () => {
  const value = 'abc'.repeat(90_000);
  const endings = [
    [['SETRANGE', 'k', '0', 'x'], ['FLUSHALL']],
    [['SET', 'k', 'short'], ['FLUSHDB']],
    [
      ['SETRANGE', 'k', String(8 * MIB), 'x'],
      ['DEL', 'k'],
    ],
  ];
  for (const ending of endings) {
    const watched = new WatchedStore();
    watched.run('SET', 'k', value);
    watched.transaction(...ending);
    while (watched.store.reclaimer.reclaim());
    const recorder = new Recorder();
    watched.watch(recorder, { from: 1 });
    watched.settle();
    assert(valuesOf(recorder)[0] === value);
  }
});

test('a watch that is too slow for long SETs ends while the history still has them', () => {
  const watched = new WatchedStore({ queueBytesMax: MIB / 2 });
  const recorder = new Recorder();
  watched.watch(recorder);
  for (const letter of 'ab') watched.run('SET', 'k', letter.repeat(300_000));
  watched.settle();
  assert.equal(recorder.ends[0]?.end.code, 'slow');
});

test('a watch that catches up gets a large revision that a live watch gets', () => {
  const watched = new WatchedStore({ revisionBytesMax: MIB / 2 });
  const [live, late] = [new Recorder(), new Recorder()];
  watched.watch(live);
  watched.transaction(['SET', 'k', 'v'.repeat(300_000)], ['EXPIRE', 'k', '10']);
  watched.watch(late, { from: 1 });
  watched.settle();
  for (const recorder of [live, late])
    assert.deepEqual(
      valuesOf(recorder).map(({ length }) => length),
      [300_000, 300_000],
    );
});
