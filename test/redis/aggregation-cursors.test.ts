/** What aggregations need from a cluster: routing through the log, permissions and failovers. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { PushClient } from '../testing/push-client.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const DOCUMENTS = 3_000;
const PAGE_ROWS = 500;
const NUMBERS = Array.from({ length: DOCUMENTS }, (_, number) => number);

const idIn = (page: string): string => /:(\d+)\r\n$/.exec(page)?.[1] ?? assert.fail(page);
const numbersIn = (page: string): number[] =>
  [...page.matchAll(/\r\nn\r\n\$\d+\r\n(\d+)/g)].map(([, n]) => Number(n));

test('aggregations on three replicas', async (suite) => {
  const cluster = await RealCluster.start(suite);
  const leader = await cluster.leader();
  const connect = async (replica: number) => {
    const { connection } = await PushClient.open(suite, cluster.address(replica % 3).redisPort);
    await connection.ask('HELLO', '2');
    await connection.ask('SELECT', '2');
    return connection;
  };
  const [first, second] = [await connect(leader + 1), await connect(leader + 2)];
  const ask = async (line: string, client = first) => (await client.ask(...line.split(' '))) ?? '';
  await first.pipeline(NUMBERS.map((n) => ['HSET', `doc:${n}`, 'n', String(n)]));
  await ask('FT.CREATE idx PREFIX 1 doc: SCHEMA n NUMERIC');

  await suite.test('an aggregation waits for the build', async () => {
    assert.deepEqual(numbersIn(await ask('FT.AGGREGATE idx * GROUPBY 0 REDUCE COUNT 0 AS n')), [DOCUMENTS]);
  });

  await suite.test('a cursor opens in a pipeline and in a transaction', async () => {
    const opening = 'FT.AGGREGATE idx * LOAD 1 n WITHCURSOR COUNT 2';
    const lines = ['HGET doc:0 n', opening, 'MULTI', opening, 'EXEC'];
    const replies = await first.pipeline(lines.map((line) => line.split(' ')));
    for (const page of [replies[1] ?? '', replies[4] ?? '']) {
      assert.deepEqual(numbersIn(page), [0, 1]);
      assert.deepEqual(numbersIn(await ask(`FT.CURSOR READ idx ${idIn(page)}`, second)), [2, 3]);
    }
  });

  await suite.test('a user needs to read all keys of the index, and to write none', async () => {
    await ask('ACL SETUSER partial on nopass +@all ~doc:1*');
    await ask('ACL SETUSER reader on nopass +@read +select %R~doc:*');
    await ask('ACL SETUSER other on nopass +@all -ft.aggregate ~*');
    const user = await connect(leader);
    await ask('AUTH reader any', user);
    const opening = 'FT.AGGREGATE idx * LOAD 1 n WITHCURSOR COUNT 1';
    const id = idIn(await ask(opening, user));
    assert.deepEqual(numbersIn(await ask(`FT.CURSOR READ idx ${id}`, user)), [1]);
    await ask('AUTH partial any', user);
    for (const line of ['FT.AGGREGATE idx *', opening, `FT.CURSOR READ idx ${id}`, `FT.CURSOR DEL idx ${id}`])
      assert.match(await ask(line, user), /^-NOPERM/, line);
    await ask('AUTH other any', user);
    assert.match(await ask(opening, user), /^-NOPERM/);
  });

  await suite.test('both kinds of cursors continue on any replica after a failover', async () => {
    const user = await connect(leader);
    const pages: string[] = [];
    for (const steps of ['LOAD 1 n', `SORTBY 1 @n MAX ${DOCUMENTS}`])
      pages.push(await ask(`FT.AGGREGATE idx * ${steps} WITHCURSOR COUNT ${PAGE_ROWS}`, user));
    await cluster.kill(leader);
    await cluster.leader();
    for (let page of pages) {
      const numbers = numbersIn(page);
      for (let turn = 0; idIn(page) !== '0'; turn += 1) {
        page = await ask(`FT.CURSOR READ idx ${idIn(page)}`, turn % 2 === 0 ? first : second);
        numbers.push(...numbersIn(page));
      }
      assert.deepEqual(numbers, NUMBERS);
    }
  });
});

const LONG_BODY = 'b'.repeat(700_000);

const bodyOf = (n: number): string => (n % 1_000 === 7 ? LONG_BODY : `body ${n}`);

/** Documents with the numbers of `NUMBERS`. Some are longer than an entry with staged rows. */
async function startWithDocuments(t: TestContext, replicas: number): Promise<RealCluster> {
  const cluster = await RealCluster.start(t, replicas, { memoryLimit: '512MiB' });
  const { connection } = await PushClient.open(t, cluster.address(0).redisPort);
  await connection.pipeline(NUMBERS.map((n) => ['HSET', `doc:${n}`, 'n', String(n), 'body', bodyOf(n)]));
  await connection.ask(...'FT.CREATE idx PREFIX 1 doc: SCHEMA n NUMERIC'.split(' '));
  return cluster;
}

