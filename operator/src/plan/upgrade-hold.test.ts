import assert from 'node:assert/strict';
import { test } from 'node:test';
import { answering, healthy, withPods } from '../../testing/observed-example.ts';
import { decide } from './decide.ts';
import type { ObservedPod, RecordedStatus, ReplicaReport } from './observed.ts';
import { type UpgradeEvidence, upgradeHoldOf } from './upgrade-hold.ts';

const [OLD, NEW] = ['example/node:old', 'example/node:new'];
const SILENT = { reports: new Map<string, ReplicaReport>() };
const LOW = { supports: 7, clusterVersion: 6 };

/** Three pods run `OLD` and give this report, and the spec asks for `NEW`. */
function evidence(
  report: Partial<ReplicaReport>,
  recorded: Partial<RecordedStatus> = {},
  changes: Partial<ObservedPod> = {},
): UpgradeEvidence {
  const pod = { image: OLD, ...changes };
  const observed = answering(withPods(healthy(), { 0: pod, 1: pod, 2: pod }), {
    0: report,
    1: report,
    2: report,
  });
  const { clusterVersion: _, ...status } = decide(healthy()).status;
  return {
    ...observed,
    status: { ...status, ...recorded },
    wantedImage: NEW,
    template: { image: OLD, podCount: 3 },
  };
}

const keptBy = (given: UpgradeEvidence): string | undefined => upgradeHoldOf(given)?.image;

test('a new image is held below version 7, unless its tag names the previous release', () => {
  assert.equal(keptBy(evidence(LOW)), OLD);
  assert.equal(keptBy({ ...evidence(LOW), wantedImage: 'paxoskv/node:0.5.0' }), OLD);
  assert.equal(keptBy({ ...evidence(LOW), wantedImage: 'mirror/node:0.6.0' }), undefined);
  assert.equal(keptBy({ ...evidence(LOW), wantedImage: OLD }), undefined);
  assert.equal(keptBy(evidence({ supports: 7, clusterVersion: 7 }, { clusterVersion: 6 })), undefined);
});

test('the leader corrects the recorded version, but a lagging follower does not', () => {
  assert.equal(keptBy(evidence(LOW, { clusterVersion: 7 })), OLD);
  assert.equal(keptBy(evidence({ ...LOW, role: 'follower' }, { clusterVersion: 7 })), undefined);
});

test('without answers, the image is held unless the recorded version allows it', () => {
  const unknown = { ...evidence({}), ...SILENT };
  const upgradeHold = upgradeHoldOf(unknown);
  assert.equal(upgradeHold?.image, OLD);
  const { conditions } = decide({ ...healthy(), upgradeHold }).status;
  assert.match(conditions.find(({ type }) => type === 'Progressing')?.message ?? '', /version .* is unknown/);
  assert.equal(keptBy({ ...evidence({}, { clusterVersion: 7 }), ...SILENT }), undefined);
  assert.equal(
    keptBy({ ...evidence({}, { clusterVersion: 6, workingImage: OLD }), ...SILENT, pods: [] }),
    OLD,
  );
});

test('an update that the previous operator has begun is taken back', () => {
  const begun = evidence(LOW);
  const pods = begun.pods.map((pod) => (pod.ordinal === 2 ? { ...pod, image: NEW } : pod));
  const reports = new Map([...begun.reports].filter(([name]) => name !== 'demo-2'));
  assert.equal(keptBy({ ...begun, pods, reports, template: { image: NEW, podCount: 3 } }), OLD);
});

test('a cluster that serves nobody may change its image', () => {
  const stopped = { ...SILENT, pods: [], template: { image: OLD, podCount: 0 } };
  const recorded = { clusterVersion: 6, workingImage: 'example/node:older' };
  assert.equal(keptBy({ ...evidence({}, { ...recorded, workingImage: OLD }), ...stopped }), undefined);
  assert.equal(keptBy({ ...evidence({}, recorded, { running: false, ready: false }), ...SILENT }), undefined);
  assert.equal(keptBy(evidence({ supports: 8, clusterVersion: 6, ready: false }, recorded)), undefined);
});

test('shard 0 starts no update while another shard serves below version 7', () => {
  const sharded = {
    ...evidence({ supports: 7, clusterVersion: 7 }),
    lowShard: { name: 'demo-s1', version: 6 },
  };
  assert.partialDeepStrictEqual(upgradeHoldOf(sharded), { image: OLD, shard: 'demo-s1', version: 6 });
  assert.equal(keptBy({ ...sharded, template: { image: NEW, podCount: 3 } }), undefined);
});

test('a cluster of an earlier release is recognized by its status while its replicas do not respond', () => {
  const members = decide(healthy()).status.members.map((member) => ({ ...member, version: '0.5.0' }));
  const upgradeHold = upgradeHoldOf({ ...evidence({}, { members }), ...SILENT, wantedImage: OLD });
  assert.partialDeepStrictEqual(upgradeHold, { cause: 'release', release: '0.5.0' });
  const { actions, podCount } = decide({ ...healthy(), ...SILENT, upgradeHold });
  assert.deepEqual([actions, podCount], [[], undefined]);
});

test('a stray pod of an earlier release does not keep the operator from a cluster at version 7', () => {
  const earlierReleases = new Map([['demo-3', '0.5.0']]);
  assert.equal(keptBy({ ...evidence({ clusterVersion: 7 }), earlierReleases }), undefined);
});

test('gateways that are pinned to an earlier release hold the image, even if no replica has seen them', () => {
  const current = evidence({ supports: 7, clusterVersion: 7 });
  const asleep = { ...current, ...SILENT, pods: [], template: { image: OLD, podCount: 0 } };
  for (const given of [current, asleep]) {
    assert.equal(upgradeHoldOf({ ...given, gatewayImage: 'mirror/node:0.5.0' })?.cause, 'gateways');
    assert.equal(keptBy({ ...given, gatewayImage: 'mirror/node:0.6.0' }), undefined);
  }
});
