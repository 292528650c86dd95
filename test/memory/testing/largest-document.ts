/** Changes and reads a JSON document of nearly the largest size that 256 MiB allow. */
import assert from 'node:assert/strict';
import type { RespConnection } from '../../testing/resp-connection.ts';

const ITEMS = 14_000;
const ROUNDS = 10;

export async function largestDocument(
  writer: RespConnection,
  readers: readonly RespConnection[],
): Promise<void> {
  const items = Array.from({ length: ITEMS }, (_, id) => ({ id, text: 'x'.repeat(980) }));
  assert.equal(await writer.ask('JSON.SET', 'large', '$', JSON.stringify({ round: 0, items })), '+OK\r\n');
  const ids = JSON.stringify(items.map(({ id }) => id));
  for (let round = 1; round <= ROUNDS; round += 1) {
    const [written, ...read] = await Promise.all([
      writer.ask('JSON.SET', 'large', '$.round', '1'.repeat(round)),
      ...readers.map((reader) => reader.ask('JSON.GET', 'large', '$..id')),
    ]);
    assert.equal(written, '+OK\r\n');
    for (const reply of read) assert.equal(reply, `$${ids.length}\r\n${ids}\r\n`);
  }
}