async function askerAt(t: TestContext, port: number): Promise<(line: string) => Promise<string>> {
  const connection = await RespConnection.open(port);
  t.after(() => connection.close());
  return async (line) => (await connection.ask(...line.split(' '))) ?? '';
}

const SORTED = `FT.AGGREGATE idx * LOAD 2 n body SORTBY 1 @n MAX ${DOCUMENTS} WITHCURSOR COUNT ${PAGE_ROWS}`;

test('the cursors of a reader neither evict keys nor make writes fail', async (t) => {
  const cluster = await startWithDocuments(t, 1);
  const { redisPort } = cluster.address(0);
  const [owner, reader] = [await askerAt(t, redisPort), await askerAt(t, redisPort)];
  await owner('ACL SETUSER reader on nopass ~* +@read');
  await reader('AUTH reader any');
  await reader('FT.SEARCH idx * LIMIT 0 0');
  for (const policy of ['noeviction', 'allkeys-random', 'allkeys-lru']) {
    const usedBytes = Number(/used_memory:(\d+)/.exec(await owner('INFO memory'))?.[1]);
    assert.equal(
      await owner(`CONFIG SET maxmemory ${usedBytes + 2_000} maxmemory-policy ${policy}`),
      '+OK\r\n',
    );
    const ids: string[] = [];
    let reply = await reader(SORTED);
    for (; !reply.startsWith('-'); reply = await reader(SORTED)) ids.push(idIn(reply));
    assert.match(reply, /that all cursors share/);
    assert.ok(ids.length >= 3, `only ${ids.length} cursors fit`);
    assert.equal(await owner('SET written yes'), '+OK\r\n');
    assert.equal(await owner('DBSIZE'), `:${DOCUMENTS + 1}\r\n`);
    for (const id of ids) await reader(`FT.CURSOR DEL idx ${id}`);
    assert.match(await owner('INFO memory'), /mem_cursors:0\r/);
  }
});

test('writes continue while the rows of cursors are computed, directly and through a gateway', async (t) => {
  const cluster = await startWithDocuments(t, 3);
  const gateway = await RealGateway.start(cluster, { t });
  const { redisPort } = cluster.address(await cluster.leader());
  const writer = await askerAt(t, redisPort);
  await writer('FT.SEARCH idx * LIMIT 0 0');
  const slow = SORTED.replace('SORTBY', `APPLY ${'0+'.repeat(10_000)}@n AS sum SORTBY`);
  const drain = async (port: number): Promise<void> => {
    const ask = await askerAt(t, port);
    let isOpen = false;
    const opened = ask(slow).finally(() => (isOpen = true));
    for (let writes = 0; writes < 3; writes += 1) await writer('INCR writes');
    assert.equal(isOpen, false, 'the writes have waited for the cursor');
    let page = await opened;
    let text = page;
    while (idIn(page) !== '0') text += page = await ask(`FT.CURSOR READ idx ${idIn(page)}`);
    assert.deepEqual(numbersIn(text), NUMBERS);
    assert.equal(text.split(`\r\n${LONG_BODY}\r\n`).length - 1, 3);
  };
  await Promise.all([redisPort, redisPort, gateway.port].map(drain));
  await cluster.assertSameState();
});
