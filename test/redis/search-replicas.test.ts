/** What searches need from a replica: builds, permissions and failovers. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PushClient } from '../testing/push-client.ts';
import { RealCluster } from '../testing/real-cluster.ts';

const DOCUMENTS = 4_000;

const create = (name: string) => `FT.CREATE ${name} ON JSON PREFIX 1 doc: SCHEMA $.n AS n NUMERIC`;

test('search on three replicas', async (suite) => {
  const cluster = await RealCluster.start(suite);
  const leader = await cluster.leader();
  const { redisPort } = cluster.address((leader + 1) % 3);
  const { connection } = await PushClient.open(suite, redisPort);
  const ask = async (line: string, client = connection) => (await client.ask(...line.split(' '))) ?? '';
  await ask('HELLO 2');
  await ask('SELECT 2');
  await connection.pipeline(
    Array.from({ length: DOCUMENTS }, (_, index) => ['JSON.SET', `doc:${index}`, '$', `{"n":${index}}`]),
  );
  const everything = `*1\r\n:${DOCUMENTS}\r\n`;

  await suite.test('a search waits for the build, except in a transaction', async () => {
    const lines = ['MULTI', create('idx'), 'FT.SEARCH idx *', 'EXEC', 'FT.SEARCH idx * LIMIT 0 0'];
    const replies = await connection.pipeline(lines.map((line) => line.split(' ')));
    assert.match(replies[3] ?? '', /\+OK\r\n-ERR the index is still being built/);
    assert.equal(replies[4], everything);
  });

  await suite.test('a user needs all keys of the index, and must be able to write them for DD', async (t) => {
    await ask('ACL SETUSER partial on nopass +@all ~doc:1*');
    await ask('ACL SETUSER reader on nopass +@search +select %R~doc:*');
    const { connection: user } = await PushClient.open(t, redisPort);
    await ask('HELLO 2', user);
    await ask('SELECT 2', user);
    await ask('AUTH partial any', user);
    for (const line of ['FT.SEARCH idx *', 'FT.INFO idx', 'FT.DROPINDEX idx', create('own')])
      assert.match(await ask(line, user), /^-NOPERM/, line);
    assert.match((await user.ask('EVAL', "return redis.call('FT.SEARCH','idx','*')", '0')) ?? '', /^-NOPERM/);
    const replies = await user.pipeline([['MULTI'], ['FT.SEARCH', 'idx', '*'], ['EXEC']]);
    assert.match(replies[2] ?? '', /-NOPERM/);
    await ask('AUTH reader any', user);
    assert.equal(await ask('FT.SEARCH idx * LIMIT 0 0', user), everything);
    assert.match(await ask('FT.DROPINDEX idx DD', user), /^-NOPERM/);
  });

  await suite.test('the next leader finishes a build', async () => {
    await ask(create('second'));
    await cluster.kill(leader);
    await cluster.leader();
    assert.equal(await ask('FT.SEARCH second * LIMIT 0 0'), everything);
  });
});
