import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { test } from 'node:test';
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

const EXECABORT = '-EXECABORT Transaction discarded because of previous errors.';

const CASES: Cases = {
  'a pipeline alternates between shards without any move': async (client, { gateway }) => {
    const moves = await gateway.metric('moves_total');
    await ask(client, 'INCR a,INCR b,,PING,INCR a,GET b,RENAME a b', `:1,:1,+PONG,:2,$1,1,${CROSSSLOT}`);
    await ask(client, 'MULTI,INCR b,EXEC,MULTI,INCR a,EXEC', '+OK,+QUEUED,*1,:2,+OK,+QUEUED,*1,:3');
    await client.ask(
      request('SET', 'b', 'x'.repeat(3_000_000)) + request('GET', 'a'),
      lines('+OK', '$1', '3'),
    );
    assert.equal(await gateway.metric('moves_total'), moves);
  },
  'the user, database, name and reply mode follow the connection': async (client) => {
    await ask(client, 'ACL SETUSER ann on >pw ~a ~b +@all,AUTH ann pw,CLIENT SETNAME w', '+OK,+OK,+OK');
    await match(client, 'GET c,GET d', /^(-NOPERM .*\r\n){2}$/);
    await ask(client, 'INCR a,SELECT 1,INCR a,INCR b,MGET a b,DBSIZE', ':1,+OK,:1,:1,*2,$1,1,$1,1,:2');
    await ask(client, 'SELECT 0,CLIENT REPLY SKIP,INCR a,INCR b,INCR a', '+OK,:1,:3');
    await ask(client, 'CLIENT REPLY OFF,INCR b,DBSIZE,INCR a,CLIENT REPLY ON,INCR b', '+OK,:3');
    await ask(client, 'ACL SETUSER ann resetpass >new,INCR b,INCR a,CLIENT GETNAME', '+OK,:4,:5,$1,w');
    await ask(client, 'SELECT 1,FLUSHALL,RESET,GET a,GET c', '+OK,+OK,+RESET,$-1,$-1');
  },
  'a transaction goes to the shard of its first key': async (client) => {
    for (const key of ['b', 'a', 'c', 'd']) {
      await ask(client, 'MULTI,PING', '+OK,+QUEUED');
      await ask(client, `INCR ${key}`, '+QUEUED');
      await ask(client, 'EXEC', '*2,+PONG,:1');
    }
    await match(client, 'MULTI,INCR a,INCR b,EXEC', /CROSSSLOT .*\r\n$/);
    await match(client, 'MULTI,FLUSHDB', /-CROSSSLOT 'flushdb' .* outside of MULTI\r\n$/);
    await ask(client, 'INCR b,EXEC,INCR a,INCR b', `+QUEUED,${EXECABORT},:2,:2`);
  },
  'a transaction that only reads obeys its shard and WATCH': async (client, { other }) => {
    await ask(client, 'INCR a,INCRBY b 2', ':1,:2');
    await ask(client, 'MULTI,GET b,EXEC,MULTI,GET a,EXEC', '+OK,+QUEUED,*1,$1,2,+OK,+QUEUED,*1,$1,1');
    await match(client, 'MULTI,GET a,GET b,EXEC', /CROSSSLOT .*\r\n$/);
    await ask(client, 'WATCH b,GET a', '+OK,$1,1');
    await ask(other, 'INCR b', ':3');
    await ask(client, 'MULTI,GET b,EXEC', '+OK,+QUEUED,*-1');
  },
  'WATCH outlasts requests to another shard': async (client, { other }) => {
    await ask(client, 'WATCH a,GET b,MULTI,INCR a,EXEC', '+OK,$-1,+OK,+QUEUED,*1,:1');
    await ask(client, 'WATCH a,WATCH b,GET b', `+OK,${CROSSSLOT},$-1`);
    await ask(other, 'INCR a', ':2');
    await ask(client, 'MULTI,INCR a,EXEC', '+OK,+QUEUED,*-1');
    await ask(client, 'WATCH b,MULTI,INCR b,EXEC', '+OK,+OK,+QUEUED,*1,:1');
    await match(client, 'WATCH b,MULTI,INCR a,EXEC', /CROSSSLOT .*\r\n$/);
  },
  'commands cover all shards': async (client) => {
    await ask(client, 'RANDOMKEY,SET a 1,RANDOMKEY,RANDOMKEY', '$-1,+OK,$1,a,$1,a');
    await ask(client, 'SET b 1,DBSIZE,KEYS *', '+OK,:2,*2,$1,b,$1,a');
    await ask(client, `SCAN 0,SCAN ${2 ** 48}`, `*2,$15,${2 ** 48},*1,$1,b,*2,$1,0,*1,$1,a`);
    await ask(client, `SCAN ${2 ** 50},SCAN x`, '-ERR invalid cursor,-ERR invalid cursor');
    await ask(client, 'READONLY,DBSIZE,SCAN 0,READWRITE', `+OK,:2,*2,$15,${2 ** 48},*1,$1,b,+OK`);
    await ask(client, 'FLUSHDB NOW,FLUSHDB,DBSIZE', '-ERR syntax error,+OK,:0');
    const session = (await match(client, 'PXKV.SESSION OPEN', /\w{16}\r\n$/)).slice(-18, -2);
    const once = ['1 INCR a', '1 INCR a', '2 INCR b'].map((rest) => `PXKV.ONCE ${session} ${rest}`);
    await ask(client, once.join(','), ':1,:1,:1');
  },
  'scripts and functions are available at every shard': async (client) => {
    const [one, two] = ['return 1', 'return 2'].map((text) => hash('sha1', text));
    await ask(client, 'EVAL "return 1" 1 a,SCRIPT LOAD "return 2"', `:1,$40,${two}`);
    await ask(
      client,
      `SCRIPT EXISTS ${one} ${two},MULTI,EVALSHA ${one} 1 b,EXEC`,
      '*2,:0,:1,+OK,+QUEUED,*1,:1',
    );
    await match(client, `SCRIPT FLUSH,EVALSHA ${one} 1 a`, /^\+OK\r\n-NOSCRIPT .*\r\n$/);
    const library = `#!lua name=l\nredis.register_function('f', function() return 7 end) --${'x'.repeat(100_000)}`;
    await client.ask(request('FUNCTION', 'LOAD', library), lines('$1', 'l'));
    await ask(client, 'FCALL f 1 a,FCALL f 1 b', ':7,:7');
  },
  'each request runs once, wherever the links are cut': async (client, { links }) => {
    // The script declares no key, so it is redirected, with writes in flight before and behind it.
    const script = request('EVAL', "return redis.call('INCR', 'a')", '0');
    const requests =
      lines('FLUSHDB', 'INCR b') + script + lines('INCR b', 'MULTI', 'INCR a', 'EXEC', 'KEYS *');
    for (let frames = 1; frames <= 14; frames += 1) {
      links.framesUntilCut = frames;
      client.send(requests);
      await ask(client, 'GET b', '+OK,:1,:1,:2,+OK,+QUEUED,*1,:2,*2,$1,b,$1,a,$1,2');
    }
    links.framesUntilCut = Number.POSITIVE_INFINITY;
  },
  'a tracking client gets the invalidations of a shard that it has left': async (
    client,
    { other, links },
  ) => {
    await useResp3(client);
    await ask(client, 'CLIENT TRACKING ON,GET b', '+OK,_');
    await ask(client, 'GET a', `${INVALIDATE_ALL},_`);
    await ask(other, 'INCR b', ':1');
    await ask(client, '', invalidate('b'));
    links.cut();
    await ask(client, '', `${INVALIDATE_ALL},${INVALIDATE_ALL}`);
  },
  'the target of a REDIRECT gets the invalidations of all shards': async (client, { other }) => {
    const id = (await match(other, 'CLIENT ID', /^:\d+\r\n$/)).slice(1, -2);
    const message = '*3,$7,message,$20,__redis__:invalidate';
    await match(other, 'SUBSCRIBE __redis__:invalidate', /:1\r\n$/);
    await match(client, 'CLIENT TRACKING ON REDIRECT 1', /^-ERR The client ID .* does not exist\r\n$/);
    await ask(client, `CLIENT TRACKING ON REDIRECT ${id},GET b,GET a,GET d`, '+OK,$-1,$-1,$-1');
    await ask(other, '', `${message},$-1`);
    for (const key of ['a', 'b', 'd']) {
      await ask(client, `INCR ${key}`, ':1');
      await ask(other, '', `${message},*1,$1,${key}`);
    }
  },
  'a RESP3 subscriber to notifications uses all shards, and misses none after a failure': async (
    client,
    { other, links },
  ) => {
    await useResp3(client);
    await match(client, 'SUBSCRIBE __keyevent@0__:del', /:1\r\n$/);
    await ask(client, 'CONFIG SET notify-keyspace-events Eg,INCR a,INCR b,INCR d', '+OK,:1,:1,:1');
    await ask(client, 'CLIENT REPLY SKIP,DEL a', '>3,$7,message,$18,__keyevent@0__:del,$1,a');
    for (const key of ['b', 'd']) {
      links.cut();
      await ask(other, `DEL ${key}`, ':1');
      await ask(client, '', `>3,$7,message,$18,__keyevent@0__:del,$1,${key}`);
    }
    await ask(client, 'CONFIG SET notify-keyspace-events "",INCR d', '+OK,:1');
  },
  'the idle timeout spares a client until its subscription at another shard ends': async (
    client,
    { gateway, other },
  ) => {
    await useResp3(client);
    await ask(client, 'SUBSCRIBE n,INCR a', '>3,$9,subscribe,$1,n,:1,:1');
    await ask(other, 'CONFIG SET timeout 1,INCR a', '+OK,:2');
    await other.expectClosed();
    await ask(client, 'UNSUBSCRIBE,INCR a', '>3,$11,unsubscribe,$1,n,:0,:3');
    await client.expectClosed();
    const last = await RawClient.open(gateway.port);
    await ask(last, 'CONFIG SET timeout 0,QUIT', '+OK,+OK');
    last.close();
  },
  'BCAST covers a shard that the client has never used': async (client, { other }) => {
    await useResp3(client);
    await ask(client, 'CLIENT TRACKING ON BCAST', `+OK,${INVALIDATE_ALL}`);
    await ask(other, 'INCR a', ':1');
    await ask(client, '', invalidate('a'));
  },
  'a RESP3 subscriber misses nothing while it uses another shard': async (client, { other, links }) => {
    await useResp3(client);
    await ask(client, 'SUBSCRIBE n,INCR a', '>3,$9,subscribe,$1,n,:1,:1');
    links.cut();
    await match(other, 'PUBLISH n x', /^:\d\r\n$/);
    await ask(client, '', '>3,$7,message,$1,n,$1,x');
    await ask(
      client,
      'INCR a,SSUBSCRIBE a,UNSUBSCRIBE',
      ':2,>3,$10,ssubscribe,$1,a,:1,>3,$11,unsubscribe,$1,n,:0',
    );
    await ask(other, 'SPUBLISH a y', ':1');
    await ask(client, '', '>3,$8,smessage,$1,a,$1,y');
  },
  'the requests before a half-close run, and those after QUIT do not': async (client, { other }) => {
    await ask(other, 'INCR b,QUIT,INCR a', ':1,+OK');
    await other.expectClosed();
    client.socket.end(lines('INCR a', 'INCR b', 'DBSIZE'));
    await ask(client, '', ':1,:2,:2');
    await client.expectClosed();
  },
  'a shard that is down stops only the connections that need it': async (
    client,
    { cluster, gateway, other },
  ) => {
    await ask(client, 'INCR a,INCR b', ':1,:1');
    await cluster.shard(0).cluster.kill(0);
    await gateway.reaches(0, 'shard_available', '0');
    other.send(lines('INCR b', 'INCR a'));
    await gateway.reaches(1, 'waiting_connections');
    await ask(client, 'PING,INCR a', '+PONG,:2');
    cluster.shard(0).cluster.restart(0);
    await ask(other, '', ':2,:3');
  },
};

test('a gateway presents two shards as one server', (t) => runCases(t, CASES));
