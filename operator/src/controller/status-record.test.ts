import assert from 'node:assert/strict';
import { test } from 'node:test';
import { healthy, intentExample, NOW_MS } from '../../testing/observed-example.ts';
import { inputExample } from '../desired/testing/input-example.ts';
import { decide } from '../plan/decide.ts';
import { readStatus, writtenStatus } from './status-record.ts';

test('writing and reading a status gives the same status', () => {
  const { status } = decide({ ...healthy(), recover: 'nonsense' });
  const recovery = intentExample({ done: true, startedMs: NOW_MS });
  const { metadata, spec } = inputExample();
  const cluster = { metadata: { ...metadata, generation: 1, resourceVersion: '1', annotations: {} }, spec };
  for (const each of [status, { ...status, recovery }, { ...status, refusedRecovery: undefined }]) {
    const written: unknown = JSON.parse(JSON.stringify(writtenStatus(each, cluster)));
    assert.deepEqual(readStatus(written as ReturnType<typeof writtenStatus>), each);
  }
  assert.equal(status.refusedRecovery?.request, 'nonsense');
});
