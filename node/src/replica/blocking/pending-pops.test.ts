import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Handovers } from './pending-pops.ts';

test('a read waits for the handover of its key, and for no other', () => {
  const handovers = new Handovers();
  const read: string[] = [];
  const end = handovers.begin(['source', 'target']);
  for (const key of ['target', 'other']) handovers.after(key, () => read.push(key));
  assert.deepEqual(read, ['other']);
  end();
  assert.deepEqual(read, ['other', 'target']);
  assert.ok(!handovers.involves('source'));
});

test('a queue that always has a handover is read after three of them', () => {
  const handovers = new Handovers();
  const readIn: number[] = [];
  let round = 1;
  let end = handovers.begin(['queue']);
  handovers.after('queue', () => readIn.push(round));
  for (; round < 10; round += 1) {
    const next = handovers.begin(['queue']);
    end();
    end = next;
  }
  assert.deepEqual(readIn, [3]);
});
