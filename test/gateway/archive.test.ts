/** A point-in-time restore replays the requests of gateways as the cluster applied them. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { test } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { RunningArchiver } from '../paxosctl/archive/testing/running-archiver.ts';
import { addressesFor, paxosctl, succeeded } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { type ReplyValue, RespConnection, valueOf } from '../testing/resp-connection.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';

async function send(client: RespConnection, requests: string): Promise<ReplyValue[]> {
  const replies = await client.pipeline(requests.split('; ').map((request) => request.split(' ')));
  return replies.map((reply) => valueOf(reply ?? '-closed\r\n'));
}

test('writes and blocking pops through a gateway are restored once, also after a change of leader', async (t) => {
  const cluster = await RealCluster.start(t);
  const { port } = await RealGateway.start(cluster, { t });
  const open = (): Promise<RespConnection> => RespConnection.open(port);
  const [producer, early] = await Promise.all([open(), open()]);
  const untilBlocked = (count: number): Promise<unknown> =>
    poll(`${count} clients are blocked`, async () =>
      (await producer.ask('INFO', 'clients'))?.includes(`\nblocked_clients:${count}\r`),
    );
  // The backup has two sessions and a blocked client. The third session is only in the log.
  await send(producer, 'INCR n');
  const moved = early.ask('BLMOVE', 'jobs', 'taken', 'LEFT', 'RIGHT', '0');
  await untilBlocked(1);
  const archive = scratchDirectory();
  const archiver = await RunningArchiver.start(t, cluster, ['--to', archive]);
  await archiver.caughtUp();
  const popped = (await open()).ask('BRPOP', 'jobs', '0');
  await untilBlocked(2);

  const leader = await cluster.leader();
  const counts = Array.from({ length: 5_000 }, () => producer.ask('INCR', 'n'));
  await counts[0];
  await cluster.kill(leader);
  await send(producer, 'RPUSH jobs a b c d e');
  assert.deepEqual([await moved, valueOf((await popped) ?? '')], ['$1\r\na\r\n', ['jobs', 'e']]);
  await send(producer, 'BLPOP jobs 0; SELECT 2; MULTI; INCR n; GET n; INCR n; EXEC');
  await archiver.caughtUp();
  const time = new Date().toISOString();
  await archiver.caughtUp();
  assert.deepEqual(await send(producer, 'FLUSHALL'), ['OK']);
  await archiver.caughtUp();
  await Promise.all([archiver.stop('SIGKILL'), cluster.end()]);

  const [directory, portBase] = [scratchDirectory(), await freePortBase(1)];
  const into = ['--dir', path.join(directory, 'replica-0'), ...addressesFor(portBase, 1)];
  succeeded(await paxosctl(['restore', '--from', archive, '--time', time, ...into]));
  const restored = await RealCluster.start(t, 1, { directory, portBase });
  const reader = await RespConnection.open(restored.address(0).redisPort);
  const replies = await send(reader, 'GET n; LRANGE jobs 0 -1; LRANGE taken 0 -1; SELECT 2; GET n');
  assert.deepEqual(replies, ['5001', ['c', 'd'], ['a'], 'OK', '2']);
  assert.partialDeepStrictEqual(await restored.status(0), { gateways: { sessions: 0 } });
});
