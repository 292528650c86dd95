import assert from 'node:assert/strict';
import { test } from 'node:test';
import { statefulSet } from './stateful-set.ts';
import { specOf, inputExample } from './testing/input-example.ts';

// oxlint-disable-next-line typescript/no-explicit-any -- a test names the fields that it expects
function setOf(...given: Parameters<typeof inputExample>): any {
  return specOf(statefulSet(inputExample(...given)));
}

test('statefulSet() starts all pods at once and restarts none', () => {
  const spec = setOf();
  assert.equal(spec.podManagementPolicy, 'Parallel');
  assert.deepEqual(spec.updateStrategy, { type: 'OnDelete' });
  assert.equal(spec.serviceName, 'demo-peers');
});

test('statefulSet() has the decided number of pods, not the one in the spec', () => {
  assert.equal(setOf({ replicas: 3 }, { podCount: 5 }).replicas, 5);
});

const policyOf = (retentionPolicy: object, surplusVolumesGo: boolean): unknown =>
  setOf({ storage: { retentionPolicy } }, { surplusVolumesGo }).persistentVolumeClaimRetentionPolicy;

test('statefulSet() deletes volumes by the policies in the spec, on scaling only while the operator scales down', () => {
  assert.deepEqual(policyOf({}, false), { whenDeleted: 'Retain', whenScaled: 'Retain' });
  assert.deepEqual(policyOf({}, true), { whenDeleted: 'Retain', whenScaled: 'Delete' });
  const other = { whenDeleted: 'Delete', whenScaled: 'Retain' };
  for (const go of [false, true]) assert.deepEqual(policyOf(other, go), other);
});

test('statefulSet() requests volumes of the size and class in the spec', () => {
  const storage = { size: '2Gi', storageClassName: 'fast', volumeAttributesClassName: 'gold' };
  const [claim] = setOf({ storage }).volumeClaimTemplates;
  assert.equal(claim.metadata.name, 'data');
  assert.equal(claim.spec.storageClassName, 'fast');
  assert.equal(claim.spec.volumeAttributesClassName, 'gold');
  assert.deepEqual(claim.spec.resources, { requests: { storage: '2Gi' } });
  const [plain] = setOf().volumeClaimTemplates;
  assert.ok(!('storageClassName' in plain.spec), "without a class it is the cluster's default");
});

test('statefulSet() keeps its claim template when volumes grow', () => {
  const [claim] = specOf(
    statefulSet(
      inputExample(
        { storage: { size: '20Gi' } },
        { templateStorage: { size: '10Gi', asked: { size: '10Gi' } } },
      ),
    ),
  ).volumeClaimTemplates;
  assert.deepEqual(claim.spec.resources, { requests: { storage: '10Gi' } });
});

test('statefulSet() selects the pods of its template', () => {
  const spec = setOf({ pod: { labels: { 'example.com/team': 'a' } } });
  const { labels } = spec.template.metadata;
  for (const [key, value] of Object.entries(spec.selector.matchLabels)) assert.equal(labels[key], value);
  assert.equal(labels['example.com/team'], 'a');
});

test('statefulSet() keeps its template if only other objects change', () => {
  const before = setOf().template;
  const beside = {
    replicas: 5,
    paused: true,
    storage: { size: '20Gi', retentionPolicy: { whenScaled: 'Retain' } },
    service: { type: 'NodePort' },
    monitoring: { monitor: 'PodMonitor' },
    networkPolicy: { enabled: false },
    podDisruptionBudget: { enabled: false },
    updateStrategy: { type: 'OnDelete' },
  };
  const later = {
    podCount: 4,
    surplusVolumesGo: true,
    voterCount: 4,
    leaderKnown: false,
    orders: { a: 1 },
    password: 'x',
    clusterSecret: 'y',
  };
  assert.deepEqual(setOf(beside, later).template, before);
  assert.notDeepEqual(setOf({ image: 'paxoskv/node:0.2.0' }).template, before);
  assert.notDeepEqual(setOf({ engine: { leaseReads: true } }).template, before);
  assert.match(
    JSON.stringify(setOf({ engine: { quorumLossTimeoutSeconds: 0 } }).template),
    /"PAXOSKV_QUORUM_LOSS_TIMEOUT","value":"0s"/,
  );
});
