import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LongMessages } from './long-messages.ts';

test('messages are left out with one warning if the cluster would refuse their names', () => {
  const warnings: string[] = [];
  const messages = new LongMessages((warning) => warnings.push(warning));
  const omissions = [65_536, 65_537, 70_000].map((length) =>
    messages.leavesOut(['XIDMPRECORD', 'p', 'm'.repeat(length), '1-0']),
  );
  assert.deepEqual(omissions, [false, true, true]);
  assert.equal(messages.leavesOut(['XADD', '1-0', 'field', 'v'.repeat(70_000)]), false);
  assert.equal(warnings.length, 1);
  assert.match(warnings.join(), /more than 65536 bytes/);
});
