import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Failure } from '../../../../replica/replica-api.ts';
import { RawClient, request } from '../../testing/raw-client.ts';
import { runServer } from '../../testing/running-server.ts';
import { ScriptedReplica } from '../../testing/scripted-replica.ts';
import { StoreReplica } from '../../../../replica/testing/store-replica.ts';

async function clients(
  context: Parameters<typeof runServer>[0],
): Promise<{ replica: StoreReplica; client: RawClient; other: RawClient }> {
  const replica = new StoreReplica();
  const server = await runServer(context, replica);
  return { replica, client: await RawClient.open(server.port), other: await RawClient.open(server.port) };
}

test('EXEC runs the queue as one write, and returns the replies in order', async (context) => {
  const { replica, client } = await clients(context);
  client.send('multi\r\nset a 1\r\nincr a\r\nget a\r\nexec\r\n');
  await client.expect('+OK\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n*3\r\n+OK\r\n:2\r\n$1\r\n2\r\n');
  assert.equal(replica.writes, 1);
});

test('a transaction that only reads waits for the pending pops of all its keys', async (context) => {
  const { replica, client, other } = await clients(context);
  const [endFirst, endSecond] = ['first', 'second'].map((key) => replica.pendingPops.begin([key]));
  await client.ask(
    'multi\r\nllen first\r\nexists absent second\r\nexec\r\n',
    '+OK\r\n+QUEUED\r\n+QUEUED\r\n',
  );
  endFirst?.();
  await other.ask('rpush second moved\r\n', ':1\r\n');
  endSecond?.();
  await client.expect('*2\r\n:0\r\n:1\r\n');
  assert.equal(replica.writes, 1);
});

test('the keys of a transaction that only reads are tracked', async (context) => {
  const { client, other } = await clients(context);
  client.send('hello 3\r\nclient tracking on\r\nmulti\r\nget a\r\nexec\r\n');
  await client.expectMatch(/QUEUED\r\n\*1\r\n_\r\n$/);
  await other.ask('set a 1\r\n', '+OK\r\n');
  await client.expect('>2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\na\r\n');
});

test('replies of connection commands are in their places', async (context) => {
  const { client } = await clients(context);
  client.send(
    'multi\r\nping\r\nset a 1\r\nclient setname me\r\nunwatch\r\nget a\r\nexec\r\nclient getname\r\n',
  );
  await client.expect(
    `+OK\r\n${'+QUEUED\r\n'.repeat(5)}*5\r\n+PONG\r\n+OK\r\n+OK\r\n+OK\r\n$1\r\n1\r\n$2\r\nme\r\n`,
  );
});

test('an empty transaction, or one with connection commands only, does not use the log', async (context) => {
  const { replica, client } = await clients(context);
  await client.ask('multi\r\nexec\r\n', '+OK\r\n*0\r\n');
  await client.ask('multi\r\necho x\r\nexec\r\n', '+OK\r\n+QUEUED\r\n*1\r\n$1\r\nx\r\n');
  assert.equal(replica.writes, 0);
});

test('an error while queueing aborts EXEC, and does not affect the next transaction', async (context) => {
  const { replica, client } = await clients(context);
  await client.ask('multi\r\n', '+OK\r\n');
  await client.ask('get\r\n', "-ERR wrong number of arguments for 'get' command\r\n");
  await client.ask('exec\r\n', '-EXECABORT Transaction discarded because of previous errors.\r\n');
  await client.ask(
    'multi\r\nnonsense x\r\nset a 1\r\n',
    "+OK\r\n-ERR unknown command 'nonsense', with args beginning with: 'x' \r\n+QUEUED\r\n",
  );
  await client.ask('exec\r\n', '-EXECABORT Transaction discarded because of previous errors.\r\n');
  assert.equal(replica.writes, 0);
  await client.ask('multi\r\nset a 1\r\nexec\r\n', '+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n');
});

test('nested MULTI, and DISCARD or EXEC without MULTI, are refused as in Redis', async (context) => {
  const { client } = await clients(context);
  await client.ask('exec\r\n', '-ERR EXEC without MULTI\r\n');
  await client.ask('discard\r\n', '-ERR DISCARD without MULTI\r\n');
  await client.ask('multi\r\nmulti\r\n', '+OK\r\n-ERR MULTI calls can not be nested\r\n');
  await client.ask('watch a\r\n', '-ERR WATCH inside MULTI is not allowed\r\n');
  await client.ask('ping\r\nexec\r\n', '+QUEUED\r\n*1\r\n+PONG\r\n');
});

test('DISCARD and RESET forget the queue', async (context) => {
  const { client } = await clients(context);
  await client.ask('multi\r\nset a 1\r\ndiscard\r\nget a\r\n', '+OK\r\n+QUEUED\r\n+OK\r\n$-1\r\n');
  await client.ask('multi\r\nset a 1\r\nreset\r\nget a\r\n', '+OK\r\n+QUEUED\r\n+RESET\r\n$-1\r\n');
});

for (const [what, setUp, change] of [
  ['changed', 'set a 0\r\n', 'set a 1\r\n'],
  ['deleted', 'set a 0\r\n', 'del a\r\n'],
  ['created', 'del a\r\n', 'set a 1\r\n'],
] as const) {
  test(`EXEC is aborted when a watched key was ${what}`, async (context) => {
    const { client, other } = await clients(context);
    client.send(setUp);
    await client.expectMatch(/\r\n$/);
    await client.ask('watch b a\r\n', '+OK\r\n');
    other.send(change);
    await other.expectMatch(/\r\n$/);
    await client.ask('multi\r\nset b 1\r\nexec\r\n', '+OK\r\n+QUEUED\r\n*-1\r\n');
    await client.ask('get b\r\n', '$-1\r\n');
    await client.ask('multi\r\nset b 1\r\nexec\r\n', '+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n');
  });
}

