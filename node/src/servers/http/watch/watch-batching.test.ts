import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../../lib/testing/eventually.ts';
import { IMMEDIATE_WRITES_MAX } from './watch-limits.ts';
import { type BatchedWriter, WatchBatching } from './watch-batching.ts';

class Connection implements BatchedWriter {
  writes = 0;
  write(): void {
    this.writes += 1;
  }
}

test('few connections write at once; when many have something, each writes once after a moment', async () => {
  const batching = new WatchBatching();
  const few = new Connection();
  batching.take(few);
  batching.take(few);
  assert.equal(few.writes, 2);
  const connections = Array.from({ length: 2 * IMMEDIATE_WRITES_MAX }, () => new Connection());
  for (const connection of connections) batching.take(connection);
  const written = () => connections.reduce((sum, { writes }) => sum + writes, 0);
  const atOnce = written();
  assert.ok(atOnce <= IMMEDIATE_WRITES_MAX + 1 && atOnce > 0, `${atOnce} wrote at once`);
  for (const connection of connections.slice(atOnce)) batching.take(connection);
  assert.equal(written(), atOnce);
  await eventually('every connection was written to', () => written() === connections.length);
  await eventually('a connection with news writes at once again', () => {
    // Once few connections have output, writes are immediate again.
    const before = few.writes;
    batching.take(few);
    return few.writes === before + 1;
  });
});
