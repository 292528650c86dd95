/** Release 0.5.0 held the replies of a transaction as objects on every replica. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { RawClient, request } from '../../node/src/servers/resp/testing/raw-client.ts';
import { execute } from '../testing/keys-of-all-types.ts';
import { readHashes, writeHash } from '../testing/long-transactions.ts';
import { SMALL_REPLICAS } from '../testing/real-cluster.ts';
import { programsOf, releaseNamed, sourcesMissing } from '../testing/releases.ts';
import { RespConnection, valueOf } from '../testing/resp-connection.ts';
import { MixedCluster } from './testing/mixed-cluster.ts';

const RELEASE = releaseNamed('0.5.0');
const skip = sourcesMissing(RELEASE);

test('packed and discarded replies have the digest that 0.5.0 computes', { skip }, async (t) => {
  const mixed = await MixedCluster.start(t, 3, programsOf(RELEASE).replica);
  const { cluster } = mixed;
  for (const index of [0, 1]) await mixed.restart(index, REPLICA_PROGRAM);
  await cluster.allReady();
  await writeHash(cluster.address(0).redisPort);
  for (const index of [0, 2])
    for (const access of ['read', 'write'] as const)
      await readHashes(cluster.address(index).redisPort, access, 800);
  await cluster.assertSameState();
});

test('replies beyond the limit have that digest with scripts, denials and sessions', { skip }, async (t) => {
  const mixed = await MixedCluster.start(t, 3, programsOf(RELEASE).replica, SMALL_REPLICAS);
  const { cluster } = mixed;
  for (const index of [0, 1]) await mixed.restart(index, REPLICA_PROGRAM);
  await cluster.allReady();
  const client = await RespConnection.open(cluster.address(0).redisPort);
  t.after(() => client.close());
  const session = valueOf((await client.ask('PXKV.SESSION', 'OPEN')) ?? '') as string;
  await client.ask('ACL', 'SETUSER', 'app', 'on', '>secret', '+@all', '~n');
  // These are 38 MiB, and the limit is 36 MiB.
  const statuses = Array.from({ length: 38 }, () => ['EVAL', "return {ok = string.rep('x', 2^20)}", '0']);
  const newScript = ['EVAL', "return redis.call('INCR', 'n')", '0'];
  const denied = ['EVAL', "redis.pcall('GET', 'other') return redis.call('INCR', 'n')", '0'];
  for (const [index, ending] of [
    [newScript, ['EXEC']],
    [denied, ['PXKV.ONCE', session, '1', 'EXEC']],
  ].entries()) {
    const app = await RawClient.open(cluster.address(0).redisPort);
    t.after(() => app.close());
    const requests = [['AUTH', 'app', 'secret'], ['MULTI'], ...statuses, ...ending, ['QUIT']];
    app.send(requests.map((words) => request(...words)).join(''));
    await app.expectClosed();
    assert.match(app.received.slice(-200), new RegExp(`was dropped.*\r\n:${index + 1}\r\n\\+OK\r\n$`));
    await cluster.assertSameState();
  }
});

test('a replica that a transaction has halted on 0.5.0 starts with the same memory', { skip }, async (t) => {
  const mixed = await MixedCluster.start(t, 1, programsOf(RELEASE).replica, SMALL_REPLICAS);
  const { cluster } = mixed;
  await writeHash(cluster.address(0).redisPort);
  await assert.rejects(readHashes(cluster.address(0).redisPort, 'write'), /closed/);
  const isHalted = (): boolean => cluster.lines(0).some((line) => line.includes('the process died here'));
  for (let starts = 0; !isHalted(); starts += 1) {
    assert.ok(starts < 6, 'release 0.5.0 halts after a few crashes');
    await cluster.ended(0);
    cluster.restart(0);
    await eventually('the replica has crashed or halted', () => !cluster.isRunning(0) || isHalted());
  }
  await cluster.kill(0);

  mixed.launch(0, REPLICA_PROGRAM);
  await cluster.allReady();
  assert.deepEqual(await execute(cluster, ['GET written', 'INCR later']), ['yes', 1]);
});
