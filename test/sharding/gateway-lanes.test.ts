import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RawClient, request } from '../../node/src/servers/resp/testing/raw-client.ts';
import { lines } from '../gateway/testing/resumption-scene.ts';
import {
  ask,
  type Cases,
  CROSSSLOT,
  invalidate,
  INVALIDATE_ALL,
  match,
  runCases,
  useResp3,
} from './testing/gateway-cases.ts';

const BY_SLOT = 'CONFIG SET pipeline-order slot';
const valueOf = (key: string): string => key.padEnd(100_000);

async function withRedis(port: number, run: (redis: Redis) => Promise<void>): Promise<void> {
  const redis = new Redis({ port, retryStrategy: () => null });
  try {
    await run(redis);
  } finally {
    redis.disconnect();
  }
}

const DIVIDED: Cases = {
  'commands with keys in several hash slots reply as one server does': async (client, { gateway }) => {
    await ask(client, 'MGET a b,MGET a {a}b', '*2,$-1,$-1,*2,$-1,$-1');
    assert.equal(await gateway.metric('divided_commands_total'), 1);
    await ask(client, 'MSET a 1 b 2 a 3 c 4,MGET c a missing b a', '+OK,*5,$1,4,$1,3,$-1,$1,2,$1,3');
    await ask(client, 'EXISTS a a b d,TOUCH a c d,DEL a a d b,UNLINK c d,DBSIZE', ':3,:2,:2,:1,:0');
    await match(client, 'MSET a 1 b,EXISTS a b', /^-.*\r\n:0\r\n$/);
    await ask(client, 'JSON.MSET a $ [1] b $ [2],JSON.MGET b c a [0],DEL a b', '+OK,*3,$1,2,$-1,$1,1,:2');
    await useResp3(client);
    await ask(client, 'SET b 1,MGET a b', '+OK,*2,_,$1,1');
  },
  'transactions, scripts, MSETNX and PXKV.ONCE stay atomic, and are refused': async (client) => {
    await match(client, 'MULTI,MSET a 1 b 1,EXEC', /CROSSSLOT .*\r\n$/);
    await client.ask(request('EVAL', "return redis.call('MSET', 'a', 1, 'b', 1)", '0'), lines(CROSSSLOT));
    const session = (await match(client, 'PXKV.SESSION OPEN', /\w{16}\r\n$/)).slice(-18, -2);
    await ask(
      client,
      `MSETNX a 1 b 1,PXKV.ONCE ${session} 1 MSET a 1 b 1,DBSIZE`,
      `${CROSSSLOT},${CROSSSLOT},:0`,
    );
  },
  'a setting restores the refusal': async (client) => {
    await ask(client, 'CONFIG SET cross-slot-commands refuse', '+OK');
    await ask(client, 'MSET a 1 b 1,INCR b,MGET a b,MGET a {a}x', `${CROSSSLOT},:1,${CROSSSLOT},*2,$-1,$-1`);
  },
  'the outcome is unknown only if one part failed and another has written': async (client, { other }) => {
    await ask(client, 'ACL SETUSER bob on >pw ~a +@all,AUTH bob pw', '+OK,+OK');
    for (const command of ['MSET b 1 d 1', 'DEL a b', 'MGET a b', 'EXISTS a b'])
      await match(client, command, /^-NOPERM .*\r\n$/);
    await match(client, 'MSET a 1 b 1', /^-UNKNOWNOUTCOME .*: NOPERM .*\r\n$/);
    await ask(other, 'MGET a b', '*2,$1,1,$-1');
    await match(client, 'DEL a b', /^-UNKNOWNOUTCOME .*\r\n$/);
  },
  'the reply mode and WATCH apply to the whole command': async (client, { other }) => {
    await ask(client, 'CLIENT REPLY SKIP,MSET a 1 b 1,EXISTS a b', ':2');
    await ask(client, 'CLIENT REPLY OFF,DEL a b,INCR a,MSET c 1 d 1,INCR b,CLIENT REPLY ON,DBSIZE', '+OK,:4');
    await ask(client, 'WATCH a,MGET a b,MULTI,INCR a,EXEC', '+OK,*2,$1,1,$1,1,+OK,+QUEUED,*1,:2');
    await ask(client, 'WATCH a,EXISTS a b', '+OK,:2');
    await ask(other, 'MSET a 1 b 1', '+OK');
    await ask(client, 'MULTI,INCR a,EXEC', '+OK,+QUEUED,*-1');
  },
  'all keys of a command are tracked, also after CLIENT CACHING YES': async (client, { other }) => {
    await useResp3(client);
    await ask(client, 'CLIENT TRACKING ON OPTIN,GET b,GET a', `+OK,_,${INVALIDATE_ALL},_`);
    await ask(client, 'CLIENT CACHING YES,MGET a b,MGET c d', '+OK,*2,_,_,*2,_,_');
    await ask(other, 'MSET c 1 d 1', '+OK');
    for (const key of ['a', 'b']) {
      await ask(other, `INCR ${key}`, ':1');
      await ask(client, '', invalidate(key));
    }
  },
  'each part runs once, wherever the links are cut': async (client, { links }) => {
    for (let frames = 1; frames <= 12; frames += 1) {
      links.framesUntilCut = frames;
      await ask(
        client,
        'MSET a 1 b 1 c 1,INCR a,MGET a b,DEL a b c d,EXISTS a b',
        '+OK,:2,*2,$1,2,$1,1,:3,:0',
      );
    }
    links.framesUntilCut = Number.POSITIVE_INFINITY;
  },
  'a command may have 100,000 keys, and large values': (_client, { gateway }) =>
    withRedis(gateway.port, async (redis) => {
      const keys = Array.from({ length: 100_000 }, (_, index) => `users::${index}`);
      assert.equal(await redis.mset(keys.flatMap((key, index) => [key, index])), 'OK');
      assert.deepEqual(
        await redis.mget(keys),
        keys.map((_, index) => String(index)),
      );
      assert.equal(await redis.del(keys), keys.length);
      const large = 'x'.repeat(3_000_000);
      await redis.mset('a', large, 'b', large);
      assert.ok((await redis.mget('b', 'a')).every((value) => value === large));
    }),
  'a reply that does not fit in the gateway is refused, and the connection goes on': async (client) => {
    await ask(client, 'SETRANGE a 19999999 x,SET b 1', ':20000000,+OK');
    await match(client, 'MGET a b,GET b', /^-OOM the reply does not fit .*\r\n\$1\r\n1\r\n$/);
  },
  'a command waits for a shard that is down, and never runs there after its client has left': async (
    client,
    { cluster, gateway, other },
  ) => {
    await cluster.shard(1).cluster.kill(0);
    await gateway.reaches(0, 'shard_available', '1');
    client.socket.end(lines('MSET b 1 a 1', 'INCR c'));
    await client.expectMatch(/^-UNKNOWNOUTCOME .*CLUSTERDOWN.*\r\n-CLUSTERDOWN .*\r\n$/);
    await client.expectClosed();
    other.send(lines('MGET a b c'));
    await gateway.reaches(1, 'waiting_connections');
    cluster.shard(1).cluster.restart(0);
    await ask(other, '', '*3,$-1,$1,1,$-1');
  },
};

