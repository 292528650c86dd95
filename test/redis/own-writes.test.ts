/** What a tracking client is told about the keys that it both reads and writes, compared with Redis. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { REDIS, startRedis } from '../../node/src/servers/resp/testing/redis-server.ts';
import { PushClient } from '../testing/push-client.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { type RespConnection, valueOf } from '../testing/resp-connection.ts';
import { needs, startReference } from './newer-commands/testing/comparison.ts';

type Words = readonly string[];

/** The commands before `;` are requests of their own. */
const ORDERS = ['GET INCR', 'INCR GET', 'GET INCR GET', 'INCR GET INCR', 'GET;INCR GET', 'GET;INCR'];

const CALL_EACH = 'for _, name in ipairs(ARGV) do redis.call(name, KEYS[1]) end';
const LIBRARY = `#!lua name=calls\nredis.register_function('each', function(KEYS, ARGV) ${CALL_EACH} end)`;

/** Each returns the requests that run these commands on the key, in groups that `CLIENT CACHING` covers. */
const UNITS: Readonly<Record<string, (key: string, names: Words) => Words[][]>> = {
  pipeline: (key, names) => names.map((name) => [[name, key]]),
  transaction: (key, names) => [[['MULTI'], ...names.map((name) => [name, key]), ['EXEC']]],
  script: (key, names) => [[['EVAL', CALL_EACH, '1', key, ...names]]],
  function: (key, names) => [[['FCALL', 'each', '1', key, ...names]]],
  'script in a transaction': (key, names) => [[['MULTI'], ['EVAL', CALL_EACH, '1', key, ...names], ['EXEC']]],
};

/** The options of `CLIENT TRACKING ON`, and after `;` the argument of `CLIENT CACHING`. */
const MODES = ['', 'OPTIN', 'OPTIN;YES', 'OPTOUT', 'OPTOUT;NO', 'BCAST', 'NOLOOP', 'BCAST NOLOOP'];

/** The protocol of the tracking client, and whether it redirects its invalidations. */
const DELIVERIES = [
  ['3', false],
  ['3', true],
  ['2', true],
] as const;

const wordsOf = (text: string): string[] => text.split(' ').filter((word) => word !== '');

/** Says for each case whether the key is invalidated by the client's own write, and by another's after it. */
async function observe(t: TestContext, port: number, name: string): Promise<Record<string, string>> {
  const observed: Record<string, string> = {};
  const writer = await PushClient.open(t, port);
  await writer.connection.ask('FUNCTION', 'LOAD', 'REPLACE', LIBRARY);
  const runs = MODES.flatMap((mode) => DELIVERIES.map((delivery) => ({ mode, delivery })));
  await Promise.all(
    runs.map(async ({ mode, delivery: [protocol, redirects] }, index) => {
      const prefix = `${name}${index}:`;
      const { client, invalidated } = await startTracking(t, port, mode, prefix, protocol, redirects);
      const cases = ORDERS.flatMap((order) => Object.keys(UNITS).map((unit) => ({ order, unit })));
      const keys = cases.map((_, number) => `${prefix}${number}`);
      for (const [number, { order, unit }] of cases.entries())
        await run(client, mode, requestsOf(order, unit, keys[number] as string));
      const byItself = await invalidated();
      await writer.ask(...keys.map((key) => `INCR ${key}`));
      const byOther = await invalidated();
      for (const [number, { order, unit }] of cases.entries()) {
        const key = keys[number] as string;
        const title = `${order} in a ${unit}, mode "${mode}", RESP${protocol}${redirects ? ' with REDIRECT' : ''}`;
        // Redis stops tracking a key after a write with NOLOOP, although the client may cache that write.
        const isComparable = mode !== 'NOLOOP' || order.endsWith('GET');
        observed[title] = `${byItself.has(key)} ${isComparable ? byOther.has(key) : ''}`;
      }
    }),
  );
  return observed;
}

function requestsOf(order: string, unit: string, key: string): Words[][] {
  const [own = '', earlier = ''] = order.split(';').toReversed();
  return [...wordsOf(earlier).map((name) => [[name, key]]), ...(UNITS[unit]?.(key, wordsOf(own)) ?? [])];
}

async function run(client: RespConnection, mode: string, groups: readonly Words[][]): Promise<void> {
  const caching = mode.split(';')[1];
  const requests = groups.flatMap((group) =>
    caching === undefined ? group : [['CLIENT', 'CACHING', caching], ...group],
  );
  for (const reply of await client.pipeline(requests))
    assert.doesNotMatch(String(reply), /^(?:-|undefined)/m);
}

