/** Pushes, and their order relative to replies. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { UNREAD_PUSHES_BYTES_MAX } from '../../../pubsub/limits.ts';
import type { ReplicaApi } from '../../../replica/replica-api.ts';
import { Failure } from '../../../replica/replica-api.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { eventually } from '../../../../lib/testing/eventually.ts';
import { RawClient, request } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';
import { ScriptedReplica } from '../testing/scripted-replica.ts';

const SUBSCRIBED = '3\r\n$9\r\nsubscribe\r\n$1\r\nc\r\n:1\r\n';
const INVALIDATION_OF_ALL = '>2\r\n$10\r\ninvalidate\r\n_\r\n';
const invalidation = (...keys: string[]): string => `>2\r\n$10\r\ninvalidate\r\n${request(...keys)}`;

/** Two clients; the first speaks RESP3 and has sent this request. */
async function clientsOf(
  t: TestContext,
  replica: ReplicaApi,
  first: string,
): Promise<[RawClient, RawClient]> {
  const { port } = await runServer(t, replica);
  const client = await RawClient.open(port);
  client.send(`hello 3\r\n${first}\r\necho ready\r\n`);
  await client.expectMatch(/ready\r\n$/);
  return [client, await RawClient.open(port)];
}

test('a RESP2 subscriber may send few commands, until RESET', async (t) => {
  const [publisher, client] = await clientsOf(t, new StoreReplica(), 'ping');
  await client.ask('subscribe c\r\nping\r\n', `*${SUBSCRIBED}${request('pong', '')}`);
  await publisher.ask(request('publish', 'c', '\x00\xff\r\n'), ':1\r\n');
  await client.expect(request('message', 'c', '\x00\xff\r\n'));
  client.send('get k\r\n');
  await client.expectMatch(/^-ERR Can't execute 'get'.*\r\n$/);
  await client.ask('reset\r\nget k\r\n', '+RESET\r\n$-1\r\n');
  await publisher.ask('publish c m\r\n', ':0\r\n');
});

test('a subscriber that does not read is disconnected at the limit', async (t) => {
  const replica = new StoreReplica();
  const [subscriber, publisher] = await clientsOf(t, replica, 'subscribe c');
  subscriber.socket.pause();
  const publish = request('publish', 'c', 'x'.repeat(2 ** 20));
  let sentBytes = 0;
  do {
    publisher.send(publish);
    sentBytes += publish.length;
    assert.ok(sentBytes < 3 * UNREAD_PUSHES_BYTES_MAX);
  } while ((await publisher.expectMatch(/\n$/)) === ':1\r\n');
  assert.ok(sentBytes > UNREAD_PUSHES_BYTES_MAX);
  subscriber.close();
});

test('a message waits for earlier reads, and is pipelined like any write', async (t) => {
  const replica = new ScriptedReplica();
  const [client] = await clientsOf(t, replica, 'ping');
  client.send('get k\r\npublish c 1\r\nset k v\r\npublish c 2\r\n');
  assert.deepEqual(await replica.called(1), ['read k']);
  replica.settle(0, null);
  assert.deepEqual((await replica.called(4)).slice(1), ['write c 1', 'write k v', 'write c 2']);
  replica.settle(1, 0);
  replica.settle(2, null);
  replica.settle(3, new Failure('unknown', 'the leader has failed'));
  await client.expectMatch(/^_\r\n:0\r\n_\r\n-UNKNOWNOUTCOME .*\r\n$/);
  assert.equal(replica.broker.counts.unconfirmed, 1);
});

test('a message waits for the subscriptions that arrived before it, and for no later one', async (t) => {
  const replica = new ScriptedReplica();
  const { port } = await runServer(t, replica);
  const [early, publisher, late] = await Promise.all([1, 2, 3].map(() => RawClient.open(port)));
  assert.ok(early && publisher && late);
  early.send('subscribe c\r\n');
  await replica.called(1);
  await publisher.ask('ping\r\npublish c m\r\n', '+PONG\r\n');
  late.send('subscribe c\r\n');
  assert.deepEqual(await replica.called(2), ['read ', 'read ']);
  replica.settle(0, null);
  assert.equal((await replica.called(3))[2], 'write c m');
  await early.expect(`*${SUBSCRIBED}`);
});

test('an invalidation stands behind the reply that it concerns, and waits for no later one', async (t) => {
  const replica = new ScriptedReplica();
  const [client] = await clientsOf(t, replica, 'client tracking on');
  client.send('get a\r\nget b\r\nget c\r\nping\r\n');
  await replica.called(3);
  replica.settle(1, 2);
  replica.broker.tracking.takeEffects([{ kind: 'changed', database: 0, key: 'b', type: 'string' }]);
  replica.settle(0, 1);
  await client.expect(`:1\r\n:2\r\n${invalidation('b')}`);
  replica.settle(2, 3);
  await client.expect(':3\r\n+PONG\r\n');
});

test('CLIENT CACHING holds for one command or transaction', async (t) => {
  for (const [mode, answer, told] of [
    ['optin', 'yes', 'ab'],
    ['optout', 'no', 'c'],
  ] as const) {
    const [client, writer] = await clientsOf(t, new StoreReplica(), `client tracking on ${mode}`);
    client.send(`client caching ${answer}\r\nmulti\r\nget a\r\nget b\r\nexec\r\nget c\r\nping\r\n`);
    await client.expectMatch(/PONG\r\n$/);
    await writer.ask('mset a 1 b 1 c 1\r\n', '+OK\r\n');
    await client.ask('ping\r\n', `${Array.from(told, (key) => invalidation(key)).join('')}+PONG\r\n`);
  }
});

test("with NOLOOP a key stays tracked after the client's own write", async (t) => {
  const [client, writer] = await clientsOf(t, new StoreReplica(), 'client tracking on noloop');
  await client.ask('get a\r\nincr a\r\nping\r\n', '_\r\n:1\r\n+PONG\r\n');
  await writer.ask('incr a\r\n', ':2\r\n');
  await client.expect(invalidation('a'));
});

test('a key that a transaction reads after its own flush stays tracked', async (t) => {
  const [client, writer] = await clientsOf(t, new StoreReplica(), 'client tracking on');
  await client.ask('multi\r\nflushall\r\nget a\r\n', '+OK\r\n+QUEUED\r\n+QUEUED\r\n');
  await client.ask('exec\r\nping\r\n', `*2\r\n+OK\r\n_\r\n${INVALIDATION_OF_ALL}+PONG\r\n`);
  await writer.ask('incr a\r\n', ':1\r\n');
  await client.expect(invalidation('a'));
});

test("a script's declared key is tracked, and is not invalidated by that script's write", async (t) => {
  const [client, writer] = await clientsOf(t, new StoreReplica(), 'client tracking on');
  const script = "redis.call('get', KEYS[1]) return redis.call('incr', KEYS[2])";
  await client.ask(`${request('eval', script, '2', 'a', 'b')}ping\r\n`, ':1\r\n+PONG\r\n');
  await writer.ask('incr b\r\n', ':2\r\n');
  await client.expect(invalidation('b'));
});

test('a full table invalidates the oldest key, and a closed connection leaves nothing', async (t) => {
  const replica = new StoreReplica();
  const [client] = await clientsOf(t, replica, 'client tracking on\r\nconfig set tracking-table-max-keys 2');
  await client.ask('exists a b c\r\n', `:0\r\n${invalidation('a')}`);
  client.close();
  await eventually('the store records no keys', () => !replica.store.effects.recordsKeys || undefined);
  assert.equal(replica.broker.tracking.keys, 0);
});

test('a snapshot of a peer empties caches and disconnects subscribers', async (t) => {
  const replica = new StoreReplica();
  const [client, subscriber] = await clientsOf(t, replica, 'client tracking on');
  await subscriber.ask('subscribe c\r\n', `*${SUBSCRIBED}`);
  replica.broker.attach(replica.store.createEmpty());
  await client.expect(INVALIDATION_OF_ALL);
  await subscriber.expectClosed();
});

test('a script with more effects than fit into memory empties caches and disconnects listeners', async (t) => {
  const replica = new StoreReplica();
  const [client, subscriber] = await clientsOf(
    t,
    replica,
    'client tracking on\r\nconfig set notify-keyspace-events KA',
  );
  await subscriber.ask('psubscribe *\r\n', '*3\r\n$10\r\npsubscribe\r\n$1\r\n*\r\n:1\r\n');
  const script = "local value = ('x'):rep(1e6) for i = 1, 40 do redis.call('set', 'a', value, 'NX') end";
  await client.ask(request('eval', script, '0'), `_\r\n${INVALIDATION_OF_ALL}`);
  await subscriber.expectClosed();
});

test('a script that is undone publishes nothing and invalidates nothing', async (t) => {
  const [client, writer] = await clientsOf(t, new StoreReplica(), 'client tracking on bcast\r\nsubscribe c');
  const script = "redis.call('set', 'a', 1) redis.call('publish', 'c', 'm')";
  await writer.ask('config set work-budget 1000000\r\n', '+OK\r\n');
  writer.send(request('eval', `${script} while true do end`, '0'));
  await writer.expectMatch(/^-.*\r\n$/);
  await client.ask('ping\r\n', '+PONG\r\n');
  await writer.ask(request('eval', script, '0'), '$-1\r\n');
  await client.expect(`${invalidation('a')}>${request('message', 'c', 'm').slice(1)}`);
});

test('a transaction with MEMORY USAGE publishes and invalidates like any other', async (t) => {
  const [client, writer] = await clientsOf(t, new StoreReplica(), 'client tracking on bcast\r\nsubscribe c');
  writer.send('multi\r\nset a 1\r\npublish c m\r\nmemory usage a\r\nexec\r\nping\r\n');
  await writer.expectMatch(/PONG\r\n$/);
  await client.ask('ping\r\n', `${invalidation('a')}>${request('message', 'c', 'm').slice(1)}+PONG\r\n`);
});

test('CLIENT CACHING inside of a transaction leaves no cached key untracked, and ends with it', async (t) => {
  for (const [mode, answer, told] of [
    ['optin', 'yes', 'a'],
    ['optout', 'no', 'ab'],
  ] as const) {
    const [client, writer] = await clientsOf(t, new StoreReplica(), `client tracking on ${mode}`);
    client.send(`multi\r\nclient caching ${answer}\r\nget a\r\nexec\r\nget b\r\nping\r\n`);
    await client.expectMatch(/PONG\r\n$/);
    await writer.ask('mset a 1 b 1\r\n', '+OK\r\n');
    await client.ask('ping\r\n', `${Array.from(told, (key) => invalidation(key)).join('')}+PONG\r\n`);
  }
});

test('what a transaction reads while it switches tracking on is invalidated at once', async (t) => {
  const [client] = await clientsOf(t, new StoreReplica(), 'ping');
  await client.ask('multi\r\nclient tracking on\r\nget a\r\n', '+OK\r\n+QUEUED\r\n+QUEUED\r\n');
  await client.ask('exec\r\nping\r\n', `*2\r\n+OK\r\n_\r\n${INVALIDATION_OF_ALL}+PONG\r\n`);
});
