/** When the cluster has no space, a client gets the same replies through a gateway as directly. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FAULTY_REPLICA } from '../testing/machine-faults.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { type RawReply, RespConnection } from '../testing/resp-connection.ts';
import { inject } from '../testing/sick-disks.ts';

const LARGE = 'v'.repeat(512 * 1024);

/** `@` is a key of the client. All jobs are alike, so the clients can share their list. */
const PIPELINE = `SET new 1; GET kept; DEL @; LPOP jobs; BLPOP jobs 0; INCR new; EXISTS @; RPUSH jobs job;
  MULTI; SET new 1; LPOP jobs; EXEC; MULTI; LPOP jobs; GET kept; EXEC; MULTI; GET kept; EXEC;
  EVAL return(redis.call('set','new',1)) 0; EVAL return(redis.call('lpop','jobs')) 0; GET kept;
  BLPOP empty 0.05; PUBLISH channel message; PING`;
const AFTER_FIRST = ['$1\r\n1\r\n', ':1\r\n', '$3\r\njob\r\n', '*2\r\n$4\r\njobs\r\n$3\r\njob\r\n'];

interface Clients {
  readonly direct: RespConnection;
  /** This connection got its session while there was space. */
  readonly early: RespConnection;
  readonly gateway: RealGateway;
}

async function prepare(cluster: RealCluster, gateway: RealGateway): Promise<Clients> {
  const early = await RespConnection.open(gateway.port);
  await early.ask('MSET', 'kept', '1', 'direct', '1', 'early', '1', 'late', '1');
  await early.ask('RPUSH', 'jobs', ...Array.from({ length: 100 }, () => 'job'));
  return { direct: await RespConnection.open(cluster.address(0).redisPort), early, gateway };
}

/** The figures in errors change with every deletion, so they are left out. */
async function run(client: RespConnection, key: string): Promise<RawReply[]> {
  const requests = PIPELINE.replaceAll('@', key).split(/;\s+/);
  const replies = await client.pipeline(requests.map((request) => request.split(' ')));
  return replies.map((reply) => reply?.replaceAll(/^-.*/gm, (error) => error.replaceAll(/\d+/g, 'N')));
}

async function sameReplies({ direct, early, gateway }: Clients): Promise<RawReply[]> {
  const expected = await run(direct, 'direct');
  const late = await RespConnection.open(gateway.port);
  assert.deepEqual(
    { early: await run(early, 'early'), late: await run(late, 'late') },
    { early: expected, late: expected },
  );
  return expected;
}

async function repeatUntil(error: string, client: RespConnection, ...words: string[]): Promise<void> {
  for (let count = 0; count < 1_000; count += 1)
    if ((await client.ask(...words))?.startsWith(error) === true) return;
  assert.fail(`${words[0]} never gets ${error}`);
}

test('at the data quota, writes get the errors of a direct client, and deletes and pops work', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const clients = await prepare(cluster, await RealGateway.start(cluster, { t }));
  await clients.direct.ask('RPUSH', 'ballast', LARGE, LARGE, LARGE, LARGE, LARGE);
  assert.equal(await clients.direct.ask('CONFIG', 'SET', 'maxmemory', '2mb'), '+OK\r\n');
  const replies = await sameReplies(clients);
  assert.match(replies[0] ?? '', /^-OOM /);
  assert.deepEqual(replies.slice(1, 5), AFTER_FIRST);
  assert.equal(await clients.early.ask('DEL', 'ballast'), ':1\r\n');
  assert.equal(await clients.early.ask('INCR', 'new'), ':1\r\n');
});

test('on a full disk, deletes and pops work until the log is used up, and reads work even then', async (t) => {
  const cluster = await RealCluster.start(t, 1, { program: FAULTY_REPLICA });
  const clients = await prepare(cluster, await RealGateway.start(cluster, { t }));
  await inject(cluster, 0, { noRoomForSegments: true, noRoomForSnapshots: true });
  await repeatUntil('-MISCONF ', clients.early, 'SET', 'ballast', LARGE);
  const replies = await sameReplies(clients);
  assert.match(replies[0] ?? '', /^-MISCONF /);
  assert.deepEqual(replies.slice(1, 5), AFTER_FIRST);

  await repeatUntil("-CLUSTERDOWN the leader's disk is full", clients.direct, 'DEL', LARGE);
  // Now not even a session can be opened, so the error codes differ from those of a direct client.
  for (const client of [clients.early, await RespConnection.open(clients.gateway.port)]) {
    const all = await run(client, 'kept');
    assert.equal(all.at(-1), '+PONG\r\n');
    for (const reply of [all[0], all[2], ...all.filter((each) => each?.startsWith('-') === true)])
      assert.match(reply ?? '', /^-.*disk is full.*was not executed/);
    assert.equal(await client.ask('GET', 'kept'), '$1\r\n1\r\n');
  }

  await inject(cluster, 0, {});
  await poll('writes work again', async () => (await clients.early.ask('INCR', 'new')) === ':1\r\n');
});
