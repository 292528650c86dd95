/** The races between requests and the steps of a split. The key `foo` moves, and `bar` stays. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { NotOwned, SPLIT_PENDING } from '../../kv/sharding/refusals.ts';
import { OK } from '../../../lib/redis/reply.ts';
import { member, OTHER, SELF, StoreReplica } from '../../replica/testing/store-replica.ts';
import { eventually } from '../../../lib/testing/eventually.ts';
import { RawClient } from '../resp/testing/raw-client.ts';
import { runServer } from '../resp/testing/running-server.ts';
import { ScriptedReplica } from '../resp/testing/scripted-replica.ts';
import { ScriptedShards, SECOND_SHARD, UPPER_HALF } from './testing/scripted-shards.ts';

const MOVED = '-MOVED 12182 b.invalid:5379\r\n';
const ABORTED = '+OK\r\n+QUEUED\r\n-EXECABORT Transaction discarded because of previous errors.\r\n';

async function start(t: TestContext, { isSharded = true } = {}) {
  const [replica, shards] = [new ScriptedReplica(), new ScriptedShards()];
  if (!isSharded) shards.ownership = null;
  const server = await runServer(t, replica, { mode: 'cluster', sharding: shards.sharding });
  return { replica, shards, server, client: await RawClient.open(server.port) };
}

test('a request that a split overtakes is redirected, although the map changes only afterwards', async (t) => {
  const { replica, shards, client } = await start(t);
  client.send('set foo 1\r\nmulti\r\nincr foo\r\nexec\r\nset bar 1\r\n');
  await replica.called(3);
  for (const index of [0, 1]) replica.settle(index, new NotOwned(12_182));
  replica.settle(2, OK);
  shards.log('give');
  await client.expect(`${MOVED}+OK\r\n+QUEUED\r\n${MOVED}+OK\r\n`);
});

test('a redirected WATCH does not fail the next transaction', async (t) => {
  const { replica, shards, client } = await start(t);
  client.send('watch foo\r\nmulti\r\nexec\r\n');
  await replica.called(1);
  shards.log('drop');
  replica.settle(0, new NotOwned(12_182));
  await client.expect(`${MOVED}+OK\r\n*0\r\n`);
});

test('a transaction does not run unwatched if its range returns after its WATCH was overtaken', async (t) => {
  const { replica, client } = await start(t);
  client.send('watch foo\r\nmulti\r\nincr {foo}2\r\nexec\r\n');
  await replica.called(1);
  replica.settle(0, new NotOwned(12_182));
  await client.expect(`-MOVED 12182 127.0.0.1:5379\r\n${ABORTED}`);
});

test('a redirected WATCH fails only a transaction in its hash slot, and only until it is repeated', async (t) => {
  const shards = new ScriptedShards();
  const { port } = await runServer(t, new StoreReplica(), { mode: 'cluster', sharding: shards.sharding });
  const client = await RawClient.open(port);
  const executed = '+OK\r\n+QUEUED\r\n*1\r\n:1\r\n';
  for (const [requests, replies] of [
    ['multi|incr foo', ABORTED],
    ['multi|eval return 0', ABORTED],
    ['watch {foo}2|multi|incr foo', `+OK\r\n${ABORTED}`],
    ['multi|incr bar', executed],
    ['watch foo|multi|incr foo', `+OK\r\n${executed}`],
    ['unwatch|multi|incr {foo}2', `+OK\r\n${executed}`],
  ] as const) {
    shards.log('drop');
    await client.ask('watch foo\r\n', MOVED);
    shards.log('reclaim');
    await client.ask(`${requests}|exec|`.replaceAll('|', '\r\n'), replies);
  }
});

test('requests wait for the election in a shard, unless they are stale reads', async (t) => {
  const replica = new StoreReplica();
  const members = [member(SELF, 5379), member(OTHER, 5380)];
  replica.statusChanges = { role: 'follower', leader: undefined, members };
  const { port } = await runServer(t, replica, { mode: 'cluster', sharding: new ScriptedShards().sharding });
  const client = await RawClient.open(port);
  await client.ask('readonly\r\nget foo\r\nset foo 1\r\n', '+OK\r\n$-1\r\n');
  replica.statusChanges = { role: 'follower', leader: OTHER, members };
  await client.expect('-MOVED 12182 127.0.0.1:5380\r\n');
});

test('a replica catches up before it redirects, but only while the range may return', async (t) => {
  const { replica, shards, client } = await start(t);
  shards.log('give');
  client.send('get foo\r\n');
  await replica.called(1);
  shards.log('reclaim');
  replica.settle(0, OK);
  assert.deepEqual(await replica.called(2), ['read', 'read foo']);
  replica.settle(1, null);
  await client.expect('$-1\r\n');
  shards.log('drop');
  await client.ask('get foo\r\n', MOVED);
});

test('a redirection waits for the address of the owner, which may be a load balancer', async (t) => {
  const { shards, client } = await start(t);
  shards.report = null;
  shards.log('drop');
  await client.ask('ping\r\nget foo\r\n', '+PONG\r\n');
  shards.report = { ...SECOND_SHARD, loadBalancer: { host: 'balancer.invalid', clusterPort: 7 } };
  shards.log('drop');
  await client.expect('-MOVED 12182 balancer.invalid:7\r\n');
});

for (const [request, outcome, reply] of [
  ['flushdb', OK, '+OK\r\n'],
  ['multi\r\nflushdb\r\nexec', [OK], '+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n'],
] as const) {
  for (const isSharded of [true, false])
    test(`${JSON.stringify(request)} is repeated after a split, and before later requests, by a replica that ${isSharded ? 'knew' : 'did not know'} of the shards`, async (t) => {
      const { replica, shards, client } = await start(t, { isSharded });
      client.send(`${request}\r\nset bar 1\r\n`);
      const [sent] = await replica.called(1);
      shards.log('give');
      replica.settle(0, SPLIT_PENDING);
      setImmediate(() => shards.log('drop'));
      assert.deepEqual(await replica.called(2), [sent, sent]);
      replica.settle(1, outcome);
      await replica.called(3);
      replica.settle(2, OK);
      await client.expect(`${reply}+OK\r\n`);
    });
}

test('later requests do not wait for a search without shards, or for all keys of another database', async (t) => {
  const { replica, client } = await start(t, { isSharded: false });
  client.send('ft.info index\r\nget foo\r\nselect 1\r\ndbsize\r\nget bar\r\n');
  assert.equal((await replica.called(4)).length, 4);
});

test('a target holds requests until it takes its range, and drops a pop whose client has left', async (t) => {
  const { replica, shards, server, client } = await start(t);
  shards.target = { shard: 1, number: 1, slots: UPPER_HALF, endpoints: [] };
  const leaving = await RawClient.open(server.port);
  await leaving.ask('ping\r\nblpop foo 0\r\n', '+PONG\r\n');
  leaving.close();
  await eventually('the client has left', () => server.clients.size === 1);
  await client.ask('ping\r\nset foo 1\r\n', '+PONG\r\n');
  assert.equal(replica.calls.length, 0);
  shards.target = null;
  shards.log('reclaim');
  assert.deepEqual(await replica.called(1), ['write foo 1']);
});

test('a pop behind a held request does not run if its client has left', async (t) => {
  const { replica, shards, server, client } = await start(t);
  shards.target = { shard: 1, number: 1, slots: UPPER_HALF, endpoints: [] };
  const leaving = await RawClient.open(server.port);
  await leaving.ask('ping\r\nset {foo}x 1\r\nblpop foo 0\r\n', '+PONG\r\n');
  leaving.close();
  // The server reads the end of that input during these round trips.
  for (let trip = 0; trip < 3; trip += 1) await client.ask('ping\r\n', '+PONG\r\n');
  shards.target = null;
  shards.log('reclaim');
  assert.deepEqual(await replica.called(1), ['write {foo}x 1']);
  replica.settle(0, OK);
  await eventually('the client has left', () => server.clients.size === 1);
  assert.equal(replica.calls.length, 1);
});

test('PXKV.ONCE is redirected like the command inside it, without entering the log', async (t) => {
  const { replica, shards, client } = await start(t);
  shards.log('drop');
  client.send('pxkv.once 0011223344556677 1 incr foo\r\nset bar 1\r\n');
  assert.deepEqual(await replica.called(1), ['write bar 1']);
  await client.expect(MOVED);
});

/** Subscribes to `bar`, `foo` and `{foo}2`, and gives `foo` away while a message to it is still unsent. */
async function splitUnderSubscriber(t: TestContext, handshake: string): Promise<RawClient> {
  const [replica, shards] = [new StoreReplica(), new ScriptedShards()];
  const server = await runServer(t, replica, { mode: 'cluster', sharding: shards.sharding });
  const client = await RawClient.open(server.port);
  client.send(`${handshake}\r\nssubscribe bar\r\nssubscribe foo {foo}2\r\n`);
  await client.expectMatch(/\{foo\}2\r\n:3\r\n$/);
  replica.broker.deliver({ isSharded: true, channel: 'foo', payload: 'last' });
  shards.log('give');
  return client;
}

