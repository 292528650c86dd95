import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import * as fc from '../lib/testing/fast-check.ts';
import { readEvents } from './event-stream.ts';

const STREAM =
  'retry: 500\nid: 0\nevent: created\ndata: {"from":1}\n\n: alive\n\nevent: change\ndata: {"a":"ü"}\n\nevent: ended\ndata: {}\n\n';

test('readEvents() finds the events however the bytes are split', async () => {
  const bytes = Buffer.from(STREAM);
  await fc.assert(
    fc.property(fc.array(fc.nat(bytes.length)), async (cuts) => {
      const ends = [0, ...cuts.toSorted((a, b) => a - b), bytes.length];
      const chunks = ends.slice(1).map((end, index) => bytes.subarray(ends[index], end));
      const events = await Array.fromAsync(
        readEvents(Readable.from(chunks)),
        ({ event, data }) => `${event} ${data}`,
      );
      assert.deepEqual(events, ['created {"from":1}', 'change {"a":"ü"}', 'ended {}']);
    }),
    { numRuns: 100 },
  );
});

test('readEvents() does not buffer a line beyond the limit', async () => {
  const chunks = Readable.from(['data: 12', '345'].map((text) => Buffer.from(text)));
  await assert.rejects(Array.fromAsync(readEvents(chunks, 10)), /more than 10 characters/);
});
