/** Who may use `SYNC`, and when a transfer releases its views of the store. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { test, type TestContext } from 'node:test';
import { StoreReplica } from '../../node/src/replica/testing/store-replica.ts';
import { runServer, transfersOf } from '../../node/src/servers/resp/testing/running-server.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { call, connectTo } from '../testing/redis-contents.ts';

const SYNC = 'REPLCONF rdb-only 1\r\nSYNC\r\n';

function send(t: TestContext, port: number, requests: string): Socket {
  const socket = connect(port, '127.0.0.1').setEncoding('latin1');
  t.after(() => socket.destroy());
  socket.write(requests);
  return socket;
}

async function answerTo(t: TestContext, port: number, requests: string): Promise<string> {
  return (await send(t, port, `${requests}QUIT\r\n`).toArray()).join('');
}

/** Starts a server with more data than the buffers of a socket hold. */
async function startFilled(
  t: TestContext,
  tickMs?: number,
): Promise<{ port: number; views: (count: number) => Promise<unknown> }> {
  const replica = new StoreReplica();
  const { port } = await runServer(t, replica, { rdbTransfers: transfersOf(replica.store, tickMs) });
  for (const key of 'abcd') assert.match(await answerTo(t, port, `SETRANGE ${key} 8000000 x\r\n`), /^:/);
  const { openViews } = replica.store.storage;
  return { port, views: (count) => eventually(`${count} views are open`, () => openViews.length === count) };
}

test('SYNC needs the permission to read every key of every database', async (t) => {
  const { port } = await runServer(t, new StoreReplica());
  const admin = await connectTo(t, port);
  const syncWith = async (rules: string): Promise<string> => {
    assert.equal(await call(admin, 'ACL', 'SETUSER', 'u', 'reset', 'on', '>p', ...rules.split(' ')), 'OK');
    return await answerTo(t, port, `AUTH u p\r\n${SYNC}`);
  };
  for (const rules of [
    '+@all -sync ~*',
    '+@all',
    '+@all ~a*',
    '+@all %W~*',
    '+@all ~* db=0',
    '+@all (+get ~*)',
  ])
    assert.match(await syncWith(rules), /^\+OK\r\n\+OK\r\n-NOPERM [^\n]+\n\+OK\r\n$/, rules);
  assert.match(await syncWith('+sync +replconf %R~*'), /\$18\r\nREDIS0006\xff.{8}$/s);
});

test('SYNC is refused for a replica and in a transaction, and REPLCONF checks its options', async (t) => {
  const { port } = await runServer(t, new StoreReplica());
  for (const [requests, reply] of [
    ['SYNC', /^-ERR .*a Redis replica cannot follow it/],
    ['PSYNC ? -1', /^-ERR unknown command .*a Redis replica cannot follow it/],
    [`MULTI\r\n${SYNC}EXEC`, /not allowed inside a transaction\r\n-EXECABORT/],
    ['REPLCONF rdb-only', /^-ERR syntax error/],
    ['REPLCONF rdb-target other', /^-ERR REPLCONF rdb-target must be 'redis' or 'valkey' or .*, not 'other'/],
    ['REPLCONF other 1', /^-ERR Unrecognized REPLCONF option: other/],
  ] as const)
    assert.match(await answerTo(t, port, `${requests}\r\n`), reply);
});

test('a transfer waits for its client, and ends when the client leaves or loses its permission', async (t) => {
  const { port, views } = await startFilled(t);
  await answerTo(t, port, 'ACL SETUSER u on >p +@all ~*\r\n');
  const leaving = send(t, port, SYNC);
  await views(1);
  const revoked = send(t, port, `AUTH u p\r\n${SYNC}`);
  await eventually('the second file has begun', () => revoked.readableLength > 1000);
  assert.match(await answerTo(t, port, SYNC), /-TRYAGAIN this replica is already sending 2 RDB files/);
  leaving.destroy();
  await views(1);
  await answerTo(t, port, 'ACL SETUSER u resetkeys\r\n');
  await views(0);
  assert.ok((await answerTo(t, port, SYNC)).length > 32_000_000);
  await views(0);
});

test('a client that stops reading its file is disconnected', async (t) => {
  const { port, views } = await startFilled(t, 2);
  const socket = send(t, port, SYNC);
  await eventually('the file has begun', () => socket.readableLength > 1000);
  await views(0);
  await once(socket.resume(), 'close');
  assert.ok(socket.bytesRead < 32_000_000);
});

test('a lagging replica sends every acknowledged write, and one without a quorum sends no file', async (t) => {
  const cluster = await RealCluster.start(t);
  const leader = await cluster.leader();
  const follower = (leader + 1) % 3;
  const { redisPort } = cluster.address(follower);
  const writer = await connectTo(t, cluster.address(leader).redisPort);
  cluster.signal(follower, 'SIGSTOP');
  await eventually(
    'the write succeeds',
    async () => (await call(writer, 'SET', 'acknowledged', '1')) === 'OK',
  );
  cluster.signal(follower, 'SIGCONT');
  const file = await eventually(
    'a file arrives',
    async () => /REDIS.*/s.exec(await answerTo(t, redisPort, SYNC))?.[0],
  );
  assert.match(file, /acknowledged/);
  await cluster.kill(leader, (leader + 2) % 3);
  assert.match(await answerTo(t, redisPort, SYNC), /^\+OK\r\n-CLUSTERDOWN/);
});
