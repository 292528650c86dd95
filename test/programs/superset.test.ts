/**
 * A complete application, Apache Superset, keeps its queue, its query results and its cache in three
 * replicas, with the database numbers of its own setup. See README.md.
 */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import path from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { test, type TestContext } from 'node:test';
import { Redis } from 'ioredis';
import { startRedis } from '../../node/src/servers/resp/testing/redis-server.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster, LIMITED_REPLICAS } from '../testing/real-cluster.ts';
import { IS_ON_REDIS } from '../testing/servers-at-scale.ts';
import { startService } from './testing/service.ts';
import { installSuperset, Superset, SUPERSET_MS_MAX } from './testing/superset.ts';

const SALES = "('north', 10), ('north', 20), ('south', 5)";
const TOTALS = [
  { region: 'north', total: 30 },
  { region: 'south', total: 5 },
];
const LATE_SALE = "INSERT INTO sales VALUES ('south', 100)";
const LATER_TOTALS = [
  { region: 'north', total: 30 },
  { region: 'south', total: 105 },
];

await installSuperset();

/** Returns the rows, which the worker has computed and left in the results backend. */
async function queryInSqlLab(superset: Superset, database: number): Promise<unknown> {
  const { query } = await superset.ask<{ query: { serverId: number; state: string } }>('sqllab/execute/', {
    database_id: database,
    client_id: randomUUID().slice(0, 8),
    sql: 'SELECT region, SUM(amount) AS total FROM sales GROUP BY region ORDER BY region',
    runAsync: true,
  });
  const key = await eventually(
    () => `the worker runs the query\n${superset.output}`,
    async () => {
      const { result } = await superset.ask<{ result: { status: string; results_key: string } }>(
        `query/${query.serverId}`,
      );
      assert.notEqual(result.status, 'failed', superset.output);
      return result.status === 'success' ? result.results_key : undefined;
    },
    SUPERSET_MS_MAX,
  );
  return (await superset.ask<{ data: unknown }>(`sqllab/results/?q=(key:'${key}')`)).data;
}

async function chart(superset: Superset, dataset: number): Promise<{ isCached: boolean; rows: unknown }> {
  const total = {
    expressionType: 'SIMPLE',
    aggregate: 'SUM',
    column: { column_name: 'amount' },
    label: 'total',
  };
  const { result } = await superset.ask<{ result: [{ is_cached: boolean | null; data: unknown }] }>(
    'chart/data',
    {
      datasource: { id: dataset, type: 'table' },
      queries: [{ columns: ['region'], metrics: [total], orderby: [['region', true]] }],
    },
  );
  return { isCached: result[0].is_cached === true, rows: result[0].data };
}

function connect(t: TestContext, port: number, db: number): Redis {
  const client = new Redis({ host: '127.0.0.1', port, db });
  t.after(() => client.disconnect());
  return client;
}

test('Apache Superset', async (t) => {
  const cluster = IS_ON_REDIS ? undefined : await RealCluster.start(t, 3, LIMITED_REPLICAS);
  let ready = cluster?.addresses.map(({ redisPort }) => redisPort) ?? [await startRedis(t)];
  const port = await startService(t, () => ready);
  const superset = await Superset.start(t, port);

  const file = path.join(superset.home, 'sales.db');
  const sales = new DatabaseSync(file);
  t.after(() => sales.close());
  sales.exec(`CREATE TABLE sales (region TEXT, amount INTEGER); INSERT INTO sales VALUES ${SALES}`);
  const { id: database } = await superset.ask<{ id: number }>('database/', {
    database_name: 'sales',
    sqlalchemy_uri: `sqlite:///${file}`,
    allow_run_async: true,
  });
  const { id: dataset } = await superset.ask<{ id: number }>('dataset/', { database, table_name: 'sales' });

  await t.test('runs an asynchronous query of SQL Lab on its worker', async () => {
    assert.deepEqual(await queryInSqlLab(superset, database), TOTALS);
  });

  await t.test('serves the data of a chart from its cache', async () => {
    assert.deepEqual(await chart(superset, dataset), { isCached: false, rows: TOTALS });
    sales.exec(LATE_SALE);
    assert.deepEqual(await chart(superset, dataset), { isCached: true, rows: TOTALS });
  });

  await t.test('keeps its cache and its worker when the leader is killed', { skip: !cluster }, async () => {
    assert(cluster !== undefined);
    const leader = await cluster.leader();
    const all = ready;
    ready = all.toSpliced(leader, 1);
    await cluster.kill(leader);
    cluster.restart(leader);
    await cluster.allReady();
    ready = all;
    assert.deepEqual(await chart(superset, dataset), { isCached: true, rows: TOTALS });
    assert.deepEqual(await queryInSqlLab(superset, database), LATER_TOTALS);
  });

  await t.test('keeps its queue in database 0 when database 1 is flushed', async (each) => {
    const [queue, cache] = [connect(each, port, 0), connect(each, port, 1)];
    assert.deepEqual(await queue.keys('superset_*'), []);
    assert.notDeepEqual(await cache.keys('superset_results*'), []);
    await cache.flushdb();
    assert.equal(await queue.exists('_kombu.binding.celery'), 1);
    assert.deepEqual(await chart(superset, dataset), { isCached: false, rows: LATER_TOTALS });
    assert.deepEqual(await queryInSqlLab(superset, database), LATER_TOTALS);
  });

  await cluster?.assertSameState();
});
