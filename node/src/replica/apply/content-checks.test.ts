import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Caller } from '../../kv/testing/caller.ts';
import { SnapshotWriter } from '../../storage/snapshot/format/snapshot.ts';
import { type CheckedReplica, ContentChecks } from './content-checks.ts';
import { Failure } from '../replica-api.ts';

/** Checks of a real store. The test plays the log and the event loop. */
function setUp(role: string, verifyIntervalMs: number, liveBytes = 0) {
  const caller = new Caller();
  const world = { applied: 0, nowMs: 0, writes: 0, openViews: 0, steps: [] as (() => void)[] };
  const replica: CheckedReplica = {
    core: { role } as CheckedReplica['core'],
    backups: {
      openBackup: () => {
        const view = caller.store.openView();
        const applier = {
          applied: world.applied,
          epoch: { round: 1, replica: 1 },
          batchNumber: 1,
          stampMs: 1,
        };
        const cluster = 'ab'.repeat(16);
        const writer = new SnapshotWriter({ cluster, applier, configurations: [], store: view.header }, view);
        world.openViews += 1;
        const close = (): void => {
          world.openViews -= 1;
          view.close();
        };
        const next = (): Uint8Array | undefined => writer.next();
        return {
          slot: world.applied,
          stampMs: 1,
          cluster,
          keys: 0,
          estimatedBytes: 1,
          next,
          whenReady: (resume) => resume(),
          close,
        };
      },
    },
    write: (_code, _args, sink, token) => {
      world.writes += 1;
      sink.settle(token, 0);
    },
  };
  const checks = new ContentChecks(replica, {
    applier: world,
    clock: { nowMs: () => world.nowMs, clockMs: () => 0 },
    observe: () => undefined,
    defer: (step) => world.steps.push(step),
    throttle: (resume) => resume(),
    verifyIntervalMs,
    cold: { liveBytes },
  });
  const applyCheck = (): void => {
    world.applied += 1;
    checks.begin();
  };
  const runSteps = (): number => {
    let count = 0;
    for (; world.steps.length > 0; count += 1) world.steps.shift()?.();
    return count;
  };
  return { caller, world, checks, applyCheck, runSteps };
}

test('a check takes many steps, and a replica that meets many checks finishes the first and the newest', () => {
  const { caller, world, checks, applyCheck, runSteps } = setUp('follower', 0);
  for (let key = 0; key < 2_000; key += 1) caller.words('SET', `key:${key}`, 'x'.repeat(1_000));
  for (let count = 0; count < 40; count += 1) applyCheck();
  assert.equal(checks.latest, undefined);
  assert.ok(runSteps() > 30);
  const { checks: done } = checks.status();
  assert.deepEqual(
    done.map(({ slot }) => slot),
    [1, 39, 40],
  );
  assert.equal(new Set(done.map(({ digest }) => digest)).size, 1);
  assert.equal(world.openViews, 0);
});

test('when the store is replaced, its digests are forgotten and waiting requests fail', () => {
  const { world, checks, applyCheck, runSteps } = setUp('follower', 0);
  applyCheck();
  runSteps();
  applyCheck();
  const outcomes: unknown[] = [];
  checks.request((outcome) => outcomes.push(outcome));
  checks.abandon('replaced');
  runSteps();
  assert.deepEqual([checks.status().checks, world.openViews], [[], 0]);
  assert.deepEqual(outcomes, [new Failure('unknown', 'replaced')]);
});

function requestTimes(role: string, intervalMs: number, coldBytes = 0): number[] {
  const { world, checks, applyCheck, runSteps } = setUp(role, intervalMs, coldBytes);
  const times: number[] = [];
  for (; world.nowMs <= 150_000; world.nowMs += 1_000) {
    checks.tick();
    if (world.writes === times.length) continue;
    times.push(world.nowMs);
    applyCheck();
    runSteps();
  }
  return times;
}

test('only a leader requests scheduled checks, one interval after the last check', () => {
  assert.deepEqual(requestTimes('leader', 60_000), [60_000, 120_000]);
  assert.deepEqual(requestTimes('leader', 0), []);
  assert.deepEqual(requestTimes('follower', 60_000), []);
});

test('beyond 1 GiB of cold data, the interval grows in proportion', () => {
  assert.deepEqual(requestTimes('leader', 60_000, 2 ** 30), [60_000, 120_000]);
  assert.deepEqual(requestTimes('leader', 20_000, 3.5 * 2 ** 30), [70_000, 140_000]);
});
