import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inTime } from '../../../lib/testing/eventually.ts';
import { hashedRule } from '../../auth/passwords.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { StoreReplica } from '../../replica/testing/store-replica.ts';
import { runningAdmin } from './testing/running-admin.ts';

test('a backup that waits is ended when the port gets a password', async (t) => {
  const replica = new StoreReplica('later');
  const waiting = Promise.withResolvers<void>();
  const { port } = await runningAdmin(t, replica, {
    contentChecks: { request: () => waiting.resolve(), status: () => ({ applied: 0, checks: [] }) },
  });
  const backup = fetch(`http://127.0.0.1:${port}/v1/backup`, {
    headers: { 'PaxosKV-Content-Check': 'true' },
  });
  await inTime('the backup waits for its content check', waiting.promise);
  const args = ['SETUSER', 'default', hashedRule('>open-sesame')];
  replica.store.executor.execute(INTERNAL.setUser, args, { nowMs: 0, random: 0 });
  await inTime('the connection is closed', assert.rejects(backup, TypeError));
});
