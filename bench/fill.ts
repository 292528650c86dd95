/**
 * Stores every key that redis-benchmark may read. It picks keys at random, and reading a missing key would be
 * cheaper than reading a value.
 */
import { once } from 'node:events';
import { connect } from 'node:net';
import { encodeCommands } from '../node/lib/redis/encode-commands.ts';
import type { RedisCommand } from '../node/ctl/redis/redis-connection.ts';
import { VALUE_BYTES } from './load.ts';

/** The number of commands per pipeline, which is within the limits of every server. */
const BATCH = 500;

/** Throws if the server replies with anything other than OK. */
export async function fill(port: number, keys: number): Promise<void> {
  const socket = connect(port, '127.0.0.1');
  await once(socket, 'connect');
  try {
    const chunks: AsyncIterator<Buffer> = socket[Symbol.asyncIterator]();
    for (let first = 0; first < keys; first += BATCH) {
      const count = Math.min(BATCH, keys - first);
      socket.write(encodeCommands(Array.from({ length: count }, (_, index) => setCommand(first + index))));
      await expectOk(chunks, count);
    }
  } finally {
    socket.destroy();
  }
}

async function expectOk(chunks: AsyncIterator<Buffer>, count: number): Promise<void> {
  const expected = '+OK\r\n'.repeat(count);
  let answer = '';
  while (answer.length < expected.length && expected.startsWith(answer)) {
    const chunk = await chunks.next();
    if (chunk.done === true)
      throw new Error('the server closed the connection while the keys were being stored');
    answer += chunk.value.toString('latin1');
  }
  if (answer !== expected) throw new Error(`the server replied to a SET with ${answer.slice(-200)}`);
}

/** redis-benchmark writes a random number of twelve digits into its keys. */
function setCommand(index: number): RedisCommand {
  return ['SET', `key:${index.toString().padStart(12, '0')}`, 'x'.repeat(VALUE_BYTES)];
}
