/** Shards find each other, and relay pub/sub messages. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { parseJsonBody } from '../../node/lib/admin-api/response-body.ts';
import { parseShardsOverview } from '../../node/lib/admin-api/shards-responses.ts';
import type { ShardView } from '../../node/lib/admin-api/shards.ts';
import { OTHER_SECRET, SECRET, secretsOf } from '../../node/src/auth/testing/secret-files.ts';
import { Authority, withoutOpenssl } from '../../node/lib/tls/testing/certificates.ts';
import { succeeded } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { PushClient } from '../testing/push-client.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import type { Site } from '../testing/standby.ts';

/** Waits until every replica of `site` has such a view of the last shard. */
async function untilSeen(
  { connections }: Site,
  what: string,
  holds: (view: ShardView) => boolean,
): Promise<void> {
  for (const endpoint of connections.endpoints) {
    await poll(what, async () => {
      const { body } = await connections.send('admin', endpoint, { path: '/v1/shards' });
      return holds(parseShardsOverview(parseJsonBody(body)).shards.at(-1) ?? assert.fail('no shards'));
    });
  }
}

async function atLeader(t: TestContext, { cluster }: Site): Promise<PushClient> {
  return await PushClient.open(t, cluster.address(await cluster.leader()).clusterPort);
}

const messages = (...payloads: string[]): string[] => payloads.map((payload) => `message news ${payload}`);

test(
  'shards with TLS and a secret find each other, and notice an outage',
  { skip: withoutOpenssl },
  async (t) => {
    const tls = new Authority(t).replicaFiles();
    const access = {
      tls,
      password: secretsOf(t, [SECRET]).name,
      clusterSecret: secretsOf(t, [OTHER_SECRET]).name,
    };
    const cluster = await ShardedCluster.start(t, { access });
    const first = cluster.shard(0);
    succeeded(await first.paxosctl(['put', cluster.keyIn(1), 'value']));
    await untilSeen(first, 'the key is counted', ({ report }) => report?.keys === 1);

    const { connections } = first;
    const path = `/v1/shard/messages?shard=0&lineage=${'0'.repeat(32)}`;
    for (const [withoutSecret, status] of [
      [true, 401],
      [false, 409],
    ] as const) {
      const response = await connections.send('admin', connections.endpoints[0] ?? '', {
        path,
        withoutSecret,
      });
      assert.equal(response.status, status);
    }

    await cluster.shard(1).cluster.kill(0);
    await untilSeen(
      first,
      'the shard is unreachable',
      ({ isReachable, report }) => !isReachable && report !== null,
    );
    cluster.shard(1).cluster.restart(0);
    await untilSeen(first, 'the shard is back', ({ isReachable }) => isReachable);
  },
);

test('messages between shards of three replicas', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 1, replicas: 3 });
  await t.test('each arrives once and in order, even if a target has replayed it', (s) =>
    acrossSplit(s, cluster),
  );
  await t.test('only a gateway shows the keyspace notifications of other shards', (s) =>
    behindGateway(s, cluster),
  );
  await t.test('a shard fetches a script that only another one has', (s) => foreignScript(s, cluster));
  await t.test('the relay continues with a new leader', (s) => afterFailover(s, cluster));
  await t.test('a subscriber behind a gateway misses nothing while the leaders crash', (s) =>
    duringFailovers(s, cluster),
  );
  await t.test('a subscriber is disconnected if a shard has lost messages', (s) => afterLoss(s, cluster));
});

async function acrossSplit(t: TestContext, cluster: ShardedCluster): Promise<void> {
  const split = await cluster.beginSplit();
  const first = await atLeader(t, split.source);
  await first.ask('SUBSCRIBE news');
  await first.ask('MULTI', 'PUBLISH news replayed', 'EXEC');
  await split.finish();
  const second = await atLeader(t, split.target);
  await second.ask('SUBSCRIBE news');
  await second.ask('PUBLISH news 1', "EVAL redis.call('publish','news','2') 0", 'PUBLISH news 3');
  assert.deepEqual(await first.through('message news 3'), messages('replayed', '1', '2', '3'));
  await first.ask('PUBLISH news 4');
  assert.deepEqual(await second.through('message news 4'), messages('1', '2', '3', '4'));
}

