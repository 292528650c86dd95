import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { Redis } from 'ioredis';
import { isCommandNameIn } from '../../../kv/acl/catalog.ts';
import { rulesOf } from '../../../kv/rules/selection.ts';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { runServer } from '../testing/running-server.ts';

async function connect(t: TestContext, replica = new StoreReplica()) {
  const { port } = await runServer(t, replica);
  const client = new Redis({ host: '127.0.0.1', port, retryStrategy: null });
  t.after(() => client.disconnect());
  return (line: string): Promise<unknown> => {
    const [name = '', ...args] = line.split(' ');
    return client.call(name, ...args);
  };
}

/** The client chooses the protocol, and so the nesting of the reply. */
function wordsOf(reply: unknown): string {
  return (Array.isArray(reply) ? reply : Object.entries(reply as object)).flat().join(' ');
}

test('FT.CONFIG and CONFIG read and change the same setting, also in a transaction', async (t) => {
  const ask = await connect(t);
  assert.equal(wordsOf(await ask('FT.CONFIG GET *')), 'DEFAULT_DIALECT 1');
  assert.equal(await ask('FT.CONFIG SET default_dialect 2'), 'OK');
  assert.equal(wordsOf(await ask('CONFIG GET search-*')), 'search-default-dialect 2');
  await ask('CONFIG SET search-default-dialect 4');
  assert.equal(wordsOf(await ask('FT.CONFIG GET DEFAULT_DIALECT')), 'DEFAULT_DIALECT 4');
  await ask('MULTI');
  await ask('FT.CONFIG SET DEFAULT_DIALECT 3');
  assert.deepEqual(await ask('EXEC'), ['OK']);
  assert.equal(wordsOf(await ask('FT.CONFIG GET *')), 'DEFAULT_DIALECT 3');
});

test('other options, invalid dialects and changes of a managed dialect are refused', async (t) => {
  const replica = new StoreReplica();
  const ask = await connect(t, replica);
  for (const line of ['GET TIMEOUT', 'SET TIMEOUT 2'])
    await assert.rejects(ask(`FT.CONFIG ${line}`), /does not support the option 'TIMEOUT'/);
  for (const value of [0, 5])
    await assert.rejects(ask(`FT.CONFIG SET DEFAULT_DIALECT ${value}`), /between 1 and 4/);
  const args = ['manage', 'search-default-dialect', '2'];
  replica.store.executor.execute(INTERNAL.settings, args, { nowMs: 0, random: 0 });
  assert.equal(await ask('FT.CONFIG SET DEFAULT_DIALECT 2'), 'OK');
  await assert.rejects(ask('FT.CONFIG SET DEFAULT_DIALECT 3'), /is managed/);
});

test('ACL rules treat FT.CONFIG as an administrative command, and can name it from version 7 on', async (t) => {
  const ask = await connect(t);
  await ask('ACL SETUSER app on >secret +@all -@admin +ft.config|get');
  await ask('AUTH app secret');
  await assert.rejects(ask('FT.CONFIG SET DEFAULT_DIALECT 2'), /NOPERM.*ft\.config\|set/);
  assert.equal(wordsOf(await ask('FT.CONFIG GET *')), 'DEFAULT_DIALECT 1');
  for (const name of ['ft.config', 'ft.config|set'])
    assert.ok(!isCommandNameIn(rulesOf(6).supports, name), name);
});
