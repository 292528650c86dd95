/** Two of three volumes are lost. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { type Cluster, conditionOf } from './testing/cluster.ts';
import { story } from './testing/story.ts';
import { until } from './testing/waiting.ts';

const REPORT_TIMEOUT_MS = 10_000;
/** Long enough for an unwanted recovery to begin. */
const LEFT_ALONE_MS = 20_000;
const RECOVERED_MS = 240_000;

async function recoverFrom(cluster: Cluster, survivor: string, lostId: string | undefined) {
  await cluster.annotate({ 'paxoskv.dev/recover': `demo=${survivor}` });
  await until('the cluster has a new id', RECOVERED_MS, async () => {
    const { status } = await cluster.read();
    return status?.clusterId !== lostId ? { done: status } : { yet: JSON.stringify(status?.conditions) };
  });
  return await cluster.healthy(RECOVERED_MS);
}

story(
  'the operator reports a lost quorum, and recovers it only when an administrator requests it',
  async (world) => {
    const cluster = await world.createCluster(3);
    const load = await world.load(cluster);
    assert.equal(await load.command(['SET', 'kept', 'yes']), '+OK\r\n');
    const { clusterId, members } = (await cluster.read()).status ?? {};
    world.log(await load.assertNothingLost());

    const refused = async (why: RegExp): Promise<void> => {
      await until(`an order is refused: ${why.source}`, RECOVERED_MS, async () => {
        const events = await world.namespace.events('RecoveryRefused');
        return events.some(({ message }) => why.test(message ?? ''))
          ? { done: true }
          : { yet: 'no event says so' };
      });
    };
    // The annotation stays: an order that was refused must have no effect later.
    await cluster.annotate({ 'paxoskv.dev/recover': 'demo=demo-0' });
    await refused(/not known to be lost/);

    for (const pod of ['demo-1', 'demo-2']) {
      await world.namespace.must('delete', 'pvc', `data-${pod}`, '--wait=false');
      await world.namespace.killPod(pod);
    }
    const lostAt = performance.now();
    const lost = await cluster.condition(
      'QuorumAvailable',
      ({ status }) => status === 'False',
      REPORT_TIMEOUT_MS * 3,
    );
    const seconds = (performance.now() - lostAt) / 1_000;
    world.log(`after ${seconds.toFixed(1)} s: ${lost.reason}: ${lost.message}`);
    assert.ok(seconds * 1_000 < REPORT_TIMEOUT_MS, 'within ten seconds');
    const [event] = await until('there is an event', REPORT_TIMEOUT_MS, async () => {
      const events = await world.namespace.events('QuorumLost');
      return events.length > 0 ? { done: events } : { yet: 'no event yet' };
    });
    assert.match(event?.message ?? '', /docs\/kubernetes\/operator\.md#when-the-quorum-is-lost/);
    assert.equal(event?.type, 'Warning');

    // The quorum is unknown while a new pod is running but has not yet reported its empty volume.
    await cluster.condition(
      'QuorumAvailable',
      ({ message }) => /demo-1 has lost its volume; demo-2 has lost its volume/.test(message),
      RECOVERED_MS,
    );
    await pause(LEFT_ALONE_MS);
    assert.match(await cluster.names('VolumeLost'), / QuorumLost,VolumeLost,RecoveryRefused /);
    const untouched = await cluster.read();
    assert.equal(
      conditionOf(untouched, 'QuorumAvailable')?.status,
      'False',
      'the operator has not recovered the cluster',
    );
    assert.equal(untouched.status?.clusterId, clusterId);
    const survivor = (await cluster.replicas()).find(({ endpoint }) => /demo-0|127\.0\.0\.1/.test(endpoint));
    assert.equal(survivor?.id, members?.find(({ pod }) => pod === 'demo-0')?.id);

    await cluster.annotate({ 'paxoskv.dev/recover': 'another=demo-0' });
    await refused(/must repeat the cluster's name/);
    assert.equal((await cluster.read()).status?.clusterId, clusterId);

    // Only the volume of demo-0 is left.
    const { status } = await recoverFrom(cluster, 'demo-0', clusterId);
    world.log(`recovered as cluster ${status?.clusterId}`);
    const after = await world.load(cluster);
    assert.equal(await after.command(['GET', 'kept']), '$3\r\nyes\r\n');
    world.log(await after.assertNothingLost());

    // As in the manual, the request follows the deletions at once, so the new pods start after it.
    await world.namespace.must('delete', 'pvc', 'data-demo-0', 'data-demo-1', '--wait=false');
    for (const pod of ['demo-0', 'demo-1']) await world.namespace.killPod(pod);
    await recoverFrom(cluster, 'demo-2', status?.clusterId);
    assert.equal(await (await world.load(cluster)).command(['GET', 'kept']), '$3\r\nyes\r\n');
  },
);
