import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Recorder } from '../../../watch/testing/recorder.ts';
import { WatchedStore } from '../../../watch/testing/watched-store.ts';
import { WatchJson } from './watch-json.ts';

test('an event about a string of over 8 MiB has its length in place of the value', () => {
  const watched = new WatchedStore();
  const recorder = new Recorder();
  watched.watch(recorder, { previous: true });
  watched.run('SETRANGE', 'k', '9000000', 'x');
  watched.run('APPEND', 'k', 'y');
  watched.settle();
  const encoded = (previous: boolean): unknown =>
    JSON.parse(`{${new WatchJson().change(2, recorder.changes[1]?.events ?? [], previous)}}`);
  const event = { type: 'put', key: 'k', value: null, valueLength: 9_000_002, createRevision: 1, version: 2 };
  assert.deepEqual(encoded(false), { revision: 2, events: [event] });
  assert.deepEqual(encoded(true), {
    revision: 2,
    events: [{ ...event, previous: null, previousLength: 9_000_001 }],
  });
});
