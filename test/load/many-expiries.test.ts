/**
 * When very many keys expire at the same moment, none of them is visible afterwards, however many still have
 * to be deleted.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';

/** Deleting this many keys takes eight batches. */
const KEYS = 20_000;
const PIPELINE = 1_000;

test('when many keys expire at the same time, all of them are absent as soon as the first is', async (t) => {
  const cluster = await RealCluster.start(t);
  const redis = await RespConnection.open(cluster.address(await cluster.leader()).redisPort);
  t.after(() => redis.close());
  const names = Array.from({ length: KEYS }, (_, index) => `k${index}`);
  const inPieces = async (commandOf: (name: string) => readonly string[]): Promise<void> => {
    for (let first = 0; first < KEYS; first += PIPELINE) {
      await redis.pipeline(names.slice(first, first + PIPELINE).map(commandOf));
    }
  };
  await inPieces((name) => ['SET', name, 'v']);
  await redis.ask('SET', 'a lock', 'mine');
  const soonMs = String(Date.now() + 3_000);
  await inPieces((name) => ['PEXPIREAT', name, soonMs]);
  // This key sorts first, so it is deleted first.
  await redis.ask('PEXPIREAT', 'a lock', soonMs);
  await eventually('the lock is free', async () => {
    return (await redis.ask('SET', 'a lock', 'yours', 'NX')) === '+OK\r\n' ? true : undefined;
  });
  assert.equal(await redis.ask('EXISTS', ...names.slice(-1_000)), ':0\r\n');
  assert.equal(await redis.ask('INCR', `k${KEYS - 1}`), ':1\r\n');
  await eventually('all are deleted', async () => {
    return (await redis.ask('DBSIZE')) === ':2\r\n' ? true : undefined;
  });
  await cluster.assertSameState();
});
