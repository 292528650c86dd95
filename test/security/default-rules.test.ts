/** The recommended rules for the user `default` prevent flushes, and nothing else. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { test } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { RunningArchiver } from '../paxosctl/archive/testing/running-archiver.ts';
import { addressesFor, paxosctl, succeeded } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { StandbyPair } from '../testing/standby.ts';

const RECOMMENDED = '-flushall -flushdb -swapdb';
const CHANGED = { changed: ['default'], refused: [] };

async function setRules(cluster: RealCluster, rules: string, headers = {}): Promise<unknown> {
  const url = `http://127.0.0.1:${cluster.address(0).adminPort}/v1/users/default`;
  return await (await fetch(url, { method: 'PUT', headers, body: JSON.stringify({ rules }) })).json();
}

/** Returns the replies on a new connection, separated by spaces. */
async function replies(port: number, requests: string): Promise<string> {
  const client = await RespConnection.open(port);
  const all = await client.pipeline(requests.split('; ').map((request) => request.split(' ')));
  client.close();
  return all.join('').replaceAll('\r\n', ' ').trim();
}

test('the user default', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const { redisPort } = cluster.address(0);
  const gateway = await RealGateway.start(cluster, { t });
  const blocked = [redisPort, gateway.port].map((port) => replies(port, 'BRPOP early 0'));
  await poll('the workers wait', async () =>
    (await replies(redisPort, 'INFO clients')).includes(' blocked_clients:2 '),
  );
  assert.deepEqual(await setRules(cluster, `${RECOMMENDED} (+flushdb db=1)`), CHANGED);

  await t.test('loses no job when the restriction closes a direct connection that is blocked', async () => {
    assert.equal(await blocked[0], '');
    await replies(redisPort, 'RPUSH early one two');
    assert.equal(await blocked[1], '*2 $5 early $3 two');
    assert.equal(await replies(redisPort, 'LRANGE early 0 -1'), '*1 $3 one');
  });

  await t.test('cannot flush in any way, except the database of its cache', async () => {
    for (const port of [redisPort, gateway.port]) {
      assert.equal(
        await replies(port, 'SET job 1; SELECT 1; SET page 1; FLUSHDB; DBSIZE'),
        '+OK +OK +OK +OK :0',
      );
      for (const flush of ['FLUSHALL', 'FLUSHDB', 'SWAPDB 0 1', 'MULTI; FLUSHDB; EXEC', 'SELECT 1; FLUSHALL'])
        assert.match(await replies(port, flush), /-NOPERM/, flush);
      assert.match(await replies(port, "EVAL redis.call('FLUSHALL') 0"), /^-.*no permissions/);
      assert.equal(await replies(port, 'GET job; RPUSH q a; BLPOP q 1'), '$1 1 :1 *2 $1 q $1 a');
    }
  });

  await t.test('is archived and restored with its restriction', async () => {
    const archive = scratchDirectory();
    const archiver = await RunningArchiver.start(t, cluster, ['--to', archive]);
    await archiver.caughtUp();
    await replies(redisPort, 'SET later 2');
    await archiver.caughtUp();
    const [directory, portBase] = [scratchDirectory(), await freePortBase(1)];
    const into = ['--dir', path.join(directory, 'replica-0'), ...addressesFor(portBase, 1)];
    succeeded(await paxosctl(['restore', '--from', archive, ...into]));
    const restored = await RealCluster.start(t, 1, { directory, portBase });
    assert.match(await replies(restored.address(0).redisPort, 'GET later; FLUSHALL'), /^\$1 2 -NOPERM/);
  });

  await t.test('is left unchanged by rules that are invalid or would change how it logs in', async () => {
    for (const [rules, detail] of [
      ['-flushal', /'-flushal': Unknown command/],
      ['-flushall OFF', /may only change permissions/],
      ['>secret', /may only change permissions/],
    ] as const)
      assert.match(JSON.stringify(await setRules(cluster, rules)), detail);
    assert.match(await replies(redisPort, 'FLUSHDB'), /^-NOPERM/);
  });

  await t.test('keeps its password when it gets all permissions back', async () => {
    await replies(redisPort, 'CONFIG SET requirepass secret');
    const headers = { Authorization: 'Bearer secret' };
    assert.deepEqual(await setRules(cluster, '', headers), CHANGED);
    assert.deepEqual(await setRules(cluster, '', headers), { changed: [], refused: [] });
    assert.match(await replies(redisPort, 'FLUSHALL; AUTH secret; FLUSHALL'), /^-NOAUTH.* \+OK \+OK$/);
  });
});

test('a standby follows and takes over from a primary with the recommended rules', async (t) => {
  const pair = await StandbyPair.start(t);
  assert.deepEqual(await setRules(pair.first.cluster, RECOMMENDED), CHANGED);
  await replies(pair.first.cluster.address(0).redisPort, 'SET job 1');
  succeeded(await pair.switchover());
  const { redisPort } = pair.second.cluster.address(0);
  await poll('the new primary serves', async () => (await replies(redisPort, 'GET job')) === '$1 1');
  assert.match(await replies(redisPort, 'FLUSHALL'), /^-NOPERM/);
});

test('a shard with the recommended rules splits, and the new shard has them too', async (t) => {
  const sharded = await ShardedCluster.start(t, { shards: 1 });
  assert.deepEqual(await setRules(sharded.shard(0).cluster, RECOMMENDED), CHANGED);
  await sharded.growTo(2);
  const requests = `SET ${sharded.keyIn(1)} 1; FLUSHDB`;
  assert.match(await replies(sharded.address(1).clusterPort, requests), /^\+OK -NOPERM/);
});
