/** Changes the image of clusters that the new release could not serve beside. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { DAEMON_SET, DEPLOYMENT, POD, STATEFUL_SET } from '../kube/builtin-kinds.ts';
import { type LooseObject, OWNED_KINDS } from './cluster-objects.ts';
import { podSpec, templateSpec } from './pod-specs.ts';
import { ControlledCluster } from './testing/controlled-cluster.ts';

const [EARLIER, PREVIOUS, CURRENT] = ['0.5.0', '0.6.0', '0.7.0'].map((tag) => `paxoskv/node:${tag}`);
const BACKUP = { destination: { volume: { claimName: 'archive' } } };

async function running(t: TestContext, spec: object, clusterVersion: number): Promise<ControlledCluster> {
  const cluster = new ControlledCluster();
  t.after(() => cluster.stop());
  await cluster.start({ replicas: 3, image: PREVIOUS, ...spec }, clusterVersion);
  await reports(cluster, 'MembersReady', /^True/);
  return cluster;
}

async function reports(cluster: ControlledCluster, type: string, pattern: RegExp): Promise<void> {
  const text = (): string => {
    const { status, reason, message } = cluster.condition(type) ?? {};
    return `${status} ${reason}: ${message}`;
  };
  await eventually(
    () => `${type} matches ${pattern}, but is ${text()}`,
    () => pattern.test(text()),
  );
}

/** The images of all pods and templates. */
function imagesOf({ server }: ControlledCluster): (string | undefined)[] {
  const workloads = [STATEFUL_SET, DAEMON_SET, DEPLOYMENT].flatMap((kind) => server.list(kind));
  const specs = [
    ...(server.list(POD) as LooseObject[]).map(podSpec),
    ...(workloads as LooseObject[]).map(templateSpec),
  ];
  return [...new Set(specs.map(({ containers }) => containers?.[0]?.image))];
}

const podsOf = ({ server }: ControlledCluster): string[] =>
  server.list(POD).map(({ metadata }) => metadata.uid);

async function runs(cluster: ControlledCluster, image: string | undefined): Promise<void> {
  await eventually(
    () => `all pods run ${image}, but they run ${imagesOf(cluster).join()}`,
    () => podsOf(cluster).length === 3 && imagesOf(cluster).join() === image,
  );
}

async function changeImageCold(cluster: ControlledCluster, image: string | undefined): Promise<void> {
  await cluster.patch({ hibernated: true });
  await reports(cluster, 'Hibernated', /^True/);
  await cluster.patch({ image });
  await cluster.patch({ hibernated: null });
  await runs(cluster, image);
}

test('below version 7, no pod gets the new image until spec.clusterVersion has finished the earlier upgrade', async (t) => {
  const cluster = await running(t, { gateway: {}, backup: BACKUP }, 6);
  await eventually('the gateways exist', () => cluster.server.list(DAEMON_SET).length === 1);
  const pods = podsOf(cluster);
  for (const image of ['example/node:unknown', CURRENT]) {
    await cluster.whileOperatorIsDown(() => cluster.patch({ image }));
    const remedy = 'uses version 6.*Set spec.clusterVersion to 7 and remove spec.engine.maxClusterVersion';
    await reports(cluster, 'Stalled', new RegExp(`^True ImageHeld: .*instead of ${image}.*${remedy}`));
    assert.deepEqual([podsOf(cluster), imagesOf(cluster)], [pods, [PREVIOUS]]);
  }
  cluster.deletePods();
  await eventually(
    'the pods are back',
    () => podsOf(cluster).filter((uid) => !pods.includes(uid)).length === 3,
  );
  assert.deepEqual(imagesOf(cluster), [PREVIOUS]);
  await cluster.patch({ clusterVersion: 7 });
  await runs(cluster, CURRENT);
  await reports(cluster, 'UpgradeFinished', /^False UpgradeUnfinished: .*version 7 instead of 8/);
});

test('a cluster of an earlier release is left alone, and its cold upgrade ends when the version has risen', async (t) => {
  const cluster = await running(t, { backup: BACKUP }, 6);
  await changeImageCold(cluster, EARLIER);
  await reports(
    cluster,
    'Stalled',
    /^True ReleaseUnsupported: .*release 0\.5\.0.*spec\.hibernated.*release 0\.6\.0/,
  );
  const generations = (): unknown[] =>
    OWNED_KINDS.flatMap((kind) => cluster.server.list(kind)).map(({ metadata }) => [
      metadata.uid,
      metadata.generation,
    ]);
  const before = generations();
  await cluster.whileOperatorIsDown(() => cluster.patch({ image: CURRENT, replicas: 5, readService: {} }));
  await reports(cluster, 'MembersUpdated', /^(?:False|Unknown)/);
  await eventually(
    'the change is seen',
    () => cluster.condition('Stalled')?.observedGeneration === cluster.generation(),
  );
  assert.deepEqual([generations(), imagesOf(cluster)], [before, [EARLIER]]);
  await cluster.patch({ replicas: 3 });
  await changeImageCold(cluster, CURRENT);
  await reports(cluster, 'Available', /^False/);
  await reports(cluster, 'Stalled', /^False/);
  const pods = podsOf(cluster);
  cluster.setClusterVersion(7);
  await reports(cluster, 'MembersReady', /^True/);
  assert.deepEqual(podsOf(cluster), pods);
});

test('the replicas keep their image while gateways of an earlier release use them', async (t) => {
  const cluster = await running(t, {}, 7);
  cluster.setOlderGateways(['demo-gateway-x']);
  await cluster.patch({ image: CURRENT });
  await reports(cluster, 'Stalled', /^True GatewaysTooOld: .*demo-gateway-x.*spec\.gateway\.image/);
  assert.deepEqual(imagesOf(cluster), [PREVIOUS]);
  cluster.setOlderGateways([]);
  await runs(cluster, CURRENT);
});
