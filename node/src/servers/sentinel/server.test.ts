import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { ConnectionLimiter } from '../../../lib/net/connection-limits.ts';
import type { ReplicaStatus } from '../../replica/replica-api.ts';
import { RawClient } from '../resp/testing/raw-client.ts';
import { freePort } from '../../../lib/net/free-port.ts';
import { SentinelServer, type SentinelServerOptions } from './server.ts';
import { StoreReplica } from '../../replica/testing/store-replica.ts';
import { MasterAgreement } from './master-agreement.ts';
import type { Endpoint } from './named-master.ts';

const MEMBERS = [1, 2].map((id) => ({
  id,
  voter: true,
  connected: true,
  addresses: { host: `kv${id}`, redisPort: 6379 },
}));

async function serve(
  t: TestContext,
  options: Partial<SentinelServerOptions> & { masterAddress?: Endpoint | undefined } = {},
  hasLeader = true,
): Promise<number> {
  const status = { id: 1, leader: hasLeader ? 2 : undefined, ready: hasLeader, members: MEMBERS };
  const listenPort = await freePort();
  const server = new SentinelServer({
    replica: { status: () => status as unknown as ReplicaStatus },
    masterName: 'm',
    agreement: new MasterAgreement({
      replica: new StoreReplica(),
      queries: { peers: [], ask: () => {}, handle: () => {} },
      sentinel: { masterAddress: options.masterAddress },
      clock: () => performance.now(),
    }),
    portOffset: 20_000,
    sentinels: undefined,
    listenHost: '127.0.0.1',
    listenPort,
    passwords: undefined,
    tls: undefined,
    limiter: new ConnectionLimiter(),
    observer: () => {},
    ...options,
  });
  assert.ifError(await new Promise((resolve) => server.listen(resolve)));
  t.after(() => server.close(() => {}));
  return listenPort;
}

/** Sends the requests, half-closes the connection, and returns all replies with spaces for line ends. */
async function exchange(port: number, ...requests: readonly string[]): Promise<string> {
  const socket = connect(port, '127.0.0.1');
  await once(socket, 'connect');
  socket.end(requests.map((request) => `${request}\r\n`).join(''));
  return (await text(socket)).replaceAll('\r\n', ' ').trim();
}

test('it describes the master, its replicas and the other Sentinels', async (t) => {
  const port = await serve(t);
  for (const [request, reply] of [
    ['SENTINEL get-master-addr-by-name m', /^\*2 \$3 kv2 \$4 6379$/],
    ['SENTINEL get-master-addr-by-name other', /^\*-1$/],
    ['SENTINEL MASTER other', /^-ERR No such master with that name$/],
    ['SENTINEL MASTERS', /^\*1 .* ip \$3 kv2 .* flags \$6 master .* num-other-sentinels \$1 1 /],
    ['SENTINEL REPLICAS m', /^\*1 .* ip \$3 kv1 .* flags \$5 slave /],
    ['SENTINEL SENTINELS m', /^\*1 .* ip \$3 kv2 \$4 port \$5 26379 .* flags \$8 sentinel$/],
    ['SENTINEL CKQUORUM m', /^\+OK 2 usable/],
    ['SENTINEL MASTER', /^-ERR wrong number of arguments for 'sentinel\|master'/],
    ['SENTINEL FAILOVER m', /^-ERR SENTINEL FAILOVER is not supported: the cluster elects/],
    ['SENTINEL constructor', /^-ERR unknown subcommand 'constructor'/],
    ['ROLE', /^\*2 \$8 sentinel \*1 \$1 m$/],
    ['INFO', /redis_mode:sentinel .* master0:name=m,status=ok,address=kv2:6379,slaves=1,sentinels=2/],
    ['HELLO 3\r\nSENTINEL MASTER m', /^%6 .* mode \$8 sentinel .* %10 \$4 name \$1 m /],
    ['CLIENT SETNAME a\r\nCLIENT GETNAME\r\nQUIT\r\nPING', /^\+OK \$1 a \+OK$/],
    ['CLIENT TRACKING ON OPTIN\r\nCLIENT NO-EVICT on\r\nCLIENT NO-TOUCH OFF', /^\+OK \+OK \+OK$/],
    ['CLIENT NO-EVICT maybe\r\nCLIENT TRACKING', /^-ERR syntax error -ERR wrong number/],
    ['GET key', /^-ERR unknown command 'GET': this is the Sentinel port/],
    [
      'SUBSCRIBE a\r\nPING\r\nROLE',
      /^\*3 \$9 subscribe \$1 a :1 \*2 \$4 pong \$0 {2}-ERR Can't execute 'role'/,
    ],
    ['PSUBSCRIBE a\r\nPUNSUBSCRIBE\r\nPING', /punsubscribe \$1 a :0 \+PONG$/],
  ] as const)
    assert.match(await exchange(port, request), reply, request);
});

