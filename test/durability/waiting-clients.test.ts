/** Clients that block on lists at several replicas, while clients and replicas are killed. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { eventually, inTime } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { type RawReply, RespConnection, valueOf } from '../testing/resp-connection.ts';

/** Resolves when `count` clients are blocked at a replica. */
async function waiting(cluster: RealCluster, index: number, count: number): Promise<void> {
  const connection = await RespConnection.open(cluster.address(index).redisPort);
  await eventually(`${count} clients of replica ${index} wait`, async () => {
    const info = await connection.ask('INFO', 'clients');
    return info?.includes(`blocked_clients:${count}\r\n`) === true ? true : undefined;
  });
  connection.close();
}

/** Connects a new client, and resolves when it is blocked as the replica's `count`th client. */
async function waitAt(
  cluster: RealCluster,
  index: number,
  count: number,
  ...words: readonly string[]
): Promise<{ readonly connection: RespConnection; readonly reply: Promise<RawReply> }> {
  const connection = await RespConnection.open(cluster.address(index).redisPort);
  const reply = connection.ask(...words);
  await waiting(cluster, index, count);
  return { connection, reply };
}

async function valueIn(reply: Promise<RawReply>): Promise<unknown> {
  const raw = await inTime('a client that waits is answered', reply);
  return raw === undefined ? undefined : valueOf(raw);
}

describe('clients that wait for an element', () => {
  it('get it in the order in which they came to any replica, and not when they are gone', async (t) => {
    const cluster = await RealCluster.start(t);
    const pusher = await RespConnection.open(cluster.address(0).redisPort);
    const first = await waitAt(cluster, 1, 1, 'BLPOP', 'q', '0');
    const second = await waitAt(cluster, 0, 1, 'BRPOP', 'other', 'q', '0');
    const third = await waitAt(cluster, 2, 1, 'BLPOP', 'q', '0');
    await pusher.ask('RPUSH', 'q', '1');
    assert.deepEqual(await valueIn(first.reply), ['q', '1']);
    await pusher.ask('RPUSH', 'q', '2');
    assert.deepEqual(await valueIn(second.reply), ['q', '2']);
    const fourth = await waitAt(cluster, 0, 1, 'BLMOVE', 'q', 'taken', 'LEFT', 'RIGHT', '0');
    third.connection.close();
    await waiting(cluster, 2, 0);
    await pusher.ask('RPUSH', 'q', '3');
    assert.equal(await valueIn(fourth.reply), '3');
    const reader = await waitAt(cluster, 2, 1, 'XREAD', 'BLOCK', '0', 'STREAMS', 's', '$');
    await pusher.ask('XADD', 's', '1-1', 'field', 'value');
    assert.deepEqual(await valueIn(reader.reply), [['s', [['1-1', ['field', 'value']]]]]);
    assert.equal(await valueIn(first.connection.ask('BLPOP', 'q', '0.2')), null);
    assert.equal(await pusher.ask('RPUSH', 'q', '4'), ':1\r\n');
    assert.equal(await pusher.ask('LRANGE', 'q', '0', '-1'), '*1\r\n$1\r\n4\r\n');
    await cluster.assertSameState();
  });

  it('go on waiting through a change of leader, and do not wait behind clients of a dead replica', async (t) => {
    const cluster = await RealCluster.start(t);
    const leader = await cluster.leader();
    const [one, other] = cluster.indexes.filter((index) => index !== leader) as [number, number];
    const dead = await waitAt(cluster, leader, 1, 'BLPOP', 'q', '0');
    const first = await waitAt(cluster, one, 1, 'BLPOP', 'q', '0');
    const second = await waitAt(cluster, other, 1, 'BLPOP', 'q', '0');
    const pusher = await RespConnection.open(cluster.address(one).redisPort);
    await pusher.ask('XGROUP', 'CREATE', 's', 'g', '$', 'MKSTREAM');
    await waitAt(cluster, leader, 2, ...'XREADGROUP GROUP g dead BLOCK 0 STREAMS s >'.split(' '));
    const consumer = await waitAt(
      cluster,
      other,
      2,
      ...'XREADGROUP GROUP g alive BLOCK 0 STREAMS s >'.split(' '),
    );
    await cluster.kill(leader);
    assert.equal(await dead.reply, undefined);
    await cluster.leader();
    assert.equal(await pusher.ask('RPUSH', 'q', '1'), ':1\r\n');
    assert.deepEqual(await valueIn(first.reply), ['q', '1']);
    await pusher.ask('XADD', 's', '1-1', 'field', 'value');
    assert.deepEqual(await valueIn(consumer.reply), [['s', [['1-1', ['field', 'value']]]]]);
    cluster.restart(leader);
    await cluster.allReady();
    await pusher.ask('RPUSH', 'q', '2');
    assert.deepEqual(await valueIn(second.reply), ['q', '2']);
    await cluster.assertSameState();
  });
});
