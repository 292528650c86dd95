/** A replica that has lost its disk is no longer the voter that it was, and does not act as that voter. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';

test('a replica without its directory takes no part, and the other two go on', async (t) => {
  const lost = 0;
  const cluster = await RealCluster.start(t);
  const others = cluster.indexes.filter((index) => index !== lost);
  const before = await cluster.status(lost);
  const survivor = await RespConnection.open(cluster.address(others[0] ?? 0).redisPort);
  assert.equal(await survivor.ask('SET', 'kept', 'yes'), '+OK\r\n');

  await cluster.kill(lost);
  rmSync(cluster.directoryOf(lost), { recursive: true });
  cluster.restart(lost);
  const after = await eventually('it answers', () => cluster.status(lost));
  assert.notEqual(after.id, before?.id);
  assert.equal(after.role, 'stranger');
  const waits = new RegExp(
    `belongs to cluster ${before?.cluster}; waiting .* paxosctl member add ${after.id} `,
  );
  await eventually('it says how it is added', () => cluster.lines(lost).find((line) => waits.test(line)));
  const readiness = await cluster.readiness(lost);
  assert.equal(readiness?.code, 503);
  assert.match(JSON.stringify(readiness.body), waits);
  const refused = await RespConnection.open(cluster.address(lost).redisPort);
  assert.match((await refused.ask('GET', 'kept')) ?? '', /^-CLUSTERDOWN .*was not executed/);
  assert.match((await refused.ask('SET', 'kept', 'no')) ?? '', /^-CLUSTERDOWN .*was not executed/);

  await cluster.ready(...others);
  // They stay ready during an election.
  await cluster.leader();
  assert.equal(await survivor.ask('INCR', 'counter'), ':1\r\n');

  // One of three members plus an unjoined replica is not a quorum. If the unjoined replica voted, this write
  // would succeed.
  const [first = 0, second = 0] = others;
  await cluster.kill(second);
  await eventually('nothing is done without a quorum', async () => {
    const reply = await survivor.ask('INCR', 'counter');
    return reply?.startsWith('-') === true ? true : undefined;
  });
  const status = await cluster.status(lost);
  assert.equal(status?.role, 'stranger');
  assert.equal(status.cluster, null);

  cluster.restart(second);
  await cluster.ready(first, second);
  assert.equal(await survivor.ask('GET', 'kept'), '$3\r\nyes\r\n');
  assert.match((await survivor.ask('INCR', 'counter')) ?? '', /^:[23]\r\n$/);
});
