/** `CLIENT PAUSE` at one replica stops the clients of all. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection, valueOf } from '../testing/resp-connection.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';

const OK = '+OK\r\n';
const LONG = '600000';

async function connect(t: TestContext, port: number): Promise<RespConnection> {
  const connection = await RespConnection.open(port);
  t.after(() => connection.close());
  return connection;
}

/** Waits until the replicas at these ports hold this many clients together. */
async function blocked(t: TestContext, ports: readonly number[], count: number): Promise<void> {
  const connections = await Promise.all(ports.map((port) => connect(t, port)));
  await eventually(`${count} clients are blocked`, async () => {
    const texts = await Promise.all(connections.map((each) => each.ask('INFO', 'clients')));
    return (
      texts.reduce((sum, text) => sum + Number(/blocked_clients:(\d+)/.exec(text ?? '')?.[1]), 0) === count
    );
  });
}

test('a pause at three replicas', async (suite) => {
  const cluster = await RealCluster.start(suite);
  const gateway = await RealGateway.start(cluster, { t: suite });
  const ports = cluster.addresses.map(({ redisPort }) => redisPort);

  await suite.test('stops busy writers everywhere, without an error', async (t) => {
    const admin = await connect(t, gateway.port);
    const replies: (string | undefined)[] = [];
    const end = new AbortController();
    const writers = [...ports, gateway.port].map(async (port) => {
      const connection = await connect(t, port);
      while (!end.signal.aborted)
        replies.push(...(await connection.pipeline([1, 2, 3].map(() => ['INCR', 'n']))));
    });
    for (let round = 0; round < 5; round += 1) {
      const before = replies.length;
      await eventually('the writers run', () => replies.length > before + 100);
      assert.equal(await admin.ask('CLIENT', 'PAUSE', LONG, 'WRITE'), OK);
      const value = await admin.ask('GET', 'n');
      await blocked(t, ports, writers.length);
      assert.equal(await admin.ask('GET', 'n'), value);
      assert.equal(await (await connect(t, ports[round % 3] as number)).ask('CLIENT', 'UNPAUSE'), OK);
    }
    end.abort();
    await Promise.all(writers);
    assert.deepEqual(
      replies.filter((reply) => reply?.startsWith(':') !== true),
      [],
    );
    assert.equal(valueOf((await admin.ask('GET', 'n')) ?? ''), String(replies.length));
  });

  await suite.test('refuses writes over HTTP, and serves its reads', async (t) => {
    const admin = await connect(t, ports[0] as number);
    const url = `http://127.0.0.1:${cluster.address(1).httpPort}/v1/kv/http`;
    assert.equal(await admin.ask('CLIENT', 'PAUSE', LONG, 'WRITE'), OK);
    const refusal = await fetch(url, { method: 'PUT', body: 'v' });
    assert.equal(refusal.status, 503);
    assert.match(await refusal.text(), /CLIENT PAUSE.*"outcome":\s*"not-done"/s);
    assert.equal((await fetch(url)).status, 404);
    assert.equal(await admin.ask('CLIENT', 'UNPAUSE'), OK);
    assert.ok((await fetch(url, { method: 'PUT', body: 'v' })).ok);
  });

  await suite.test('ends by itself, and not early', async (t) => {
    const [admin, other] = [await connect(t, ports[0] as number), await connect(t, ports[1] as number)];
    const startMs = performance.now();
    assert.equal(await admin.ask('CLIENT', 'PAUSE', '500'), OK);
    assert.equal(await other.ask('SET', 'late', '1'), OK);
    assert.ok(performance.now() - startMs >= 500);
  });

  await suite.test('also stops a replica that stood still when it began', async (t) => {
    const leader = await cluster.leader();
    const frozen = (leader + 1) % 3;
    const [admin, writer] = [
      await connect(t, ports[leader] as number),
      await connect(t, ports[frozen] as number),
    ];
    await writer.ask('PING');
    cluster.signal(frozen, 'SIGSTOP');
    assert.equal(await admin.ask('CLIENT', 'PAUSE', LONG, 'WRITE'), OK);
    let reply: string | undefined;
    const written = writer.ask('SET', 'frozen', '1').then((each) => (reply = each));
    cluster.signal(frozen, 'SIGCONT');
    const observer = await connect(t, ports[frozen] as number);
    await eventually(
      'the write is refused or held',
      async () =>
        reply !== undefined || (await observer.ask('INFO', 'clients'))?.includes('blocked_clients:1'),
    );
    assert.equal(await admin.ask('EXISTS', 'frozen'), ':0\r\n');
    assert.equal(await admin.ask('CLIENT', 'UNPAUSE'), OK);
    assert.match((await written) ?? '', /^(?:\+OK|-CLUSTERDOWN)/);
    await cluster.allReady();
  });

  for (const mode of ['WRITE', 'ALL']) {
    await suite.test(`of ${mode} outlasts the leader and a restart, also behind a gateway`, async (t) => {
      const [admin, writer, worker] = [
        await connect(t, gateway.port),
        await connect(t, gateway.port),
        await connect(t, gateway.port),
      ];
      const popped = worker.ask('BLPOP', mode, '0');
      await blocked(t, ports, 1);
      assert.equal(await admin.ask('CLIENT', 'PAUSE', LONG, mode), OK);
      let answers = 0;
      const pushed = writer.ask('RPUSH', mode, 'job').finally(() => (answers += 1));
      const leader = await cluster.leader();
      await cluster.kill(leader);
      cluster.restart(leader);
      await cluster.allReady();
      const direct = await connect(t, ports[leader] as number);
      const set = direct.ask('SET', 'restarted', mode).finally(() => (answers += 1));
      await cluster.assertSameState();
      if (mode === 'WRITE') await blocked(t, ports, 3);
      assert.equal(answers, 0);
      assert.equal(await admin.ask('CLIENT', 'UNPAUSE'), OK);
      assert.deepEqual([await pushed, await set], [':1\r\n', OK]);
      assert.deepEqual(valueOf((await popped) ?? ''), [mode, 'job']);
    });
  }
});

test('a pause covers all shards, and fails if one of them cannot be reached', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 2 });
  const gateway = await RealGateway.start(cluster.shard(0).cluster, { t });
  const shardPorts = [0, 1].map((shard) => cluster.address(shard).redisPort);
  for (const [pausing, ending] of [
    [gateway.port, shardPorts[1]],
    [shardPorts[1], gateway.port],
  ] as [number, number][]) {
    assert.equal(await (await connect(t, pausing)).ask('CLIENT', 'PAUSE', LONG, 'WRITE'), OK);
    for (const port of shardPorts)
      assert.match((await (await connect(t, port)).ask('INFO', 'clients')) ?? '', /paused_actions:write/);
    const writes = ['a', 'b'].map(async (key) => (await connect(t, gateway.port)).ask('SET', key, '1'));
    await blocked(t, shardPorts, 2);
    assert.equal(await (await connect(t, ending)).ask('CLIENT', 'UNPAUSE'), OK);
    assert.deepEqual(await Promise.all(writes), [OK, OK]);
  }
  const { cluster: second } = cluster.shard(1);
  await second.kill(...second.indexes);
  const reply = await (await connect(t, gateway.port)).ask('CLIENT', 'PAUSE', LONG, 'WRITE');
  assert.match(reply ?? '', /^-UNKNOWNOUTCOME .*shard 1/);
});
