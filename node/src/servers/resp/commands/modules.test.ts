import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { RawClient } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';

async function replyTo(client: RawClient, requests: string): Promise<string> {
  client.send(`${requests}\r\nping\r\n`);
  return await client.expectMatch(/\+PONG\r\n$/);
}

async function assertOffered(client: RawClient): Promise<void> {
  for (const probe of ['module list', 'hello'])
    assert.match(await replyTo(client, probe), /search\r\n\$3\r\nver\r\n:21005\r\n.*ReJSON/s);
  assert.match(await replyTo(client, 'info modules'), /\nmodule:name=search,.*\r\nmodule:name=ReJSON,/);
  for (const probe of ['command info json.set', 'command list filterby module ReJSON'])
    assert.match(await replyTo(client, probe), /json\.set/);
  await client.ask('ft._list\r\njson.get absent\r\n', '*0\r\n$-1\r\n');
}

async function assertHidden(client: RawClient): Promise<void> {
  await client.ask('command info json.set ft.search\r\n', '*2\r\n$-1\r\n$-1\r\n');
  assert.doesNotMatch(await replyTo(client, 'module list'), /search|ReJSON/);
  assert.doesNotMatch(await replyTo(client, 'hello\r\ninfo modules\r\ncommand list'), /json|ft\./i);
  assert.match(await replyTo(client, 'FT._LIST'), /^-ERR unknown command 'FT._LIST'.*json-and-search yes/);
  assert.match(await replyTo(client, 'multi\r\njson.set a $ 1\r\nexec'), /unknown command.*EXECABORT/s);
}

test('a cluster that has had no keys offers JSON and search, unless it opts out', async (t) => {
  const replica = new StoreReplica();
  const client = await RawClient.open((await runServer(t, replica)).port);
  await assertOffered(client);
  await client.ask('config set json-and-search no\r\n', '+OK\r\n');
  await assertHidden(client);
});

test('a cluster that had keys before version 6 offers them only after it opts in', async (t) => {
  const replica = new StoreReplica();
  const client = await RawClient.open((await runServer(t, replica)).port);
  replica.store.state.agreedVersion = 5;
  await client.ask('set a 1\r\ndel a\r\n', '+OK\r\n:1\r\n');
  replica.store.state.agreedVersion = 7;
  await assertHidden(client);
  await client.ask('config set json-and-search yes\r\nft._list\r\n', '+OK\r\n*0\r\n');
  await assertOffered(client);
  await client.ask('config set json-and-search auto\r\n', '+OK\r\n');
  await assertHidden(client);
});

test('Bloom filters exist even without JSON and search', async (t) => {
  const replica = new StoreReplica();
  const client = await RawClient.open((await runServer(t, replica)).port);
  await client.ask('config set json-and-search no\r\n', '+OK\r\n');
  await assertHidden(client);
  for (const probe of ['module list', 'hello'])
    assert.match(await replyTo(client, probe), /\nbf\r\n\$3\r\nver/);
  for (const probe of ['command info bf.add', 'command list filterby module bf', 'acl cat bloom'])
    assert.match(await replyTo(client, probe), /bf\.add/);
  await client.ask('BF.ADD k a\r\nBF.EXISTS k a\r\n', ':1\r\n:1\r\n');
});

test('the other probabilistic types are refused by name', async (t) => {
  const client = await RawClient.open((await runServer(t, new StoreReplica())).port);
  for (const name of ['CF.ADD', 'CMS.QUERY', 'TOPK.ADD', 'TDIGEST.ADD', 'BF.DEBUG'])
    assert.match(
      await replyTo(client, `${name} k a`),
      /^-ERR unknown command '.*': PaxosKV does not support/,
    );
});