test('without a leader it answers with an error, unless it has a fixed address', async (t) => {
  const ask = 'SENTINEL get-master-addr-by-name m';
  assert.match(await exchange(await serve(t, {}, false), ask, 'SENTINEL MASTERS'), /^-IDONTKNOW .* \*0$/);
  const fixed = await serve(t, { masterAddress: { host: 'all', port: 7 } }, false);
  assert.equal(await exchange(fixed, ask, 'SENTINEL SENTINELS m'), '*2 $3 all $1 7 *0');
});

test('configured addresses are listed instead of the members', async (t) => {
  const sentinels = [{ host: 'all', port: 8 }];
  for (const masterAddress of [undefined, { host: 'all', port: 7 }]) {
    const port = await serve(t, { masterAddress, sentinels });
    const reply = await exchange(port, 'SENTINEL SENTINELS m');
    assert.match(reply, /^\*1 .* ip \$3 all \$4 port \$1 8 .* flags \$8 sentinel$/);
  }
});

test('the failover detector of ioredis learns of a switch later than other subscribers', async (t) => {
  let status = { id: 1, leader: 2, ready: true, members: MEMBERS };
  const port = await serve(t, { replica: { status: () => status as unknown as ReplicaStatus } });
  const subscribe = async (library: string): Promise<RawClient> => {
    const client = await RawClient.open(port);
    t.after(() => client.close());
    await client.ask(`CLIENT SETINFO LIB-NAME ${library}\r\n`, '+OK\r\n');
    await client.ask(
      'SUBSCRIBE +switch-master\r\n',
      '*3\r\n$9\r\nsubscribe\r\n$14\r\n+switch-master\r\n:1\r\n',
    );
    return client;
  };
  const [detector, other] = [await subscribe('ioredis'), await subscribe('jedis')];
  status = { ...status, leader: 1, members: MEMBERS.slice(0, 1) };
  const message = '*3\r\n$7\r\nmessage\r\n$14\r\n+switch-master\r\n$19\r\nm kv2 6379 kv1 6379\r\n';
  await other.ask('', message);
  await detector.ask('PING\r\n', '*2\r\n$4\r\npong\r\n$0\r\n\r\n');
  await detector.ask('', message);
});

test('a long pipeline is answered completely', async (t) => {
  const replies = await exchange(await serve(t), ...Array.from({ length: 5_000 }, () => 'SENTINEL MASTERS'));
  assert.equal(replies.split('num-slaves').length - 1, 5_000);
});

test('requests, subscriptions and connections are limited', async (t) => {
  const port = await serve(t);
  for (const request of ['*11\r\n$4', '*2\r\n$4\r\nPING\r\n$99999', `PING ${'x'.repeat(9_000)}`])
    assert.match(await exchange(port, request, 'PING'), /^-ERR request is too large[^+]*$/);
  assert.match(await exchange(port, '*1\r\nPING'), /^-ERR Protocol error/);
  const many = Array.from({ length: 65 }, (_, index) => `SUBSCRIBE ${index}`);
  assert.match(await exchange(port, ...many), /:64 -ERR a connection .* 64 subscriptions/);

  const small = await serve(t, { limiter: new ConnectionLimiter(4) });
  const first = await RawClient.open(small);
  t.after(() => first.close());
  await first.ask('PING\r\n', '+PONG\r\n');
  assert.equal(await exchange(small, 'PING'), '-ERR max number of clients reached');
});
