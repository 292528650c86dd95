import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Caller } from '../../../kv/testing/caller.ts';
import { VirtualPort } from '../../gateway/link/testing/virtual-port.ts';
import { UnreadClient } from '../testing/unread-client.ts';

test('the strings that a waiting LCS has read count as client memory', () => {
  const { port, loop, replica } = new VirtualPort();
  new Caller(replica.store).words('MSET', 'long', 'x'.repeat(500_000), 'short', 'x');
  const client = new UnreadClient(port, loop);
  client.send(Buffer.from(`PING\r\n${'LCS long short\r\n'.repeat(4)}`));
  loop.advance(300);
  assert.ok(port.memory.bytes >= 4 * 500_000, `${port.memory.bytes} bytes are accounted`);
  client.keepsText = true;
  client.readAll();
  loop.advance(300);
  assert.equal(client.text, `+PONG\r\n${'$1\r\nx\r\n'.repeat(4)}`);
});
