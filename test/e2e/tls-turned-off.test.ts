/** A user removes TLS without waiting for the pods. The operator takes the steps in a safe order. */
import assert from 'node:assert/strict';
import { story } from './testing/story.ts';
import { untilTrue } from './testing/waiting.ts';

const ROLLED_MS = 180_000;

story('TLS that is removed in a hurry goes in two rolling restarts, with a quorum', async (world) => {
  const { namespace } = world;
  const field = (kind: string, name: string, path: string): Promise<string> =>
    namespace.must('get', kind, name, `--output=jsonpath={${path}}`);
  const cluster = await world.createCluster(3, { tls: { managed: true } });
  await assert.rejects(cluster.patch({ tls: null }), /must have allowPlaintext: true before it is removed/);
  await cluster.patch({ tls: { allowPlaintext: true } });
  await cluster.patch({ tls: null });
  await untilTrue('the binding tells clients to use plaintext', ROLLED_MS, async () =>
    atob(await field('secret', 'demo-service-binding', '.data.uri')).startsWith('redis://'),
  );
  world.log('all pods accept plaintext');
  const load = await world.load(cluster);
  await cluster.healthy(ROLLED_MS);
  assert.equal(await field('paxoscluster', 'demo', '.status.tls'), '');
  assert.match(atob(await field('secret', 'demo-service-binding', '.data.uri')), /^redis:/);
  assert.equal(await field('secret', 'demo-service-binding', '.data.tls-uri'), '');
  assert.doesNotMatch(JSON.stringify(await cluster.pods()), /--tls-/);
  assert.deepEqual(await namespace.events('QuorumLost'), []);
  await load.assertNoOutage();
  world.log(await load.assertNothingLost());
});