interface Tracking {
  readonly client: RespConnection;
  /** Returns the keys that were invalidated since the previous call. */
  readonly invalidated: () => Promise<ReadonlySet<string>>;
}

async function startTracking(
  t: TestContext,
  port: number,
  mode: string,
  prefix: string,
  protocol: string,
  redirects: boolean,
): Promise<Tracking> {
  const [client, target] = [await PushClient.open(t, port), await PushClient.open(t, port)];
  const id = Number(await target.ask('SUBSCRIBE __redis__:invalidate', 'CLIENT ID'));
  const options = [
    ...wordsOf(mode.split(';')[0] as string),
    ...(mode.includes('BCAST') ? ['PREFIX', prefix] : []),
    ...(redirects ? ['REDIRECT', id] : []),
  ];
  assert.equal(await client.ask(`HELLO ${protocol}`, ['CLIENT TRACKING ON', ...options].join(' ')), 'OK');
  const receiver = redirects ? target : client;
  const invalidated = async (): Promise<ReadonlySet<string>> => {
    // Redis sends the invalidations of BCAST at the end of a turn, which may be after the first reply.
    for (const each of [client, receiver, receiver]) await each.ask('DBSIZE');
    return new Set(receiver.pushes.splice(0).flatMap(wordsOf));
  };
  return { client: client.connection, invalidated };
}

test('a client that reads and writes the same keys', async (suite) => {
  const cluster = await RealCluster.start(suite);
  const gateway = await RealGateway.start(cluster, { t: suite });
  const leader = await cluster.leader();
  const ports = {
    leader: cluster.address(leader).redisPort,
    follower: cluster.address((leader + 1) % 3).redisPort,
    gateway: gateway.port,
  };
  const observed = new Map<string, Record<string, string>>();
  for (const [name, port] of Object.entries(ports)) observed.set(name, await observe(suite, port, name));

  const compare = async (t: TestContext, port: number): Promise<void> => {
    const expected = await observe(t, port, 'reference');
    // With BCAST, Redis ignores NOLOOP for the writes of scripts.
    for (const title of Object.keys(expected))
      if (/(?:script|function).*BCAST NOLOOP/.test(title)) expected[title] = 'false true';
    for (const [name, ours] of observed) assert.deepEqual({ [name]: ours }, { [name]: expected });
  };
  await suite.test('gets the invalidations of Redis', { skip: !existsSync(REDIS) }, async (t) =>
    compare(t, await startRedis(t)),
  );
  await suite.test('gets the invalidations of Valkey', needs('Valkey'), async (t) =>
    compare(t, await startReference(t, 'Valkey')),
  );

  for (const [name, port] of Object.entries(ports)) {
    await suite.test(`keeps no stale value while others write in the same batches: ${name}`, async (t) => {
      for (const options of ['', ' NOLOOP']) await raceWithWriter(t, port, ports.leader, options);
    });
  }

  await suite.test('with NOLOOP, is told of the writes of a transaction that unblocks it', async (t) => {
    const [client, writer] = [await PushClient.open(t, ports.leader), await PushClient.open(t, ports.leader)];
    const id = Number(await client.ask('CLIENT TRACKING ON NOLOOP', 'GET k', 'CLIENT ID'));
    const blocked = client.ask('BLPOP empty 0');
    await eventually('the client is blocked', async () =>
      String(await writer.connection.ask('CLIENT', 'LIST', 'ID', String(id))).includes(' flags=b'),
    );
    assert.deepEqual(await writer.ask('MULTI', 'INCR k', `CLIENT UNBLOCK ${id}`, 'EXEC'), [1, 1]);
    await blocked;
    await client.through('invalidate k');
  });
});

/** Both clients increment each key once, at the same time. The first caches what its script reads. */
async function raceWithWriter(
  t: TestContext,
  port: number,
  writerPort: number,
  options: string,
): Promise<void> {
  const [client, writer] = [await PushClient.open(t, port), await PushClient.open(t, writerPort)];
  await client.ask(`CLIENT TRACKING ON${options}`);
  const script = "redis.call('INCR', KEYS[1]) return redis.call('GET', KEYS[1])";
  for (let round = 0; round < 40; round += 1) {
    const key = `race:${port}:${options.length}:${round}`;
    const read = async (): Promise<unknown> =>
      valueOf(String(await client.connection.ask('EVAL', script, '1', key)));
    const write = (): Promise<unknown> => writer.ask(`INCR ${key}`);
    const cached =
      round % 2 === 0 ? (await Promise.all([read(), write()]))[0] : (await Promise.all([write(), read()]))[1];
    await client.ask('DBSIZE');
    assert.deepEqual(client.pushes.splice(0), cached === '2' ? [] : [`invalidate ${key}`]);
  }
}
