import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { IdleTimeout, type OpenStream, WatchStream } from './watch-stream.ts';

/** Responds with this text, and keeps the connection open until it is aborted. */
function responding(text: string, paths: string[]): OpenStream {
  return (path, signal) => {
    paths.push(path);
    const body = new PassThrough({ signal }).on('error', () => undefined);
    body.write(text);
    return Promise.resolve(body);
  };
}

test('each connection resumes after the last revision, whether the previous one ended or was idle', async () => {
  const paths: string[] = [];
  const stream = new WatchStream({ prefix: Uint8Array.of(97, 255) }, { previous: true, idleTimeoutMs: 50 });
  const read = (...events: readonly string[]) =>
    Array.fromAsync(
      stream.connect(responding(events.map((event) => `event: ${event}\n\n`).join(''), paths)),
      ({ event }) => event,
    );
  await assert.rejects(read('created\ndata: {"from":3}'), IdleTimeout);
  assert.deepEqual(await read('change\ndata: {"revision":5,"events":[]}', 'ended\ndata: {}'), [
    'change',
    'ended',
  ]);
  await assert.rejects(read('bookmark\ndata: {"revision":8}', 'unknown\ndata: {}'), IdleTimeout);
  const path = '/v1/watch?prefix=a%ff&prev=true';
  assert.deepEqual(paths, [path, `${path}&from=3`, `${path}&from=6`]);
  assert.equal(stream.from, 9);
});
