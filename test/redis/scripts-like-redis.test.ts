/**
 * Sends scripts and functions to PaxosKV and to a real Redis, if one is installed. The replies must match
 * byte for byte.
 */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { StoreReplica } from '../../node/src/replica/testing/store-replica.ts';
import { REDIS, startRedis } from '../../node/src/servers/resp/testing/redis-server.ts';
import { runServer } from '../../node/src/servers/resp/testing/running-server.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const skip = existsSync(REDIS) ? false : `${REDIS} is not installed`;

const RESULTS = String.raw`
{1, 2.9, -2.9, -0.1, 2^53, 2^62, 'a\255', true, false, {}, nil, 3}
{{ok = 'a\r\nb'}, {err = 'MY error'}, {err = 'word'}, {ok = 1}, {double = 1.5}, {double = 1/0}, type}
{{big_number = '-123456789012345678901234567890'}, {verbatim_string = {format = 'md', string = 'a\nb'}}, {map = {a = true}}, {set = {a = 1}}}
{redis.error_reply('word'), redis.error_reply('-MY error\r\n'), redis.error_reply(1), redis.status_reply()}
{KEYS, ARGV, redis.sha1hex('\255'), redis.sha1hex(12), redis.replicate_commands(), redis.breakpoint()}
{redis.call('get', 'none'), 1}
{redis.call('hgetall', 'h'), redis.call('smembers', 's'), redis.call('zscore', 'z', 'm'), redis.call('type', 'h')}
{redis.call('zrange', 'z', 0, -1, 'withscores'), redis.call('xread', 'streams', 'x', 0), redis.call('lpop', 'none', 2)}
{redis.call('echo', 2^53), redis.call('echo', 0.5), redis.call('echo', 1/0), redis.call('PiNg'), redis.call('select', 0)}
{redis.pcall(), redis.pcall('nothing'), redis.pcall('get'), redis.pcall('get', {}), redis.pcall('get', 'h')}
{redis.pcall('multi'), redis.pcall('eval', '', 0), redis.pcall('script', 'flush')}
{redis.call('blmpop', 0, 1, 'none', 'left')}
{pcall(redis.call, 'get', 'h')}
{redis.acl_check_cmd('get', 'h'), pcall(redis.acl_check_cmd, 'nothing')}
redis.call('get', 'h')
redis.pcall('set', 'k', 1)
redis.pcall('publish', 'channel', 1)
redis.setresp(4)
redis.set_repl(9)
redis.log(9, 'text')
redis.log('text')
redis.sha1hex()
error('text')
error({err = 'MY error'})
error(true)
missing
1 + {}`
  .trim()
  .split('\n');

const SHEBANGS = ['#!lua', '#!lua\n', '#!js\n', '#!lua a=b\n', '#!lua flags=a\n', '#!lua flags=no-writes\n'];
const LIBRARY = `#!lua name=mine
redis.register_function{function_name = 'Read', description = 'reads', flags = {'allow-stale', 'no-writes'},
  callback = function(keys, args) return {redis.call('get', keys[1]), args} end}`;

const REQUESTS: readonly (readonly string[])[] = [
  ...['FLUSHALL', 'HSET h f v', 'SADD s m', 'ZADD z 1.5 m', 'XADD x 1-1 f v'].map((line) => line.split(' ')),
  ...['EVAL', 'EVAL_RO'].flatMap((name) => [
    ...RESULTS.flatMap((result) =>
      [2, 3].map((n) => [name, `redis.setresp(${n})\nreturn ${result}`, '1', 'k', 'v']),
    ),
    ...SHEBANGS.map((shebang) => [name, `${shebang}return redis.call('del', 'k')`, '0']),
    ...['x', '-1', '1'].map((count) => [name, 'return 1', count]),
  ]),
  ...[LIBRARY, LIBRARY, 'return', '#!lua name=a\n', '#!lua name=a\nerror()'].map((code) => [
    'FUNCTION',
    'LOAD',
    code,
  ]),
  ...`FCALL read 1 k v; FCALL_RO read 1 h; FCALL none 0; FCALL read x; FUNCTION LIST WITHCODE LIBRARYNAME M*; FUNCTION STATS;
    FUNCTION KILL; FUNCTION DELETE; FUNCTION DELETE mine; FUNCTION DELETE mine; SCRIPT LOAD return; SCRIPT FLUSH x;
    SCRIPT KILL; SCRIPT x; EVALSHA x 0; MULTI; SCRIPT FLUSH; EVAL return{1} 0; SCRIPT EXISTS x; EXEC`
    .split(';')
    .map((line) => line.trim().split(' ')),
];

async function connectBoth(t: TestContext): Promise<[ours: RespConnection, redis: RespConnection]> {
  const ours = await RespConnection.open((await runServer(t, new StoreReplica())).port);
  const redis = await RespConnection.open(await startRedis(t));
  t.after(() => [ours, redis].forEach((connection) => connection.close()));
  return [ours, redis];
}

for (const protocol of ['2', '3']) {
  test(`results and errors of scripts are those of a real Redis in RESP${protocol}`, { skip }, async (t) => {
    const requests = [['HELLO', protocol], ...REQUESTS];
    const [ours, redis] = await Promise.all((await connectBoth(t)).map((each) => each.pipeline(requests)));
    assert.match(redis?.at(-1) ?? '', /^\*3/);
    const compared = requests.map((request, index) => ({
      request,
      ours: ours?.[index],
      redis: redis?.[index],
    }));
    assert.deepEqual(
      compared.slice(1).filter((each) => each.ours !== each.redis),
      [],
    );
  });
}
