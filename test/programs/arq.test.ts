/** arq enqueues each job under a `WATCH` of an absent key, while another client creates and deletes keys. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { RealCluster, LIMITED_REPLICAS } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { folderOf, installAll, pythonFor } from './testing/languages.ts';

const JOBS = 15_000;
const skip = (await installAll(['arq'])).get('arq') ?? false;

test(
  `arq enqueues all of ${JOBS} jobs beside a client that creates and deletes many keys`,
  { skip },
  async (t) => {
    const cluster = await RealCluster.start(t, 3, LIMITED_REPLICAS);
    const port = cluster.address(await cluster.leader()).redisPort;
    const cache = await RespConnection.open(port);
    t.after(() => cache.close());
    const producer = promisify(execFile)(pythonFor('arq'), ['arq_app.py', String(JOBS)], {
      cwd: folderOf('arq'),
      env: { ...process.env, REDIS_PORT: String(port) },
      signal: t.signal,
    });
    let deleted = 0;
    const churn = async (): Promise<void> => {
      while (producer.child.exitCode === null && producer.child.signalCode === null) {
        const keys = Array.from({ length: 1_000 }, (_, index) => `cache:${deleted + index}`);
        await cache.pipeline([
          ['MSET', ...keys.flatMap((key) => [key, '1'])],
          ['DEL', ...keys],
        ]);
        deleted += keys.length;
      }
    };
    const [{ stdout }] = await Promise.all([producer, churn()]);
    t.diagnostic(`${deleted} other keys were deleted`);
    assert.equal(stdout, '0\n');
    assert.equal(await cache.ask('ZCARD', 'arq:queue'), `:${JOBS}\r\n`);
    await cluster.assertSameState();
  },
);
