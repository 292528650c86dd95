import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VERSION } from '../../paxos/cluster-version.ts';
import { LogRetention } from '../../storage/snapshot/log-retention.ts';
import { FORGET_MS, RosterKeeper } from './roster-keeper.ts';
import { primaryAndStandby } from './testing/logged-cluster.ts';

function scene() {
  const [primary, standby] = primaryAndStandby(VERSION);
  const clock = { nowMs: () => primary.nowMs };
  const retention = new LogRetention(clock, () => undefined);
  const restartGuard = { awaited: [] as string[] };
  const keeper = new RosterKeeper({
    core: { role: 'leader' },
    applier: primary.applier,
    retention,
    restartGuard,
    clock,
    submit: (step) => primary.accepts(step),
  });
  return { primary, standby, retention, restartGuard, keeper };
}

test('a standby is recorded while it reads, and forgotten a day after it has stopped', () => {
  const { primary, standby, retention, keeper } = scene();
  keeper.noteReader(standby.id);
  standby.follow(primary);
  assert.equal(standby.state.standbys, undefined);
  for (let day = 0; day < 2; day += 1) {
    primary.nowMs += FORGET_MS;
    retention.hold(standby.id, 1);
    keeper.tick();
  }
  assert.deepEqual(primary.state.standbys, [standby.id]);
  primary.nowMs += FORGET_MS;
  keeper.tick();
  assert.deepEqual(primary.state.standbys, []);
});

test('a standby is not forgotten while a restarted primary waits for it', () => {
  const { primary, standby, restartGuard, keeper } = scene();
  keeper.noteReader(standby.id);
  restartGuard.awaited.push(standby.id);
  for (let day = 0; day < 3; day += 1) {
    keeper.tick();
    primary.nowMs += FORGET_MS;
  }
  assert.deepEqual(primary.state.standbys, [standby.id], 'RestartAwaitsStandby');
});

test('a switchover records the former primary', () => {
  const { primary, standby, keeper } = scene();
  keeper.noteReader(standby.id);
  primary.switchTo(standby);
  assert.deepEqual([primary.state.standbys, standby.state.standbys], [undefined, [primary.id]]);
});