test('a watched key that was created and deleted again aborts EXEC', async (context) => {
  const { client, other } = await clients(context);
  await client.ask('watch a\r\n', '+OK\r\n');
  await other.ask('set a 1\r\ndel a\r\n', '+OK\r\n:1\r\n');
  await client.ask('multi\r\nexec\r\n', '+OK\r\n*-1\r\n');
});

test('a key that was deleted before it was watched does not abort EXEC, even if another was watched earlier', async (context) => {
  const { client } = await clients(context);
  await client.ask('set a 1\r\nset b 1\r\nwatch a\r\n', '+OK\r\n+OK\r\n+OK\r\n');
  await client.ask('del b\r\nwatch b\r\n', ':1\r\n+OK\r\n');
  await client.ask('multi\r\nset b 2\r\nexec\r\n', '+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n');
});

test('a key that came and went between two WATCH commands does not abort EXEC', async (context) => {
  const { client, other } = await clients(context);
  await client.ask('watch a\r\n', '+OK\r\n');
  await other.ask('set b 1\r\ndel b\r\n', '+OK\r\n:1\r\n');
  await client.ask('watch b\r\nmulti\r\nincr b\r\nexec\r\n', '+OK\r\n+OK\r\n+QUEUED\r\n*1\r\n:1\r\n');
});

test('UNWATCH, DISCARD and EXEC end all watches; in RESP3 an aborted EXEC returns nil', async (context) => {
  const { client, other } = await clients(context);
  for (const forget of ['unwatch\r\n', 'multi\r\ndiscard\r\n', 'multi\r\nexec\r\n']) {
    client.send(`watch a\r\n${forget}`);
    await client.expectMatch(/(\+OK\r\n)+(\*0\r\n)?$/);
    await client.ask('ping\r\n', '+PONG\r\n');
    await other.ask('set a 1\r\n', '+OK\r\n');
    await client.ask(
      'multi\r\nping\r\nget a\r\nexec\r\n',
      '+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n+PONG\r\n$1\r\n1\r\n',
    );
  }
  client.send('hello 3\r\n');
  await client.expectMatch(/ReJSON.*args\r\n\*0\r\n$/s);
  await client.ask('watch a\r\n', '+OK\r\n');
  await other.ask('set a 2\r\n', '+OK\r\n');
  await client.ask('multi\r\nexec\r\n', '+OK\r\n_\r\n');
});

test('a pipelined EXEC waits for the outcome of its WATCH', async (context) => {
  const replica = new ScriptedReplica();
  const server = await runServer(context, replica);
  const client = await RawClient.open(server.port);
  client.send('watch a\r\nmulti\r\nset a 1\r\nexec\r\nget a\r\n');
  assert.deepEqual(await replica.called(1), ['read a']);
  replica.settle(0, [7, 5]);
  assert.equal((await replica.called(2))[1], `write ${Number.MAX_SAFE_INTEGER} 1 a 5 2 2 a 1`);
  replica.settle(1, null);
  await replica.called(3);
  replica.settle(2, 'x');
  await client.expect('+OK\r\n+OK\r\n+QUEUED\r\n*-1\r\n$1\r\nx\r\n');
});

test('EXEC fails after a WATCH that failed', async (context) => {
  const { replica, client } = await clients(context);
  replica.failure = new Failure('notDone', 'no leader');
  client.send('watch a\r\n');
  await client.expectMatch(/^-CLUSTERDOWN .*\r\n$/);
  replica.failure = undefined;
  client.send('multi\r\nset a 1\r\nexec\r\n');
  await client.expect('+OK\r\n+QUEUED\r\n-EXECABORT Transaction discarded because of previous errors.\r\n');
});

test('an EXEC with unknown outcome returns UNKNOWNOUTCOME', async (context) => {
  const { replica, client } = await clients(context);
  await client.ask('multi\r\nset a 1\r\n', '+OK\r\n+QUEUED\r\n');
  replica.failure = new Failure('unknown', 'timed out');
  client.send('exec\r\n');
  await client.expectMatch(/^-UNKNOWNOUTCOME timed out; .*\r\n$/);
});

test('a queue has a limit, and a command beyond it makes EXEC fail', async (context) => {
  const { replica, client } = await clients(context);
  replica.statusChanges = { scriptMemory: { ...replica.status().scriptMemory, affordableBytes: 0 } };
  const set = request('SET', 'k', 'v'.repeat(4 * 2 ** 20));
  await client.ask(`multi\r\n${set.repeat(3)}`, `+OK\r\n${'+QUEUED\r\n'.repeat(3)}`);
  client.send(set);
  await client.expectMatch(
    /^-ERR the transaction is too large: the limit is 16777216 \(402653184 with more memory\).*\r\n$/,
  );
  await client.ask('exec\r\n', '-EXECABORT Transaction discarded because of previous errors.\r\n');
});

test('a failed SELECT does not let a transaction run in a database that its user may not use', async (context) => {
  const { client, other } = await clients(context);
  other.send('set secret 1\r\nacl setuser u on nopass ~* +@all db=99\r\n');
  await other.expect('+OK\r\n+OK\r\n');
  client.send('auth u any\r\nmulti\r\nselect 99\r\ndel secret\r\nexec\r\n');
  await client.expect(
    '+OK\r\n+OK\r\n+QUEUED\r\n+QUEUED\r\n-EXECABORT Transaction discarded because of: the transaction was rolled back ' +
      'and has changed nothing, because its command 1 failed: ERR DB index is out of range\r\n',
  );
  other.send('exists secret\r\n');
  await other.expect(':1\r\n');
});
