import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReplicationStatus } from '../../../../lib/admin-api/replication.ts';
import { FOLLOWING, GIVEN, STANDBY_STATUS } from '../../../replica/testing/standby-status.ts';
import { A, answer, viewWith, withAsked } from '../testing/console-world.ts';
import { findingsOf } from './findings.ts';

function found(changes: Partial<ReplicationStatus>): string {
  const { here, asked } = withAsked(answer(A, { replication: { ...STANDBY_STATUS, ...changes } }));
  return findingsOf(viewWith(here, asked))
    .map(({ level, code, sentence, advice }) => `${level} ${code}: ${sentence} ${advice}`)
    .join('\n');
}

test('a standby is healthy until it lags or stops', () => {
  assert.match(found({}), /^healthy .*\nnotice standby: .* 0\.3 s behind its primary, cluster east/);
  assert.match(found({ following: { ...FOLLOWING, lagMs: 61_000 } }), /^warning standby-lagging: .* 61 s /);
  assert.match(
    found({ problem: { cause: 'gap', detail: 'Why.' } }),
    /^warning standby-stopped: .*gap.* Why\.$/,
  );
  assert.match(found({ problem: { cause: 'digest', detail: 'Why.' } }), /^critical standby-stopped/);
});

test('a switchover is reported until it ends, and a fenced cluster is never healthy', () => {
  const giving = { role: 'giving', following: null, handover: GIVEN } as const;
  assert.match(found(giving), /\nnotice switching-over: .* west began 2 s ago, and writes are paused/);
  assert.match(found({ ...giving, timeMs: 200_000 }), /^critical switchover-stuck/);
  assert.match(found({ ...giving, role: 'fenced' }), /^critical fenced.*$/);
  assert.match(
    found({ ...giving, role: 'primary', handover: { ...GIVEN, phase: 'reclaimed' } }),
    /^healthy .*$/,
  );
});
