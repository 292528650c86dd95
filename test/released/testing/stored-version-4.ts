/** What a release stores from 0.3.0 on, in addition to `stored-types.ts`. */
import assert from 'node:assert/strict';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import type { RealCluster } from '../../testing/real-cluster.ts';
import { RespConnection } from '../../testing/resp-connection.ts';
import { requests } from './redis-program.ts';
import { snapshotStateOf } from './stored-state.ts';

/** The part of a directory that the writes are meant for. It is the prefix of their keys. */
export type Part = 'snapshot' | 'tail';

/** A directory that has its whole log has no data in its snapshot. */
export const partsOf = (kept: string): Part[] => (kept === 'log-alone' ? ['tail'] : ['snapshot', 'tail']);

/** Each database is a cache that has room for fewer than `CACHED_KEYS` keys. */
export const CACHES: Readonly<Record<Part, Readonly<Record<number, string>>>> = {
  snapshot: { 3: 'allkeys-lru', 4: 'volatile-ttl' },
  tail: { 5: 'allkeys-lfu', 6: 'allkeys-random' },
};
export const CACHED_KEYS = 30;
export const CACHE_BYTES = '8000';

const YEAR_2100_MS = 4_102_444_800_000;
/** A request of this size is uploaded in pieces. */
const UPLOADED_BYTES = 1_500_000;
/** An upload of this size takes enough slots for a snapshot to fall between them. */
const SLOW_UPLOAD_BYTES = 12_000_000;
/** A transaction with this many commands is packed. */
const PACKED_COMMANDS = 40_000;

/** The text compresses well, and its period of 11 bytes reveals pieces that are out of order. */
const longText = (bytes: number): string => ''.padEnd(bytes, 'abcdefghijk');

async function send(connection: RespConnection, program: string): Promise<void> {
  for (const line of requests(program))
    assert.doesNotMatch((await connection.ask(...line.split(' '))) ?? '-lost', /^-/m, line.slice(0, 80));
}

export async function post(cluster: RealCluster, index: number, route: string): Promise<void> {
  const response = await fetch(`http://127.0.0.1:${cluster.address(index).adminPort}${route}`, {
    method: 'POST',
  });
  assert.ok(response.ok, await response.text());
}

export async function storeVersion4(cluster: RealCluster, index: number, part: Part): Promise<void> {
  const connection = await RespConnection.open(cluster.address(index).redisPort);
  await send(
    connection,
    `SELECT 14 | RPUSH ${part}:swapped a b | SWAPDB 14 15 | SELECT 1 | SET ${part}:moved x | MOVE ${part}:moved 2
    SET ${part}:uploaded ${longText(UPLOADED_BYTES)} | APPEND ${part}:uploaded end
    SETRANGE ${part}:long 9000000 end | SETRANGE ${part}:long 4090 across-pieces
    RPUSH ${part}:elements a ${longText(200_000)} | HSETEX ${part}:hash PXAT ${YEAR_2100_MS} FIELDS 2 a 1 b 2
    HGETDEL ${part}:hash FIELDS 1 a | MSETEX 2 ${part}:a 1 ${part}:b 2 PXAT ${YEAR_2100_MS}
    SET ${part}:a 3 IFEQ 1 | DELIFEQ ${part}:b 2 | ACL SETUSER ${part} on >secret ~* +@all db=1,2
    MULTI | SELECT 2 | INCR ${part}:selected | SELECT 1 | EXEC | MULTI`,
  );
  await connection.pipeline(Array.from({ length: PACKED_COMMANDS }, () => ['INCR', `${part}:packed`]));
  await send(connection, 'EXEC');
  await rollBack(connection, part);
  await evict(connection, part);
  await countSubscriber(cluster.address(index).redisPort, connection, part);
  await post(cluster, index, '/v1/content-checks');
  connection.close();
}

async function rollBack(connection: RespConnection, part: Part): Promise<void> {
  const writes = `SET ${part}:undone x | SETRANGE ${part}:long 5000 x | LPOP ${part}:elements | SWAPDB 1 2`;
  const calls = requests(writes).map((line) => `redis.call('${line.replaceAll(' ', "', '")}')`);
  const endless = ['EVAL', `${calls.join(' ')} while true do end`, '0'];
  await send(
    connection,
    `CONFIG SET work-budget 2000000 | MULTI | PXKV.ROLLBACKONERROR | ${writes} | INCRBY n x`,
  );
  assert.match((await connection.ask('EXEC')) ?? '', /^-EXECABORT .*rolled back/);
  assert.match((await connection.ask(...endless)) ?? '', /budget of \d+ steps/);
  await send(connection, `MULTI | ${writes}`);
  await connection.ask(...endless);
  assert.match((await connection.ask('EXEC')) ?? '', /^-EXECABORT .*rolled back/);
  await send(connection, 'CONFIG SET work-budget 3000000000');
}

async function evict(connection: RespConnection, part: Part): Promise<void> {
  for (const [database, policy] of Object.entries(CACHES[part])) {
    await send(
      connection,
      `CONFIG SET db${database}-maxmemory ${CACHE_BYTES} db${database}-maxmemory-policy ${policy} | SELECT ${database}`,
    );
    for (let key = 0; key < CACHED_KEYS; key += 1)
      await send(connection, `SET ${part}:cached:${key} ${longText(1000)} PXAT ${YEAR_2100_MS + key}`);
  }
}

async function countSubscriber(port: number, connection: RespConnection, part: Part): Promise<void> {
  const subscriber = await RespConnection.open(port);
  await subscriber.ask('SUBSCRIBE', part);
  await send(connection, 'SELECT 1');
  const script = `return redis.call('INCRBY', '${part}:receivers', redis.call('PUBSUB', 'NUMSUB', '${part}')[2])`;
  await eventually(
    'a script sees the subscriber',
    async () => (await connection.ask('EVAL', script, '0')) === ':1\r\n',
  );
  subscriber.close();
}

/** Leaves the first pieces of an upload in the newest snapshot, and the others in the log after it. */
export async function snapshotDuringUpload(cluster: RealCluster, index: number): Promise<void> {
  const connection = await RespConnection.open(cluster.address(index).redisPort);
  const applied = async (): Promise<number> =>
    (await cluster.status(index))?.applied ?? assert.fail('the replica does not respond');
  await eventually('a snapshot contains a part of an upload', async () => {
    const before = await applied();
    const written = connection.ask('SET', 'across the snapshot', longText(SLOW_UPLOAD_BYTES));
    // A pause between these requests could miss the whole upload.
    while ((await applied()) < before + 2);
    await post(cluster, index, '/v1/snapshot');
    assert.equal(await written, '+OK\r\n');
    const { applier } = await snapshotStateOf(cluster.directoryOf(index));
    const received = applier.store.state.uploads.receivedBytes();
    return received > 0 && received < SLOW_UPLOAD_BYTES;
  });
  connection.close();
}
