/** Somebody tries a rolling upgrade that is not supported. The others keep serving, and the replica says why. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { NO_CREDENTIALS } from '../../node/src/process/options/credential-options.ts';
import { finishUpgrade } from '../testing/finish-upgrade.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { programsOf, releaseNamed, sourcesMissing } from '../testing/releases.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const [OLDER, PREVIOUS] = [releaseNamed('0.5.0'), releaseNamed('0.6.0')];

async function answers(cluster: RealCluster, index: number, request: string, reply: RegExp): Promise<void> {
  let last: string | undefined;
  await eventually(
    () => `replica ${index} answers ${request} with ${reply}, not with ${last}`,
    async () => {
      const connection = await RespConnection.open(cluster.address(index).redisPort);
      last = await connection.ask(...request.split(' ')).finally(() => connection.close());
      return reply.test(last ?? '');
    },
  );
}

/** Returns the indexes of the replaced follower and of the leader. */
async function replaceFollower(cluster: RealCluster): Promise<[follower: number, leader: number]> {
  const leader = await cluster.leader();
  const follower = (leader + 1) % 3;
  await cluster.kill(follower);
  cluster.restartWith(follower, NO_CREDENTIALS, REPLICA_PROGRAM);
  return [follower, leader];
}

function logs(cluster: RealCluster, index: number, pattern: RegExp): Promise<unknown> {
  return eventually(`replica ${index} logs ${pattern}`, () =>
    cluster.lines(index).some((line) => pattern.test(line)),
  );
}

test(
  'peers of 0.5.0 are refused, and both sides log the remedy',
  { skip: sourcesMissing(OLDER) },
  async (t) => {
    const cluster = await RealCluster.start(t, 3, { program: programsOf(OLDER).replica });
    const [follower, leader] = await replaceFollower(cluster);
    for (const index of [follower, leader])
      await logs(cluster, index, /a release before 0\.6\.0, so stop all replicas/);
    assert.equal((await cluster.readiness(follower))?.code, 503);
    await answers(cluster, leader, 'SET key written', /^\+OK/);

    const others = cluster.indexes.filter((index) => index !== follower);
    await cluster.kill(...others);
    for (const index of others) cluster.restartWith(index, NO_CREDENTIALS, REPLICA_PROGRAM);
    await answers(cluster, follower, 'GET key', /written/);
  },
);

test(
  'beside 0.6.0 at version 6, a replica serves no client until that upgrade is finished',
  { skip: sourcesMissing(PREVIOUS) },
  async (t) => {
    const previous = programsOf(PREVIOUS);
    const environment = { PAXOSKV_MAX_CLUSTER_VERSION: '6' };
    const cluster = await RealCluster.start(t, 3, { program: previous.replica, environment });
    environment.PAXOSKV_MAX_CLUSTER_VERSION = '';
    await cluster.kill(...cluster.indexes);
    for (const index of cluster.indexes) cluster.restart(index);
    await cluster.allReady();
    const [follower, leader] = await replaceFollower(cluster);
    await logs(cluster, follower, /the cluster uses version 6.*paxosctl upgrade finish/);
    for (const request of ['GET key', 'SET key refused'])
      await answers(cluster, follower, request, /^-CLUSTERDOWN .*uses version 6.*paxosctl upgrade finish/);
    await answers(cluster, follower, 'PUBLISH channel refused', /^-CLUSTERDOWN /);
    assert.match(JSON.stringify(await cluster.readiness(follower)), /"code":503.*uses version 6/);
    await answers(cluster, leader, 'SET key written NX', /^\+OK/);

    await cluster.kill(follower);
    cluster.restartWith(follower, NO_CREDENTIALS, previous.replica);
    await finishUpgrade(cluster, [], { program: previous.paxosctl });
    await cluster.kill(follower);
    cluster.restartWith(follower, NO_CREDENTIALS, REPLICA_PROGRAM);
    await cluster.ready(follower);
    await answers(cluster, follower, 'GET key', /written/);
    await cluster.assertSameState();
  },
);
