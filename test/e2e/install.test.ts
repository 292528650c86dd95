/** Creates the first cluster. */
import assert from 'node:assert/strict';
import { valueOf } from '../testing/resp-connection.ts';
import { story } from './testing/story.ts';
import { conditionOf, inPod, type ReplicaRow } from './testing/cluster.ts';

story(
  'a cluster of three replicas starts and serves Redis clients, and its status is correct',
  async (world) => {
    const cluster = await world.createCluster(3, {
      gateway: undefined,
      sentinel: { secretName: 'demo-auth' },
    });
    const { status } = await cluster.read();

    const replicas = JSON.parse(await inPod(cluster, 'paxosctl status --output=json')) as ReplicaRow[];
    const leader = replicas.find(({ role }) => role === 'leader');
    assert.equal(replicas.length, 3);
    assert.deepEqual(new Set(replicas.map((each) => each.cluster)), new Set([status?.clusterId]));
    assert.deepEqual(
      replicas.map(({ id }) => id).toSorted(),
      status?.members?.map(({ id }) => id).toSorted(),
    );
    assert.equal(status?.members?.find(({ role }) => role === 'Leader')?.id, leader?.id);
    assert.equal((await cluster.ownRow(status?.leader ?? 'none')).id, leader?.id);

    const table = await world.namespace.must('get', 'paxoscluster', cluster.name, '--no-headers');
    assert.match(
      table,
      new RegExp(
        `^demo +3/3 +True +${status?.leader} +${conditionOf(await cluster.read(), 'Available')?.reason} `,
      ),
    );
    world.log(`kubectl get paxoscluster: ${table.trim()}`);

    const load = await world.load(cluster);
    assert.equal(await load.command(['SET', 'greeting', 'hello']), '+OK\r\n');
    assert.equal(await load.command(['GET', 'greeting']), '$5\r\nhello\r\n');
    for (const service of [`${cluster.name}-leader`, cluster.host(0), cluster.host(1), cluster.host(2)]) {
      assert.equal(await load.command(['GET', 'greeting'], service), '$5\r\nhello\r\n', `through ${service}`);
    }

    const master = `demo-gateway.${world.namespace.name}.svc`;
    for (const port of [26_379, 26_380]) {
      const named = await load.command(['SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'mymaster'], 'demo', port);
      assert.deepEqual(valueOf(named ?? ''), [master, '6379'], `at port ${port}`);
    }
    assert.match(
      (await load.command(['SENTINEL', 'SENTINELS', 'mymaster'], 'demo', 26_379)) ?? '',
      /\b26380\b/,
    );
    assert.equal(await load.command(['GET', 'greeting'], master), '$5\r\nhello\r\n');
    assert.match((await load.command(['ROLE'], master)) ?? '', /^\*3\r\n\$6\r\nmaster/);
    world.log(`both Sentinel ports name ${master}`);

    await load.progress(300);
    world.log(await load.assertNothingLost());
    await world.namespace.must('get', 'secret', status?.binding?.name ?? 'none');
  },
);
