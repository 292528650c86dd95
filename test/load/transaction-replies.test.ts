import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { test } from 'node:test';
import { THOROUGH_ONLY } from '../../node/lib/testing/thorough.ts';
import { RawClient, request } from '../../node/src/servers/resp/testing/raw-client.ts';
import { readHashes, writeHash } from '../testing/long-transactions.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster, SMALL_REPLICAS } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection, valueOf } from '../testing/resp-connection.ts';

test('small replicas return millions of short elements from one transaction', async (t) => {
  const cluster = await RealCluster.start(t, 3, SMALL_REPLICAS);
  const { redisPort } = cluster.address(0);
  const gateway = await RealGateway.start(cluster, { t });
  await writeHash(redisPort);
  await readHashes(redisPort, 'write');
  await readHashes(gateway.port, 'read');
  await readHashes(gateway.port, 'write', 2_000);
  await cluster.assertSameState();
});

test('a small replica returns a status that a script repeats beyond the size of its heap', async (t) => {
  const cluster = await RealCluster.start(t, 1, SMALL_REPLICAS);
  const script = "local s, t = string.rep('x', 15000), {} for i = 1, 10000 do t[i] = {ok = s} end return t";
  const call = request('EVAL', script, '0');
  const statusesLength = '*10000\r\n'.length + 10_000 * '+\r\n'.length + 10_000 * 15_000;
  for (const [input, otherReplies] of [
    [call, '+OK\r\n'],
    [`MULTI\r\n${call}PING\r\nEXEC\r\n`, '+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n+PONG\r\n+OK\r\n'],
  ] as const) {
    const socket = connect(cluster.address(0).redisPort, '127.0.0.1');
    t.after(() => socket.destroy());
    socket.write(`${input}QUIT\r\n`);
    let length = 0;
    for await (const chunk of socket) length += (chunk as Buffer).length;
    assert.equal(length, statusesLength + otherReplies.length);
  }
});

test('a transaction that only reads needs no log entry, and obeys WATCH, SELECT, ACLs and expiry', async (t) => {
  const cluster = await RealCluster.start(t, 3);
  const leader = await cluster.leader();
  const writer = await RespConnection.open(cluster.address(leader).redisPort);
  const reader = await RespConnection.open(cluster.address((leader + 1) % 3).redisPort);
  t.after(() => [writer, reader].forEach((each) => each.close()));
  const last = async (...lines: string[]) =>
    valueOf((await reader.pipeline(lines.map((line) => line.split(' ')))).at(-1) ?? '');
  const chosen = async () => (await cluster.status(leader))?.chosen ?? Number.NaN;

  await writer.ask('ACL', 'SETUSER', 'app', 'on', '>secret', '+@all', '~k');
  const sha = valueOf((await writer.ask('SCRIPT', 'LOAD', "return redis.call('GET', 'other')")) ?? '');
  assert.equal(await last('AUTH app secret'), 'OK');
  for (const value of ['1', '2', '3']) {
    await writer.ask('SET', 'k', value);
    assert.deepEqual(await last('MULTI', 'GET k', 'EXEC'), [value]);
  }

  const before = await chosen();
  for (let round = 0; round < 100; round += 1) {
    const replies = await last('WATCH k', 'MULTI', 'SELECT 1', 'GET k', 'PING', 'SELECT 0', 'GET k', 'EXEC');
    assert.deepEqual(replies, ['OK', null, 'PONG', 'OK', '3']);
  }
  // The leader logs a few entries of its own after it has been elected.
  assert.ok((await chosen()) - before < 20);

  await last('WATCH k');
  await writer.ask('SET', 'k', '4');
  assert.equal(await last('MULTI', 'GET k', 'EXEC'), null);
  assert.deepEqual(await last('SET k 5', 'MULTI', 'GET k', 'EXEC'), ['5']);
  const [denied] = (await last('MULTI', `EVALSHA_RO ${sha as string} 0`, 'EXEC')) as [Error];
  assert.match(denied.message, /ACL failure in script/);
  await writer.ask('PEXPIRE', 'k', '50');
  await poll('the key has expired', async () => valueOf((await writer.ask('GET', 'k')) ?? '') === null);
  assert.deepEqual(await last('MULTI', 'GET k', 'EXEC'), [null]);
  await last('MULTI', 'GET k');
  await writer.ask('ACL', 'SETUSER', 'app', 'resetkeys');
  assert.match(((await last('EXEC')) as Error).message, /NOPERM/);
});

test('the replies of commands that the connection answers are bounded too', THOROUGH_ONLY, async (t) => {
  const cluster = await RealCluster.start(t, 1, SMALL_REPLICAS);
  const client = await RawClient.open(cluster.address(0).redisPort);
  t.after(() => client.close());
  await client.ask(
    `MULTI\r\n${'COMMAND DOCS\r\n'.repeat(5_000)}CLIENT SETNAME last\r\nINCR n\r\n`,
    `+OK\r\n${'+QUEUED\r\n'.repeat(5_002)}`,
  );
  client.send('EXEC\r\nCLIENT GETNAME\r\nQUIT\r\n');
  await client.expectClosed();
  assert.match(client.received.slice(0, 20), /^\*5002\r\n\*\d+\r\n/);
  assert.match(
    client.received.slice(-300),
    /this reply was dropped.*\r\n\+OK\r\n:1\r\n\$4\r\nlast\r\n\+OK\r\n$/,
  );
});
