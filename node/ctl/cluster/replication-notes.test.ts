import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { initialState } from '../../src/replication/state.ts';
import { replicationNotes } from './replication-notes.ts';

const PLAIN: ReplicationStatus = {
  ...initialState('a'),
  following: null,
  cluster: 'a',
  version: 5,
  timeMs: 0,
};

test('the status of a cluster without a standby does not mention replication', () => {
  assert.deepEqual([replicationNotes(undefined), replicationNotes(PLAIN)], [[], []]);
});

test('the status of a standby names its primary, its lag and its problem', () => {
  const position = { slot: 1, checksum: null, digest: '', verifiedSlot: 1, primarySlot: 1 };
  const following = { ...position, primary: 'b', completeThroughMs: 1_000, lagMs: 61_000 };
  const problem = { cause: 'gap', detail: 'slot 2 is gone' } as const;
  assert.deepEqual(replicationNotes({ ...PLAIN, role: 'standby', following, problem }), [
    'This cluster is a standby of cluster b, and refuses writes.',
    'Lag: 61 s. It has every write that was acknowledged before 1970-01-01T00:00:01.000Z.',
    'Replication problem (gap): slot 2 is gone',
  ]);
});
