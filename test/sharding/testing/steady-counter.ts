/** One connection that increments a key without pause, and that never reconnects. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { call, connectTo } from '../../testing/redis-contents.ts';

/** This leaves the processors to the shard that is being restored. */
const PACE_MS = 20;

/** The returned function waits for further increments, stops, and asserts that every reply was right. */
export async function countSteadily(t: TestContext, port: number, key: string): Promise<() => Promise<void>> {
  const connection = await connectTo(t, port);
  assert.equal(await call(connection, 'PING'), 'PONG');
  const replies = [await call(connection, 'INCR', key)];
  const stopped = new AbortController();
  t.after(() => stopped.abort());
  const loop = (async () => {
    for (; !stopped.signal.aborted; await pause(PACE_MS)) replies.push(await call(connection, 'INCR', key));
  })();
  return async () => {
    const { length } = replies;
    await eventually(`${key} is incremented again`, () => replies.length > length + 1);
    stopped.abort();
    await loop;
    assert.equal(
      replies.find((reply, index) => reply !== index + 1),
      undefined,
    );
    assert.equal(await call(connection, 'DEL', key), 1);
  };
}
