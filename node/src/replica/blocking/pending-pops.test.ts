import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PendingPops } from './pending-pops.ts';

test('a read waits for the pending pop of its key, and for no other', () => {
  const pendingPops = new PendingPops();
  const read: string[] = [];
  const end = pendingPops.begin(['source', 'target']);
  for (const key of ['target', 'other']) pendingPops.after(key, () => read.push(key));
  assert.deepEqual(read, ['other']);
  end();
  assert.deepEqual(read, ['other', 'target']);
  assert.ok(!pendingPops.involves('source'));
});

test('a queue that always has a pending pop is read after three of them', () => {
  const pendingPops = new PendingPops();
  const readIn: number[] = [];
  let round = 1;
  let end = pendingPops.begin(['queue']);
  pendingPops.after('queue', () => readIn.push(round));
  for (; round < 10; round += 1) {
    const next = pendingPops.begin(['queue']);
    end();
    end = next;
  }
  assert.deepEqual(readIn, [3]);
});
