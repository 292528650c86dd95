/** What a release stores from 0.2.0 on, in addition to `stored-data.ts`. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import type { TestContext } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import type { RealCluster } from '../../testing/real-cluster.ts';
import { RespConnection } from '../../testing/resp-connection.ts';

const YEAR_2100_MS = '4102444800000';
/** More than fit into the record of a key. */
const LARGE_ELEMENTS = 600;
const LOADED = "return redis.call('LLEN', 'list')";
const EVALUATED = "return redis.call('INCRBY', 'by script', ARGV[1] or 0)";
const LIBRARY = `#!lua name=stored
redis.register_function{function_name='members', flags={'no-writes'}, callback=function() return redis.call('SCARD', 'set') end}
redis.register_function('note', function(keys, args) return redis.call('RPUSH', keys[1], args[1]) end)`;

const sha1 = (text: string): string => createHash('sha1').update(text).digest('hex');
const elements = Array.from({ length: LARGE_ELEMENTS }, (_, index) => String(index));
const pairs = elements.flatMap((element) => [element, `e${element}`]);

const WRITES: readonly (readonly string[])[] = [
  ...`RPUSH list a b c, SADD set a b, SADD integers 1 2, ZADD zset 0.1 a -inf b, HSET hash a 1 b 2,
    HPEXPIREAT hash ${YEAR_2100_MS} FIELDS 1 b, PEXPIREAT list ${YEAR_2100_MS}, SETBIT bitmap 77 1, PFADD counter a b c,
    GEOADD places 13.4 52.5 berlin, XADD stream 1-1 a 1, XADD stream 2-1 a 2, XADD stream * a 3, XDEL stream 2-1,
    XGROUP CREATE stream group 0, XREADGROUP GROUP group consumer COUNT 1 STREAMS stream >,
    XGROUP CREATE awaited:stream group $ MKSTREAM, CONFIG SET slowlog-max-len 64, PUBLISH channel message,
    ACL SETUSER writer on >secret ~by* &news +@all -@dangerous (%R~list +llen), ACL SETUSER disabled off`
    .split(/,\s+/)
    .map((line) => line.split(' ')),
  ['RPUSH', 'large:list', ...elements],
  ['SADD', 'large:set', ...pairs],
  ['SPOP', 'large:set', '3'],
  ['ZADD', 'large:zset', ...pairs],
  ['HSET', 'large:hash', ...pairs],
  ['PFADD', 'large:counter', ...pairs],
  ['EVAL', `for i = 1, ${LARGE_ELEMENTS} do redis.call('XADD', 'large:stream', i, 'f', i) end`, '0'],
  ['SCRIPT', 'LOAD', LOADED],
  ['EVAL', EVALUATED, '0', '2'],
  ['FUNCTION', 'LOAD', LIBRARY],
  ['FCALL', 'note', '1', 'by function', 'a'],
];

export async function storeTypes(cluster: RealCluster, index: number): Promise<void> {
  const connection = await RespConnection.open(cluster.address(index).redisPort);
  const ask = async (...words: readonly string[]): Promise<string> =>
    (await connection.ask(...words)) ?? '-lost';
  for (const words of WRITES) assert.doesNotMatch(await ask(...words), /^-/, words.slice(0, 3).join(' '));

  assert.equal(await ask('AUTH', 'writer', 'secret'), '+OK\r\n');
  assert.equal(await ask('SET', 'by user', 'x'), '+OK\r\n');
  assert.match(await ask('EVAL', "return redis.call('SET', 'forbidden', 'x')", '0'), /^-/);
  connection.close();
}

export const BLOCKED_CLIENTS = [
  ['BLPOP', 'awaited:list', '0'],
  ['BZPOPMIN', 'awaited:zset', '0'],
  ['XREADGROUP', 'GROUP', 'group', 'consumer', 'BLOCK', '0', 'STREAMS', 'awaited:stream', '>'],
] as const;

/** The clients stay blocked until the replica exits. */
export async function blockClients(t: TestContext, cluster: RealCluster, index: number): Promise<void> {
  for (const words of BLOCKED_CLIENTS) {
    const before = (await cluster.status(index))?.applied ?? 0;
    const connection = await RespConnection.open(cluster.address(index).redisPort);
    t.after(() => connection.close());
    void connection.ask(...words);
    await eventually(
      `${words[0]} is in the log`,
      async () => ((await cluster.status(index))?.applied ?? 0) > before,
    );
  }
}

/**
 * Requests that show the scripts, functions, users and settings. The last ones are sent as the user `writer`.
 */
export const DEFINITION_READS: readonly (readonly string[])[] = [
  ['SCRIPT', 'EXISTS', sha1(LOADED), sha1(EVALUATED)],
  ['EVALSHA_RO', sha1(LOADED), '0'],
  ['FUNCTION', 'LIST', 'WITHCODE'],
  ['FCALL_RO', 'members', '0'],
  ['CONFIG', 'GET', 'slowlog-max-len'],
  ['XPENDING', 'stream', 'group'],
  ['HPEXPIRETIME', 'hash', 'FIELDS', '2', 'a', 'b'],
  // The data of 0.2.0 contains a transaction that was cut short, and scripts that were rolled back.
  ['MGET', 'before the cut', 'copies before the cut', 'behind the cut', 'undone', 'forbidden'],
  ['ACL', 'LIST'],
  ['AUTH', 'writer', 'secret'],
  ['GET', 'by user'],
  ['LLEN', 'list'],
  ['GET', 'empty'],
];
