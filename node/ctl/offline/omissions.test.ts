import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Applier } from '../../src/replica/apply/applier.ts';
import { load, primaryAndStandby } from '../../src/replica/standby/testing/logged-cluster.ts';
import { Omissions } from './omissions.ts';
import type { ReplicaState } from './replica-state.ts';
import type { Skip } from './skip-rules.ts';

/** Replays a standby whose last slot holds an expiry that finds a key, a `SET`, an expiry and a `SET`. */
function replayStandby(skip: Omit<Skip, 'slot'>): Omissions {
  const [primary, standby] = primaryAndStandby();
  primary.write('SET brief 1 PX 10');
  standby.follow(primary);
  const applier = new Applier(0, () => undefined);
  load(applier, standby.snapshot());
  primary.nowMs += 1_000;
  primary.write('SET first 1');
  primary.write('SET second 1');
  standby.follow(primary);
  const entry = standby.entries.at(-1) ?? assert.fail('the standby has no entry');
  const omissions = new Omissions({ skips: [{ ...skip, slot: entry.slot }] }, new Map(), undefined);
  applier.gate = omissions;
  applier.apply(entry);
  omissions.conclude({ applier } as ReplicaState);
  return omissions;
}

test('skipping a replayed expiry suspends expiry, and leaves the expired keys out of the new cluster', () => {
  assert.equal(replayStandby({ option: 'skip', position: 1 }).omittedKeys.size, 1);
});

test('skipping a whole slot of a standby drops its commands, but not its replayed expiries', () => {
  const { dropped } = replayStandby({ option: 'skip' });
  assert.deepEqual(
    dropped.map(({ command }) => command),
    ['SET', 'SET'],
  );
});

test('a replayed expiry after the stop is not reported as a lost command', () => {
  assert.deepEqual(replayStandby({ option: 'stop-at', position: 2 }).fields.droppedLater, { SET: 1 });
});
