import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VERSION } from '../../paxos/cluster-version.ts';
import { RestartGuard } from './restart-guard.ts';
import { primaryAndStandby } from './testing/logged-cluster.ts';

const DAY_MS = 24 * 3_600_000;

test('a restarted primary holds writes, and then refuses them until it has news, however late', () => {
  const [primary, standby] = primaryAndStandby(VERSION);
  primary.accepts({ step: 'enlist', standby: standby.id });
  const { applier } = primary;
  let nowMs = 0;
  const guard = new RestartGuard({
    core: { leader: 1, promised: applier.epoch },
    applier,
    peerQueries: { peers: [], handle() {}, ask() {} },
    clock: { nowMs: () => nowMs, clockMs: () => nowMs },
    observe() {},
  });
  guard.tick();
  assert.deepEqual([guard.holdsWrites, guard.refusal], [true, undefined]);
  for (nowMs of [11_000, DAY_MS, 30 * DAY_MS]) {
    guard.tick();
    assert.deepEqual([guard.holdsWrites, guard.refusal?.kind], [false, 'notDone'], 'RestartAwaitsStandby');
  }
  guard.noteNews(standby.id);
  assert.deepEqual([guard.holdsWrites, guard.refusal], [false, undefined]);
});
