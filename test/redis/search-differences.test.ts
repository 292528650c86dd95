/**
 * Minimal examples of the differences in matching that `docs/reference/search.md` lists. With
 * `PAXOSKV_TEST_REDIS_MODULES`, each test also prints the reply of that Redis, which varies by release.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Caller } from '../../node/src/kv/testing/caller.ts';
import { foundKeys } from '../../node/src/kv/testing/searches.ts';
import { startRedisProgram } from '../../node/src/servers/resp/testing/redis-server.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const PROGRAM = process.env['PAXOSKV_TEST_REDIS_MODULES'];
const SCHEMA =
  't TEXT u TEXT NOSTEM s TEXT WITHSUFFIXTRIE g TAG v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2';

type Example = readonly [writes: string, query: string, keys: string, options?: string];

const EXAMPLES: readonly Example[] = [
  ['HSET a t x\ny', 'y', 'a'],
  ['HSET a u run', '@u:running', ''],
  ['HSET a t running', 'runs -runs', ''],
  ['HSET a t x.the.y', '"x the y"', 'a'],
  ['HSET a t x\\.y', '"x\\.y"', 'a'],
  ['HSET a t x-1', '"x-1"', 'a', 'DIALECT 1'],
  ['HSET a t x u y', '"x y"', ''],
  ['HSET a t y.x u x.y', '@t:"x y"', ''],
  ['HSET a t x.y', 'x\\y', ''],
  ['HSET a t x\\-y', 'x\\\\\\-y', ''],
  ['HSET a g x-y', '@g:{x\\\\\\-y*}', ''],
  ['HSET a t x', '-y 42', ''],
  ['HSET a t x; HSET b t y; RENAME a b', 'y', ''],
  ['HSET a t blue', '*ue', 'a'],
  ['HSET a t y', 'x | the | y', 'a'],
  ['HSET a t y', '@g:{x} | y', 'a', 'DIALECT 1'],
  ['HSET a t y', '@g:{x} | @t:y', 'a', 'DIALECT 1'],
  ['HSET a t x.y; HSET b t y; HSET c u x.y', 'y -@t:x', 'bc'],
  ['HSET a t x.y; HSET b t y; HSET c t y u x', 'y -x', 'bc', 'INFIELDS 1 t'],
  ['HSET a t x.y; HSET b t x; HSET c t z', 'x (z | (x -y))', 'b'],
  ['HSET a t x.y v 0000', '((x z | y) (x z | y))=>[KNN 1 @v $v]', 'a'],
  ['HSET a t x v 0000', '(the)=>[KNN 1 @v $v]', ''],
];

for (const [writes, query, keys, options = 'DIALECT 2 PARAMS 2 v 0000'] of EXAMPLES) {
  test(`after ${JSON.stringify(writes)}, ${query} finds ${keys || 'nothing'}`, async (t) => {
    const commands = [`FT.CREATE idx SCHEMA ${SCHEMA}`, ...writes.split('; ')].map((line) => line.split(' '));
    const caller = new Caller();
    for (const [name = '', ...args] of commands) caller.words(name, ...args);
    assert.equal((foundKeys(caller, query, ...options.split(' ')) as string[]).toSorted().join(''), keys);
    if (PROGRAM === undefined) return;
    const redis = await RespConnection.open(await startRedisProgram(t, PROGRAM));
    t.after(() => redis.close());
    await redis.pipeline(commands);
    const reply = await redis.ask('FT.SEARCH', 'idx', query, 'NOCONTENT', ...options.split(' '));
    t.diagnostic(`Redis replies ${JSON.stringify(reply)}`);
  });
}
