/**
 * The expected quotas are those of docs/operate/memory.md: 36 MiB of data at 256Mi, 229 at 512Mi and 616 at
 * 1Gi.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Usage } from '../../../../node/lib/admin-api/capacity.ts';
import { USAGE } from '../../../testing/model-status.ts';
import { answering, healthy, kindsOf, withPods } from '../../../testing/observed-example.ts';
import { conditionAfter, eventsAfter, following, statusAfter } from '../../../testing/reconciled-status.ts';
import { decide } from '../decide.ts';
import type { MemorySettings, Observed } from '../observed.ts';
import { holdMemoryLimit } from './memory-limit.ts';

const MIB = 1024 * 1024;
const LOWERED = { limit: 256 * MIB, templateLimit: 1024 * MIB };

/** All replicas report this usage. */
function cluster(memory: MemorySettings, changes: Partial<Usage> = {}): Observed {
  const answer = { usage: { ...USAGE, ...changes } };
  const observed = answering(healthy(3, { memory }), { 0: answer, 1: answer, 2: answer });
  return following(healthy(), observed);
}
const holding = (mebibytes: number): Partial<Usage> => ({
  dataBytes: mebibytes * MIB,
  peakDataBytes: mebibytes * MIB,
});

test('a limit below the data is held back and reported once, and other changes are rolled out', () => {
  const observed = cluster(LOWERED, holding(37));
  assert.match(
    statusAfter(observed).summary?.message ?? '',
    /is 256Mi, which allows 36Mi of data.*keep their limit of 1Gi/,
  );
  assert.equal(conditionAfter(observed, 'Stalled').reason, 'LimitBelowData');
  assert.deepEqual(eventsAfter(observed), ['Warning LimitBelowData']);
  assert.deepEqual(eventsAfter(following(observed, cluster(LOWERED, holding(90)))), []);
  assert.deepEqual(kindsOf(decide(withPods(observed, { 2: { revision: 'old' } })).actions), ['deletePod']);
});

test('so is a first limit, and one for a cluster whose pods are stopped', () => {
  assert.ok(holdMemoryLimit(cluster({ ...LOWERED, templateLimit: Infinity }, holding(37))));
  const { status } = decide({ ...cluster(LOWERED, holding(37)), status: healthy().status });
  assert.ok(holdMemoryLimit({ memory: LOWERED, reports: new Map(), status }));
});

test('a limit that fits, stays or rises is not held back', () => {
  assert.equal(holdMemoryLimit(cluster(LOWERED, holding(36))), undefined);
  for (const templateLimit of [256 * MIB, 200 * MIB, undefined])
    assert.equal(holdMemoryLimit(cluster({ ...LOWERED, templateLimit }, holding(100))), undefined);
});

test('a replica that would load deleted data takes a snapshot first', () => {
  const { peakDataBytes: _, ...unknown } = USAGE;
  for (const usage of [{ ...USAGE, peakDataBytes: 200 * MIB }, unknown])
    assert.deepEqual(decide(answering(cluster(LOWERED), { 1: { usage } })).actions, [
      { kind: 'takeSnapshot', pod: 'demo-1' },
    ]);
});

const limit = 512 * MIB;
const exempt = { budgetEnforced: false };
const findings: [string, Observed, string, RegExp?][] = [
  ['the limit sets the quota', cluster({ limit }), 'True QuotaFits', /229Mi of data/],
  ['there is no limit', cluster({}), 'False NoMemoryLimit'],
  [
    'the quota is too large',
    cluster({ limit, quota: 256 * MIB }),
    'False QuotaExceedsMemory',
    /spec\.engine\.dataQuota is 256Mi.*229Mi/,
  ],
  [
    'maxmemory is too large',
    cluster({}, { configuredQuotaBytes: 700 * MIB }),
    'False QuotaExceedsMemory',
    /^maxmemory is 700Mi.*616Mi/,
  ],
  [
    'an upgraded cluster has no quota',
    cluster({ limit }, exempt),
    'False QuotaNotEnforced',
    /at most the 229Mi.*enforce-memory-budget/,
  ],
  ['its quota is too large', cluster({ limit, quota: 256 * MIB }, exempt), 'False QuotaNotEnforced'],
  ['its quota fits', cluster({ limit, quota: 229 * MIB }, exempt), 'True QuotaFits'],
  [
    'a new cluster has not agreed on its quota yet',
    cluster({ limit }, { ...exempt, safeQuotaBytes: 0 }),
    'True QuotaFits',
  ],
  ['a stored request is 512m', cluster({ request: 1 }), 'False RequestTooSmall'],
];

for (const [what, observed, expected, message = /./] of findings) {
  test(`MemorySufficient is ${expected} when ${what}, and the cluster stays Ready`, () => {
    const { status, reason, message: text } = conditionAfter(observed, 'MemorySufficient');
    assert.equal(`${status} ${reason}`, expected);
    assert.match(text, message);
    const isFault = status === 'False' && reason !== 'NoMemoryLimit';
    assert.deepEqual(eventsAfter(observed), isFault ? [`Warning ${reason}`] : []);
    assert.equal(conditionAfter(observed, 'Ready').status, 'True');
    assert.equal(statusAfter(observed).summary?.reason, 'Serving');
  });
}

test('a higher limit that has failed can be taken back, although the cluster is full', () => {
  const takenBack = { limit: 256 * MIB, templateLimit: 65_536 * MIB };
  const full = { ...holding(37), memoryLimitBytes: 256 * MIB };
  assert.equal(holdMemoryLimit(cluster({ ...takenBack, readyLimit: 256 * MIB }, full)), undefined);
  // The only pod is the one that does not start.
  const { status } = decide({ ...cluster({}, full), status: healthy().status });
  assert.equal(holdMemoryLimit({ memory: takenBack, reports: new Map(), status }), undefined);
});

test('a hibernated cluster wakes with its previous limit', () => {
  const { spec, ...awake } = cluster(LOWERED);
  const asleep = { ...awake, spec: { ...spec, hibernated: true }, pods: [], reports: new Map() };
  assert.equal(holdMemoryLimit(following(asleep, asleep))?.reason, 'WaitingForPods');
});

test('a held limit does not hide a failing pod', () => {
  const failing = { ready: false, running: false, waitingReason: 'CrashLoopBackOff' };
  const observed = withPods(answering(cluster(LOWERED, holding(37)), { 2: undefined }), { 2: failing });
  assert.equal(statusAfter(observed).summary?.reason, 'CrashLoopBackOff');
  assert.equal(conditionAfter(observed, 'Degraded').reason, 'VoterMissing');
});

const judged = (mebibytes: number): string => {
  const observed = cluster({ readyLimit: 256 * MIB }, holding(mebibytes));
  const { status, reason, message } = conditionAfter(observed, 'MemorySufficient');
  return `${status} ${reason}: ${message}`;
};

test('the memory is judged by a limit that a LimitRange has given to a pod', () => {
  assert.match(
    judged(1),
    /^True QuotaFits: .*36Mi of data that the memory limit of 256Mi allows.*LimitRange/,
  );
  assert.match(judged(50), /^False LimitBelowData: .*256Mi.*LimitRange/);
});
