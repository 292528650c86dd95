/** Each shard in turn is restored or recovered, while an application uses the other one through a gateway. */
import assert from 'node:assert/strict';
import { keySlot } from '../../node/lib/redis/key-slot.ts';
import { type Said, succeeded } from '../testing/paxosctl.ts';
import { scratchFolder, startIn } from '../testing/plugin.ts';
import { fromGatewayBinding, startApplication } from './testing/application.ts';
import { Cluster, inPod } from './testing/cluster.ts';
import type { Pod } from './testing/kube.ts';
import { assertFilled, fill, shardsReady, SPLIT_MS } from './testing/shards.ts';
import { SMALL_SPEC, story, type World, UNBOUND } from './testing/story.ts';
import { untilTrue } from './testing/waiting.ts';

/** The hash tags of the two shards. */
const TAGS = ['{b}', '{a}'] as const;

/** Asserts that an application which uses only this shard notices nothing of `work`. */
async function whileServing(
  { namespace, log }: World,
  shard: 0 | 1,
  work: () => Promise<void>,
): Promise<void> {
  const name = `app-${shard}`;
  const env = [fromGatewayBinding('REDIS_URL', 'uri'), { name: 'HASH_TAG', value: TAGS[shard] }];
  const application = await startApplication(namespace, { name, env });
  await work();
  const report = await application.assertExact();
  log(`${name}: ${JSON.stringify(report)}`);
  assert.equal(report.closedConnections, 0);
  await namespace.killPod(name);
}

async function loseVolumes({ namespace, name }: Cluster, ordinals: readonly number[]): Promise<void> {
  const pods = ordinals.map((ordinal) => `${name}-${ordinal}`);
  await namespace.must('delete', 'pvc', ...pods.map((pod) => `data-${pod}`), '--wait=false');
  await namespace.must('delete', 'pod', ...pods, '--grace-period=0', '--force', '--wait=false');
}

async function backUp(demo: Cluster, id: string): Promise<void> {
  await demo.annotate({ 'paxoskv.dev/backup': id });
  await untilTrue('all shards have the requested backup', SPLIT_MS, async () => {
    const { request } = (await demo.read()).status?.backup ?? {};
    return request?.id === id && request.phase === 'Completed';
  });
}

/** Returns the values of the keys of `fill` in each shard. */
async function valuesByShard(demo: Cluster): Promise<string[]> {
  const items = (await inPod(demo, 'paxosctl export'))
    .split('\n')
    .filter((line) => line.includes('"key:'))
    .map((line) => JSON.parse(line) as { key: string; value: string });
  assert.equal(items.length, 1_000);
  return [...new Set(items.map(({ key, value }) => `${keySlot(key) < 8_192 ? 0 : 1}: ${value}`))].toSorted();
}

story('one shard is restored or recovered while the other serves', async (world) => {
  const { namespace, context, log } = world;
  const folder = scratchFolder(context);
  const restore = async (...options: readonly string[]): Promise<Said> => {
    const words = ['shards', 'restore', 'demo', '--replace-data', '--timeout=4m', ...options];
    const said = await startIn(context, folder, ['kubectl', 'paxoskv', ...words, '-n', namespace.name]).ended;
    log(`${options.join(' ')}\n${said.error}${said.out}`);
    return said;
  };
  await namespace.apply({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'backups' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  });
  const [demo, second] = [new Cluster(namespace, 'demo'), new Cluster(namespace, 'demo-s1')];
  const backup = { destination: { volume: { claimName: 'backups' } } };
  // The archivers of all shards share one volume, so everything runs on one node.
  const scheduling = { nodeSelector: { 'kubernetes.io/hostname': await someNode(world) } };
  await demo.apply({ ...SMALL_SPEC, replicas: 3, shards: 2, backup, scheduling, gateway: UNBOUND });
  await shardsReady(world, demo, 2);
  const gateways = async (): Promise<string[]> =>
    (await demo.gatewaysReady(SPLIT_MS)).map(({ metadata }) => metadata.uid);
  const firstGateways = await gateways();
  await fill(demo, 'in time');
  const time = (await inPod(demo, 'date -u +%FT%T.%3NZ')).trim();
  await fill(demo, 'too late');
  await backUp(demo, 'first');

  await whileServing(world, 0, async () => {
    const pods = async (): Promise<string[]> => (await second.pods()).map(({ metadata }) => metadata.uid);
    const before = await pods();
    assert.match((await restore('--shard=1', '--time=2020-01-01T00:00:00Z')).error, /did not exist yet/);
    assert.deepEqual(await pods(), before, 'an impossible restore stops nothing');

    succeeded(await restore('--shard=1', `--time=${time}`));
    await shardsReady(world, demo, 2);
    assert.deepEqual(await valuesByShard(demo), ['0: too late', '1: in time']);

    await fill(demo, 'recovered');
    const survivor = Number((await second.leader()).at(-1));
    await loseVolumes(
      second,
      [0, 1, 2].filter((ordinal) => ordinal !== survivor),
    );
    const bothLost = /has lost its volume; .* has lost its volume/;
    const degraded = await demo.condition('Degraded', ({ message }) => bothLost.test(message), SPLIT_MS);
    assert.match(`${degraded.status} ${degraded.message}`, /^True demo-s1: /);
    await second.annotate({ 'paxoskv.dev/recover': `demo-s1=demo-s1-${survivor}` });
    await shardsReady(world, demo, 2);
    await assertFilled(demo, 'recovered');
  });

  await backUp(demo, 'second');
  await whileServing(world, 1, async () => {
    await loseVolumes(demo, [0, 1, 2]);
    await demo.condition('QuorumAvailable', ({ reason }) => reason === 'QuorumLost', SPLIT_MS);
    succeeded(await restore('--shard=0'));
    await shardsReady(world, demo, 2);
    await assertFilled(demo, 'recovered');
  });

  assert.deepEqual(await gateways(), firstGateways, 'no gateway has restarted');
  const env = [fromGatewayBinding('REDIS_URL', 'uri')];
  await startApplication(namespace, { name: 'app', env });
  await backUp(demo, 'third');
  await demo.condition('BackupsReady', ({ status }) => status === 'True', SPLIT_MS);
});

async function someNode({ namespace }: World): Promise<string> {
  const [operator] = await namespace.list<Pod>('pods');
  return operator?.spec.nodeName ?? assert.fail('the operator runs on no node');
}
