/** A namespace is restored under another name, as for a drill, while the original runs. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { fromSecret, startApplication } from './testing/application.ts';
import { Cluster, repliesAt } from './testing/cluster.ts';
import type { Namespace } from './testing/kube.ts';
import { copyNamespace } from './testing/namespace-backup.ts';
import { Operator } from './testing/operator.ts';
import { assertFilled, fill, shardsReady } from './testing/shards.ts';
import { CREATION_TIMEOUT_MS, inNewNamespace, story } from './testing/story.ts';
import { untilTrue } from './testing/waiting.ts';

const DETACHED_MS = 240_000;
const BACKUP = { destination: { volume: { claimName: 'archive' } } };

const createArchiveClaim = (namespace: Namespace) =>
  namespace.apply({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'archive' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  });

const followAdvice = (message: string) =>
  promisify(execFile)('sh', ['-c', message.slice(message.indexOf('kubectl annotate'))]);

story('a restored copy never reaches its original, and one command makes it independent', async (world) => {
  const { namespace: home, log } = world;
  await createArchiveClaim(home);
  const original = await world.createCluster(3, {
    backup: BACKUP,
    gateway: {},
    users: [{ name: 'shop', rules: '+@all ~*' }],
  });
  const { password } = await home.secret('demo-service-binding');
  const ask = (namespace: Namespace, command: string): Promise<string> =>
    repliesAt(namespace, 'demo-0', 'demo-gateway', `AUTH ${password}`, command);
  assert.match(await ask(home, 'SET orders kept'), /^\+OK\s+\+OK/);
  const before = (await original.read()).status;
  await original.condition('BackupsReady', ({ status }) => status === 'True', CREATION_TIMEOUT_MS);

  await inNewNamespace({}, async (drill) => {
    await new Operator(drill, 1).install();
    await copyNamespace(home, drill, async () => {
      const early = await drill.must(
        'get',
        'secrets,daemonsets,deployments,replicasets,services,endpointslices,pods',
        '--selector=app.kubernetes.io/part-of=paxoskv,app.kubernetes.io/name!=paxoskv-operator',
        '--output=name',
      );
      assert.doesNotMatch(
        early,
        /binding|gateway|^service|endpointslice|apps/m,
        'nothing leads to the original',
      );
    });
    const copy = new Cluster(drill, 'demo');
    const { message } = await copy.condition(
      'Stalled',
      ({ reason }) => reason === 'RestoredCopy',
      CREATION_TIMEOUT_MS,
    );
    assert.equal((await copy.read()).status?.copyOf, home.name);
    for (const ordinal of [0, 1, 2]) {
      await untilTrue(`demo-${ordinal} holds still`, CREATION_TIMEOUT_MS, async () => {
        const { stdout } = await drill.run('logs', `demo-${ordinal}`, '--container=prepare');
        return stdout.includes('This volume is a copy');
      });
    }
    assert.partialDeepStrictEqual(await drill.secret('demo-service-binding'), {
      password,
      host: `demo-gateway.${drill.name}.svc`,
    });
    assert.equal(await drill.find('daemonset', 'demo-gateway'), undefined);
    log('the status says that the cluster is a copy, and nothing of it runs');

    await followAdvice(message);
    const { status } = await copy.healthy(DETACHED_MS);
    await untilTrue(
      'no archiver is left',
      DETACHED_MS,
      async () => (await drill.list('deployments,replicasets,pods', 'paxoskv.dev/archive-of')).length === 0,
    );
    assert.notEqual(status?.clusterId, before?.clusterId);
    assert.match(await ask(drill, 'GET orders'), /kept/);
    assert.match(await ask(drill, 'FLUSHALL'), /^\+OK\s+\+OK/);
    await startApplication(drill, {
      name: 'worker',
      env: [fromSecret('demo-binding-shop', 'REDIS_URL', 'uri')],
    });
    log('the copy is a cluster of its own, with the same data and passwords');
  });

  assert.match(await ask(home, 'KEYS *'), /^\+OK\s+\*1\s+\$6\s+orders/);
  const after = (await original.healthy(CREATION_TIMEOUT_MS)).status;
  assert.deepEqual(
    after?.members?.map(({ id }) => id),
    before?.members?.map(({ id }) => id),
  );
});

story('the shards of a copy join each other, and not those of the original', async (world) => {
  await createArchiveClaim(world.namespace);
  const original = await world.createCluster(1, { shards: 2, gateway: {}, backup: BACKUP });
  await shardsReady(world, original, 2);
  await fill(original, 'original');

  await inNewNamespace({}, async (drill) => {
    await new Operator(drill, 1).install();
    await copyNamespace(world.namespace, drill);
    const copy = new Cluster(drill, 'demo');
    const advice = await copy.condition(
      'Stalled',
      ({ message }) => message.includes('kubectl annotate'),
      CREATION_TIMEOUT_MS,
    );
    await followAdvice(advice.message);
    await shardsReady(world, copy, 2);
    await assertFilled(copy, 'original');
    const { password } = await drill.secret('demo-service-binding');
    assert.match(
      await repliesAt(drill, 'demo-0', 'demo-gateway', `AUTH ${password}`, 'FLUSHALL', 'DBSIZE'),
      /^\+OK\s+\+OK\s+:0/,
    );
    await fill(copy, 'copy');
    await assertFilled(copy, 'copy');
    assert.equal(await drill.must('get', 'deployments', '--selector=paxoskv.dev/cluster'), '');
  });

  await shardsReady(world, original, 2);
  await assertFilled(original, 'original');
});
