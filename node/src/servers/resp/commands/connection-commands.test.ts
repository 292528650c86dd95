/** Replies that can't be compared with those of a real Redis, since they describe PaxosKV. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TestContext } from 'node:test';
import { STORED_SCRIPTS_MAX } from '../../../kv/scripts/limits.ts';
import { RawClient } from '../testing/raw-client.ts';
import { NOW_MS, runServer } from '../testing/running-server.ts';
import { member, OTHER, SELF, StoreReplica } from '../../../replica/testing/store-replica.ts';

async function connected(
  context: TestContext,
): Promise<{ replica: StoreReplica; client: RawClient; other: RawClient }> {
  const replica = new StoreReplica();
  const server = await runServer(context, replica);
  return { replica, client: await RawClient.open(server.port), other: await RawClient.open(server.port) };
}

test('the reply to HELLO 3 is in RESP3, and those to earlier requests are in RESP2', async (context) => {
  const { client } = await connected(context);
  client.send('get a\r\nhello 3 setname me\r\nget a\r\n');
  const text = await client.expectMatch(/_\r\n$/);
  assert.match(text, /^\$-1\r\n%7\r\n\$6\r\nserver\r\n\$5\r\nredis\r\n.*proto\r\n:3\r\n/s);
  await client.ask('client getname\r\n', '$2\r\nme\r\n');
});

test('TIME is the wall clock', async (context) => {
  const { client } = await connected(context);
  const seconds = String(Math.floor(NOW_MS / 1000));
  await client.ask('time\r\n', `*2\r\n$${seconds.length}\r\n${seconds}\r\n$6\r\n123000\r\n`);
});

test('INFO has the fields that clients read', async (context) => {
  const { client } = await connected(context);
  await client.ask(
    'set a 1\r\nset b 1 pxat 1800000300000\r\nset c 1 pxat 1800000100000\r\n',
    '+OK\r\n+OK\r\n+OK\r\n',
  );
  client.send('info\r\n');
  const text = await client.expectMatch(/ready:1\r\n\r\n$/);
  for (const line of [
    'redis_version:7.4.0',
    'redis_mode:standalone',
    'connected_clients:2',
    'loading:0',
    'role:master',
    'cluster_enabled:0',
    `db0:keys=3,expires=2,avg_ttl=${1_800_000_200_000 - NOW_MS}`,
    'paxos_role:leader',
  ]) {
    assert.ok(text.includes(`\r\n${line}\r\n`), line);
  }
  client.send('info server\r\n');
  assert.doesNotMatch(await client.expectMatch(/io_threads_active:0\r\n\r\n$/), /# Clients/);
});

test('MEMORY USAGE counts a key as the data quota does, and nil where there is none', async (context) => {
  const { replica, client } = await connected(context);
  await client.ask('set key value\r\n', '+OK\r\n');
  await client.ask('memory usage key\r\nmemory usage key samples 0\r\n', ':120\r\n:120\r\n');
  assert.equal(replica.store.quota.usedBytes, 120);
  await client.ask('memory usage absent\r\n', '$-1\r\n');
});

test('MEMORY STATS returns what the keys take, and PURGE is accepted', async (context) => {
  const { client } = await connected(context);
  await client.ask('set key value\r\nmemory purge\r\n', '+OK\r\n+OK\r\n');
  client.send('memory stats\r\n');
  await client.expectMatch(
    /^\*20\r\n\$14\r\npeak\.allocated\r\n:\d+\r\n\$15\r\ntotal\.allocated\r\n:\d+\r\n[^]*keys\.count\r\n:1\r\n\$18\r\nkeys\.bytes-per-key\r\n:120\r\n\$13\r\ndataset\.bytes\r\n:120\r\n[^]*fragmentation\r\n\$\d+\r\n[\d.]+\r\n\$19\r\nfragmentation\.bytes\r\n:-?\d+\r\n$/,
  );
});

test('MEMORY MALLOC-STATS describes the heap, and LOLWUT names the version of Redis', async (context) => {
  const { client } = await connected(context);
  client.send('memory malloc-stats\r\nlolwut version 5\r\n');
  await client.expectMatch(/\nused_heap_size: \d+\n[^]*PaxosKV .* Redis ver\. 7\.4\.0\n\r\n$/);
});

test('text for people is a verbatim string in RESP3', async (context) => {
  const { client } = await connected(context);
  client.send('hello 3\r\n');
  await client.expectMatch(/ReJSON.*args\r\n\*0\r\n$/s);
  for (const request of ['info', 'client list', 'client info', 'memory doctor']) {
    client.send(`${request}\r\n`);
    const [, length, text = ''] = /^=(\d+)\r\n(txt:[^]*)\r\n$/.exec(await client.expectMatch(/\r\n$/)) ?? [];
    assert.equal(text.length, Number(length), request);
  }
});

test('WAIT counts the other voters that have the writes', async (context) => {
  const { replica, client } = await connected(context);
  await client.ask('wait 1 0\r\n', ':0\r\n');
  const away = { ...member(3, 5381), connected: false };
  replica.statusChanges = { members: [member(SELF, 5379), away, { ...away, id: 4 }] };
  await client.ask('wait 2 100\r\n', ':1\r\n');
  replica.statusChanges = { members: [member(SELF, 5379), member(OTHER, 5380), member(3, 5381)] };
  await client.ask('wait 2 100\r\nwaitaof 1 1 0\r\n', ':2\r\n*2\r\n:1\r\n:2\r\n');
});

test('CLIENT LIST shows the clients and their modes', async (context) => {
  const { client, other } = await connected(context);
  await other.ask(
    'client setname o\r\nclient setinfo lib-name x\r\nmulti\r\nget a\r\n',
    '+OK\r\n+OK\r\n+OK\r\n+QUEUED\r\n',
  );
  client.send('client list\r\n');
  const text = await client.expectMatch(/\n\r\n$/);
  assert.match(text, /name=o .* flags=x .* multi=1 .* cmd=get user=default .* lib-name=x /);
  assert.match(text, / cmd=client\|list /);
});

test('CLIENT KILL closes other connections at once, and its own after the reply', async (context) => {
  const { client, other } = await connected(context);
  const address = `127.0.0.1:${other.socket.localPort}`;
  await client.ask(`client kill addr ${address}\r\n`, ':1\r\n');
  await other.expectClosed();
  client.send('client kill type normal skipme no\r\n');
  await client.expectMatch(/^:1\r\n$/);
  await client.expectClosed();
});

test('CLIENT KILL MAXAGE closes the connections that have reached that age', async (context) => {
  let nowMs = NOW_MS;
  const { port } = await runServer(context, new StoreReplica(), { clock: () => nowMs });
  const old = await RawClient.open(port);
  await old.ask('ping\r\n', '+PONG\r\n');
  nowMs += 10_000;
  const client = await RawClient.open(port);
  await client.ask('client kill maxage 11 skipme no\r\n', ':0\r\n');
  await client.ask('client kill maxage 9223372036854775807\r\n', ':0\r\n');
  await client.ask('client kill maxage 0\r\n', '-ERR maxage should be greater than 0\r\n');
  await client.ask('client kill maxage 1.5\r\n', '-ERR maxage is not an integer or out of range\r\n');
  await client.ask('client kill maxage 10 skipme no\r\n', ':1\r\n');
  await old.expectClosed();
});

test('INFO counts the watched keys and the evicted scripts', async (context) => {
  const { client, other } = await connected(context);
  await other.ask('watch a b\r\n', '+OK\r\n');
  const scripts = Array.from(
    { length: STORED_SCRIPTS_MAX + 3 },
    (_, index) => `eval "return ${index}" 0\r\n`,
  );
  client.send(`${scripts.join('')}info\r\n`);
  assert.match(
    await client.expectMatch(/ready:1\r\n\r\n$/),
    /\ntotal_watched_keys:2\r[^]*\nevicted_scripts:3\r/,
  );
});

test('CONFIG GET accepts patterns, and CONFIG SET only present values', async (context) => {
  const { client } = await connected(context);
  await client.ask(
    'config get append* save\r\n',
    '*6\r\n$11\r\nappendfsync\r\n$6\r\nalways\r\n$10\r\nappendonly\r\n$3\r\nyes\r\n$4\r\nsave\r\n$0\r\n\r\n',
  );
  await client.ask('config set appendonly yes maxmemory 0\r\n', '+OK\r\n');
  await client.ask(
    'config set appendonly no\r\n',
    "-ERR CONFIG SET failed (possibly related to argument 'appendonly') - can't set immutable config\r\n",
  );
});

test('COMMAND describes every command once', async (context) => {
  const { client } = await connected(context);
  client.send('command count\r\n');
  const [, count] = /^:(\d+)\r\n$/.exec(await client.expectMatch(/\r\n$/)) ?? [];
  client.send('command\r\nping\r\n');
  const text = await client.expectMatch(/\+PONG\r\n$/);
  assert.ok(text.startsWith(`*${count}\r\n*10\r\n`));
});

test('HELP of a container lists its subcommands', async (context) => {
  const { client } = await connected(context);
  client.send('client help\r\n');
  const text = await client.expectMatch(/Print this help\.\r\n$/);
  for (const name of ['ID', 'GETNAME', 'SETNAME name', 'INFO'])
    assert.ok(text.includes(`+${name}\r\n`), name);
});

test('commands that are not supported are refused', async (context) => {
  const { client } = await connected(context);
  await client.ask('debug sleep 1\r\n', '-ERR DEBUG command not allowed\r\n');
  await client.ask(
    'kv.exec 0 0\r\n',
    "-ERR unknown command 'kv.exec', with args beginning with: '0' '0' \r\n",
  );
});
