import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  answering,
  healthy,
  idOf,
  memberExample,
  notBootstrapped,
  NOW_MS,
  withMembers,
  withPods,
} from '../../../testing/observed-example.ts';
import { withHealth } from '../conditions/health.ts';
import { decide } from '../decide.ts';
import type { Observed, ReplicaReport, ReportedMember } from '../observed.ts';

function upgraded(
  clusterVersion: number | undefined,
  report: Partial<ReplicaReport> = {},
  last: Partial<ReportedMember> = {},
): Observed {
  const members = [0, 1, 2].map((ordinal) =>
    memberExample(ordinal, { supports: 8, ...(ordinal === 2 && last) }),
  );
  const own = { clusterVersion: 7, supports: 8, ...report };
  const observed = answering(withMembers(healthy(), members), { 0: own, 1: own, 2: own });
  return { ...observed, spec: { ...observed.spec, clusterVersion } };
}

function outcomeOf(observed: Observed): { raises: boolean; finished: string; ready: string | undefined } {
  const { actions, status } = decide(observed);
  const find = (name: string) => withHealth(status, observed).conditions.find(({ type }) => type === name);
  const { status: is, reason, message } = find('UpgradeFinished') ?? {};
  const raises = actions.some(({ kind }) => kind === 'raiseVersion');
  return { raises, finished: `${is} ${reason}: ${message}`, ready: find('Ready')?.status };
}

const HOUR_MS = 3_600_000;
const counting = (finishesInMs: number): Observed =>
  upgraded(undefined, { upgrade: { finishesInMs, obstacles: [] } });

test('an unfinished upgrade is ready, shows in REASON, and says until when it can be rolled back', () => {
  const observed = counting(Date.parse('2100-01-02T03:04:59Z') - NOW_MS);
  const { raises, finished, ready } = outcomeOf(observed);
  assert.deepEqual([raises, ready], [false, 'True']);
  assert.match(
    finished,
    /^False UpgradeUnfinished: .*0\.6\.0 can .*until 2100-01-02 03:04 UTC.*clusterVersion to 8/,
  );
  const { summary, rollbackUntilMs } = withHealth(decide(observed).status, observed);
  assert.equal(summary?.reason, 'UpgradeUnfinished');
  assert.equal(rollbackUntilMs, Date.parse('2100-01-02T03:04:00Z'));
});

test('the status stays the same while the time runs, and changes when the clock restarts', () => {
  const { status } = decide(counting(24 * HOUR_MS));
  const after = (passedMs: number, remainingMs: number): number | undefined =>
    decide({ ...counting(remainingMs), status, nowMs: NOW_MS + passedMs }).status.rollbackUntilMs;
  for (const jitterMs of [-59_000, -1, 0, 2_000, 59_000])
    assert.equal(after(HOUR_MS, 23 * HOUR_MS + jitterMs), status.rollbackUntilMs);
  assert.equal(after(HOUR_MS, 24 * HOUR_MS), (status.rollbackUntilMs ?? 0) + HOUR_MS);
});

test('the status names what holds the clock, and has no time then', () => {
  const obstacles = [`replica ${idOf(2)} is not connected to the leader`];
  const held = upgraded(undefined, { upgrade: { finishesInMs: null, obstacles } });
  assert.match(outcomeOf(held).finished, /is not running: replica demo-2 is not connected/);
  const { status } = decide(counting(HOUR_MS));
  assert.equal(decide({ ...held, status }).status.rollbackUntilMs, undefined);
});

test('spec.clusterVersion raises the version once, and restarts no pod', () => {
  assert.deepEqual(decide(upgraded(8)).actions, [{ kind: 'raiseVersion', leaderPod: 'demo-0', version: 8 }]);
});

test('after the upgrade has finished, an older spec.clusterVersion is no error', () => {
  for (const asked of [7, 8])
    assert.deepEqual(outcomeOf(upgraded(asked, { clusterVersion: 8 })), {
      raises: false,
      finished: 'True UpgradeFinished: the cluster uses version 8',
      ready: 'True',
    });
});

test('the operator waits for whatever could not follow, and names it', () => {
  const archiver = { standby: undefined, address: '10.0.0.9', supports: 7, ageMs: 100 };
  for (const [observed, obstacle] of [
    [withPods(upgraded(8), { 0: { revision: 'old' } }), /the pods are being updated/],
    [upgraded(8, {}, { supports: 7 }), /replica demo-2 does not support cluster version 8/],
    [upgraded(8, {}, { versionMax: 7 }), /demo-2 holds .*spec\.engine\.maxClusterVersion/],
    [upgraded(8, {}, { connected: false }), /demo-2 is not connected/],
    [upgraded(8, { logReaders: [archiver] }), /the archiver at 10\.0\.0\.9/],
    [upgraded(9), /does not support cluster version 9/],
    [{ ...upgraded(8), shardBlockingUpgrade: 'demo-s1' }, /waiting until demo-s1 can rise/],
  ] as const) {
    const { raises, finished, ready } = outcomeOf(observed);
    assert.deepEqual([raises, ready], [false, 'False'], finished);
    assert.match(finished, obstacle);
  }
});

const versionWith = (last: Partial<ReplicaReport>): unknown => {
  const observed = answering(notBootstrapped(), { 2: last });
  const [action] = decide({ ...observed, status: decide(observed).status }).actions.slice(-1);
  assert.equal(action?.kind, 'bootstrap');
  return action.version;
};

test('a new cluster starts at the highest version that all its pods support and allow, but not below 7', () => {
  assert.equal(versionWith({}), 8);
  assert.equal(versionWith({ supports: 7 }), 7);
  assert.equal(versionWith({ versionMax: 7 }), 7);
  assert.equal(versionWith({ versionMax: 5 }), 7);
});