const LAST_MESSAGE = '3\r\n$8\r\nsmessage\r\n$3\r\nfoo\r\n$4\r\nlast\r\n';

test('a subscriber loses only the shard channels that move, after their last messages', async (t) => {
  for (const [handshake, push, pong] of [
    ['hello 2', '*', '*2\r\n$4\r\npong\r\n$0\r\n\r\n'],
    ['hello 3', '>', '+PONG\r\n'],
  ] as const) {
    const client = await splitUnderSubscriber(t, handshake);
    const notice = `${push}3\r\n$12\r\nsunsubscribe\r\n`;
    await client.expect(`${push}${LAST_MESSAGE}${notice}$3\r\nfoo\r\n:2\r\n${notice}$6\r\n{foo}2\r\n:1\r\n`);
    await client.ask('ping\r\n', pong);
  }
});

test('a library that follows a shard channel only by reconnecting is disconnected instead', async (t) => {
  for (const handshake of [
    'client setinfo lib-name ioredis',
    'client setinfo lib-name redis-py(django-redis_v7)',
    'client setname ioredis-cluster(ssubscriber)',
  ]) {
    const client = await splitUnderSubscriber(t, handshake);
    await client.expect(`*${LAST_MESSAGE}`);
    await client.expectClosed();
  }
});

test('the Redis port of a shard refuses database 0, and serves the others', async (t) => {
  const shards = new ScriptedShards();
  const { port } = await runServer(t, new StoreReplica(), { sharding: shards.sharding });
  const client = await RawClient.open(port);
  client.send('get bar\r\nselect 1\r\nget bar\r\n');
  assert.match(await client.expectMatch(/\+OK\r\n\$-1\r\n$/), /^-ERR .* does not serve database 0/);
});