const PIPELINES: Cases = {
  'with the order connection, a slowed pipeline is reported': async (client, { gateway, cluster }) => {
    await ask(client, 'INCR a,INCR b,INCR a', ':1,:1,:2');
    assert.equal(await gateway.metric('slowed_pipelines_total'), 0);
    await client.ask(lines('GET c', 'GET d').repeat(20), lines('$-1').repeat(40));
    assert.equal(await gateway.metric('slowed_pipelines_total'), 1);
    await gateway.logged(/warn .* is slow.*pipeline-order/);
    await eventually(
      () => 'the status of shard 0 names the gateway',
      async () => /"slowedGateways":\["/.test(JSON.stringify(await cluster.shard(0).cluster.status(0))),
    );
  },
  'with the order slot, a shard runs its requests while another stands still': async (
    client,
    { cluster, other },
  ) => {
    await ask(client, `${BY_SLOT},INCR a,INCR b`, '+OK,:1,:1');
    cluster.shard(1).cluster.signal(0, 'SIGSTOP');
    client.send(lines('INCR a', 'INCR b', 'INCR a', 'INCR b', 'PING', 'INCR b'));
    await eventually(
      () => 'shard 0 runs the requests before the barrier',
      async () => (await match(other, 'GET b', /\d\r\n\d\r\n$/)).endsWith('3\r\n'),
    );
    cluster.shard(1).cluster.signal(0, 'SIGCONT');
    await ask(client, '', ':2,:2,:3,:3,+PONG,:4');
  },
  'blocking commands and transactions are barriers': async (client, { other }) => {
    await ask(client, BY_SLOT, '+OK');
    await ask(client, 'INCR b,INCR d,BLPOP a 0,INCR b,INCR d,MULTI,INCR b,EXEC,INCR d,INCR b', ':1,:1');
    await ask(other, 'MGET b d,RPUSH a x', '*2,$1,1,$1,1,:1');
    await ask(client, '', '*2,$1,a,$1,x,:2,:2,+OK,+QUEUED,*1,:3,:3,:4');
  },
  'each request runs once, wherever the links are cut': async (client, { links }) => {
    await ask(client, BY_SLOT, '+OK');
    for (let frames = 1; frames <= 12; frames += 1) {
      links.framesUntilCut = frames;
      await ask(
        client,
        'INCR a,GET b,INCR b,GET a,INCR a,MGET a b,DEL a b',
        ':1,$-1,:1,$1,1,:2,*2,$1,2,$1,1,:2',
      );
    }
    links.framesUntilCut = Number.POSITIVE_INFINITY;
  },
  'EVALSHA finds the script of an earlier EVAL for another shard': (_client, { gateway }) =>
    withRedis(gateway.port, async (redis) => {
      await redis.config('SET', 'pipeline-order', 'slot');
      redis.defineCommand('count', { numberOfKeys: 1, lua: "return redis.call('INCR', KEYS[1])" });
      const replies = await redis
        .pipeline([
          ['count', 'a'],
          ['count', 'b'],
          ['count', 'a'],
        ])
        .exec();
      assert.deepEqual(replies, [
        [null, 1],
        [null, 1],
        [null, 2],
      ]);
    }),
  'a pipeline may be far longer than the buffers, and so may a reply': (_client, { gateway }) =>
    withRedis(gateway.port, async (redis) => {
      await redis.config('SET', 'pipeline-order', 'slot');
      const keys = Array.from({ length: 600 }, (_, index) => `key${index}`);
      await redis.pipeline(keys.map((key) => ['set', key, valueOf(key)])).exec();
      await redis.setrange('a', 39_999_999, 'x');
      const replies = (await redis.pipeline(['b', 'a', ...keys].map((key) => ['get', key])).exec()) ?? [];
      assert.deepEqual(
        replies.slice(0, 2).map(([, value]) => (value as string | null)?.length),
        [undefined, 40_000_000],
      );
      assert.ok(keys.every((key, index) => replies[index + 2]?.[1] === valueOf(key)));
    }),
  'the idle timeout spares a client that uses only some of its shards, and closes an idle one': async (
    client,
    { gateway, other },
  ) => {
    await ask(client, `${BY_SLOT},CONFIG SET timeout 1`, '+OK,+OK');
    await ask(client, 'GET b,GET a', '$-1,$-1');
    while (!other.socket.readableEnded) await ask(client, 'GET a,GET d', '$-1,$-1');
    await ask(client, 'GET a,GET b', '$-1,$-1');
    await client.expectClosed();
    const last = await RawClient.open(gateway.port);
    await last.ask(request('CONFIG', 'SET', 'timeout', '0'), '+OK\r\n');
    last.close();
  },
};

const SMALL_GATEWAY = ['--memory-limit=128MiB'];

test('a gateway divides commands by hash slot', (t) => runCases(t, DIVIDED, SMALL_GATEWAY));

test('a gateway runs pipelines in the order that is set', (t) => runCases(t, PIPELINES, SMALL_GATEWAY));
