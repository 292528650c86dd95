import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { MessageChannel } from 'node:worker_threads';
import { eventually } from '../../../lib/testing/eventually.ts';
import { PortStream } from './port-stream.ts';

function pair(): { one: PortStream; other: PortStream; closed: Promise<unknown> } {
  const { port1, port2 } = new MessageChannel();
  return { one: new PortStream(port1), other: new PortStream(port2), closed: once(port1, 'close') };
}

test('bytes arrive in order, and a writer waits for a reader that does not read', async () => {
  const { one, other, closed } = pair();
  const chunks = Array.from({ length: 100 }, () => randomBytes(50_000));
  Readable.from(chunks).pipe(one).resume();
  await eventually('the writer waits', () => one.writableNeedDrain && other.readableLength >= 100_000);
  assert.equal(other.readableLength, 100_000);
  assert.deepEqual(await buffer(other), Buffer.concat(chunks));
  other.destroy();
  await closed;
});

test('when one end is destroyed, the other still gets what was sent before, and then closes', async () => {
  const { one, other, closed } = pair();
  other.pause();
  one.write('last words');
  one.destroy();
  await closed;
  const ended = once(other, 'close');
  assert.equal(String(await buffer(other)), 'last words');
  await ended;
});