async function behindGateway(t: TestContext, cluster: ShardedCluster): Promise<void> {
  const gateway = await RealGateway.start(cluster.shard(0).cluster, { t });
  const behind = await PushClient.open(t, gateway.port);
  const [first, second] = [await atLeader(t, cluster.shard(0)), await atLeader(t, cluster.shard(1))];
  for (const client of [behind, first, second])
    await client.ask('SUBSCRIBE __keyevent@0__:set', 'SUBSCRIBE news');
  assert.equal(await second.ask('CONFIG SET notify-keyspace-events E$'), 'OK');
  const key = cluster.keyIn(1);
  await second.ask(`SET ${key} value`, 'PUBLISH news 1');
  const event = `message __keyevent@0__:set ${key}`;
  assert.deepEqual(await behind.through('message news 1'), [event, ...messages('1')]);
  assert.deepEqual(await first.through('message news 1'), messages('1'));
  // Shard 0 now logs its messages, and must still not send the relayed ones back.
  await behind.ask('PUBLISH news 2');
  assert.deepEqual(await second.through('message news 2'), [event, ...messages('1', '2')]);
}

async function foreignScript(t: TestContext, cluster: ShardedCluster): Promise<void> {
  const sha1 = (await (await atLeader(t, cluster.shard(0))).ask('SCRIPT LOAD return(7)')) as string;
  const behind = await PushClient.open(t, (await RealGateway.start(cluster.shard(0).cluster, { t })).port);
  assert.equal(await behind.ask(`EVALSHA ${sha1} 1 ${cluster.keyIn(1)}`), 7);
  const unknown = (await behind.ask(`EVALSHA ${'0'.repeat(40)} 1 ${cluster.keyIn(1)}`)) as Error;
  assert.match(unknown.message, /NOSCRIPT/);
}

async function afterFailover(t: TestContext, cluster: ShardedCluster): Promise<void> {
  const first = await atLeader(t, cluster.shard(0));
  await first.ask('SUBSCRIBE news');
  const failing = cluster.shard(1).cluster;
  const index = await failing.leader();
  const { id } = (await failing.status(index)) ?? assert.fail('the leader has no status');
  await failing.kill(index);
  await untilSeen(cluster.shard(0), 'the new leader is known', ({ report }) => (report?.leader ?? id) !== id);
  failing.restart(index);
  await failing.allReady();
  const second = await atLeader(t, cluster.shard(1));
  await second.ask('SUBSCRIBE news', 'PUBLISH news 1');
  assert.deepEqual(await first.through('message news 1'), messages('1'));
  await first.ask('PUBLISH news 2');
  assert.deepEqual(await second.through('message news 2'), messages('1', '2'));
}

async function duringFailovers(t: TestContext, cluster: ShardedCluster): Promise<void> {
  const { port } = await RealGateway.start(cluster.shard(0).cluster, { t });
  const [subscriber, publisher] = [await PushClient.open(t, port), await PushClient.open(t, port)];
  await subscriber.ask('SUBSCRIBE news');
  const sent: string[] = [];
  const stopped = new AbortController();
  const publish = async (): Promise<void> => {
    while (!stopped.signal.aborted) {
      await publisher.ask(`EVAL redis.call('publish','news',ARGV[1]) 1 ${cluster.keyIn(1)} ${sent.length}`);
      sent.push(`message news ${sent.length}`);
    }
  };
  const crash = async (): Promise<void> => {
    for (const { cluster: group } of cluster.shards.toReversed()) {
      const before = subscriber.pushes.length;
      await poll('messages arrive', () => Promise.resolve(subscriber.pushes.length > before + 20));
      const leader = await group.leader();
      await group.kill(leader);
      await group.leader();
      group.restart(leader);
      await group.allReady();
    }
  };
  await Promise.all([publish(), crash().finally(() => stopped.abort())]);
  assert.deepEqual(await subscriber.through(sent.at(-1) ?? ''), sent);
}

async function afterLoss(t: TestContext, cluster: ShardedCluster): Promise<void> {
  const { port } = await RealGateway.start(cluster.shard(0).cluster, { t });
  const subscribers = [await PushClient.open(t, port), await atLeader(t, cluster.shard(0))];
  for (const subscriber of subscribers) await subscriber.ask('SUBSCRIBE news');
  // One command publishes more than the shard keeps.
  const script = "for i = 1, 12 do redis.call('publish', 'news', string.rep('x', 2^20)) end";
  await (await atLeader(t, cluster.shard(1))).connection.ask('EVAL', script, '0');
  for (const subscriber of subscribers) await subscriber.closed();
}
