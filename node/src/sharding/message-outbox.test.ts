import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../testing/eventually.ts';
import { BATCH_MESSAGES_MAX, MessageOutbox, OUTBOX_BYTES_MAX } from './message-outbox.ts';
import { decodeMessages, encodeMessage } from './relayed-messages.ts';

const message = (payload: string): Buffer => encodeMessage({ isSharded: false, channel: 'c', payload });

async function relay(payloads: readonly string[], failure?: Error) {
  const result = { received: [] as string[], lost: 0 };
  const outbox = new MessageOutbox({
    isConnected: () => true,
    send: (body) => {
      result.received.push(...decodeMessages(body, BATCH_MESSAGES_MAX).map(({ payload }) => payload));
      return failure === undefined ? Promise.resolve() : Promise.reject(failure);
    },
    lost: (count) => (result.lost += count),
  });
  for (const payload of payloads) outbox.add(message(payload));
  await eventually(
    'the outbox is empty',
    () => result.lost + (failure === undefined ? result.received.length : 0) === payloads.length,
  );
  return result;
}

test('messages arrive in order, and a batch whose response is lost is reported but not repeated', async () => {
  const payloads = Array.from({ length: 3 * BATCH_MESSAGES_MAX }, (_, index) => `\u00ff${index}`);
  assert.deepEqual(await relay(payloads), { received: payloads, lost: 0 });
  assert.deepEqual(await relay(payloads, new Error('timeout')), {
    received: payloads,
    lost: payloads.length,
  });
});

test('a full outbox drops further messages', async () => {
  const { received, lost } = await relay(['a', 'b'.repeat(OUTBOX_BYTES_MAX), 'c']);
  assert.deepEqual([received.map((payload) => payload[0]), lost], [['a', 'b'], 1]);
});

test('a body that is cut off or has too many messages is refused', () => {
  const body = message('payload');
  for (let length = 1; length < body.length; length += 1)
    assert.throws(() => decodeMessages(body.subarray(0, length), 1), /must be at least/);
  assert.throws(() => decodeMessages(Buffer.concat([body, body]), 1), /must be at most 1/);
});
