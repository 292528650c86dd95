import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Handover } from '../../lib/admin-api/replication.ts';
import { standbyState } from '../../src/replication/seeds.ts';
import { stateAfterRecovery } from './replicated-data.ts';

const position = { applied: 9, epoch: { round: 1, replica: 1 }, batchNumber: 3, stampMs: 5_000 };
const STANDBY = standbyState(
  { cluster: 'a', position, version: 5, digest: '0', replication: undefined },
  { version: 5, peerEndpoints: [] },
);

function primaryAfter(phase: Handover['phase']): string | undefined {
  const handover = { number: 1, from: 'a', to: 'b', phase, split: null, openedAtMs: 0, reason: null };
  return stateAfterRecovery({ ...STANDBY, role: 'primary', following: null, handover }, undefined)?.role;
}

test('a primary is recovered as fenced if its survivors may have missed the end of a switchover', () => {
  assert.equal(primaryAfter('open'), 'fenced', 'OnePrimary');
  assert.equal(primaryAfter('aborted'), undefined);
});

test('a standby that is recovered without some commands stops, and does not claim to have them', () => {
  assert.deepEqual(stateAfterRecovery(STANDBY, undefined), STANDBY);
  assert.partialDeepStrictEqual(stateAfterRecovery(STANDBY, 4_000), {
    role: 'standby',
    problem: { cause: 'digest' },
    following: { completeThroughMs: 4_000 },
  });
});
