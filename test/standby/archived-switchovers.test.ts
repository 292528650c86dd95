/**
 * An archive whose cluster has handed over its role and taken it back since its only backup. The key `writes`
 * was incremented once in the other cluster, and twice afterwards.
 */
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { test } from 'node:test';
import { freePort } from '../../node/lib/net/free-port.ts';
import { recordedPath } from '../released/testing/recorded.ts';
import { type Said, succeeded } from '../testing/paxosctl.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { type Site, startStandby } from '../testing/standby.ts';
import { assertFails } from './testing/replicator-checks.ts';
import { assertRefusesWrites, replyOf } from './testing/single-requests.ts';

const ARCHIVE = recordedPath('0.4.0', 'standby/archive');

async function promote(standby: Site): Promise<Said> {
  const stopped = [`--primary=127.0.0.1:${await freePort()}`, '--primary-is-stopped'];
  return await standby.paxosctl(['promote', ...stopped, '--archive', ARCHIVE, '--archive-quiet=0s']);
}

test('a standby that is seeded after both switchovers has all archived writes', async (t) => {
  const standby = await startStandby(t, ['--archive', ARCHIVE]);
  succeeded(await promote(standby));
  assert.equal(await replyOf(standby.cluster, ['INCR', 'writes']), 4);
});

test('a standby from before the switchovers is not promoted without the writes after them', async (t) => {
  const earlier = scratchDirectory();
  cpSync(ARCHIVE, earlier, { recursive: true, filter: (file) => !file.endsWith('.log') });
  const standby = await startStandby(t, ['--archive', earlier]);
  assertFails(await promote(standby), 4, /the primary has changed/);
  await assertRefusesWrites(standby.cluster);
});
