/** A gateway that knows a primary and its standby. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { NO_CREDENTIALS } from '../../node/src/process/options/credential-options.ts';
import { eventually, inTime } from '../../node/lib/testing/eventually.ts';
import { Authority, LOCAL_NAMES, withoutOpenssl } from '../../node/lib/tls/testing/certificates.ts';
import { installAll } from '../programs/testing/languages.ts';
import { GATEWAY_PROGRAMS } from '../programs/testing/program-list.ts';
import { ProgramRun } from '../programs/testing/program-run.ts';
import { succeeded } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { type Site, StandbyPair } from '../testing/standby.ts';
import { GatewayLoad } from './testing/gateway-load.ts';

const withoutBullmq = (await installAll(['node'])).get('node') ?? false;

const portOf = ({ cluster }: Site): number => cluster.address(0).redisPort;

/** The gateway gets one address of each cluster, and has to discover the other members. */
function startGateway(
  t: TestContext,
  { first, second }: StandbyPair,
  awaitsReadiness = true,
): Promise<RealGateway> {
  const args = [`--standby-endpoints=127.0.0.1:${portOf(second)}`];
  return RealGateway.start([portOf(first)], { t, args, awaitsReadiness });
}

/** Returns a RESP3 connection that has run the commands, and the pushes that it receives. */
async function connect(port: number, ...commands: string[]): Promise<[RespConnection, string[]]> {
  const client = await RespConnection.open(port);
  const pushes: string[] = [];
  client.takesPush = (raw) => !raw.includes('subscribe') && pushes.push(raw) > 0;
  for (const command of ['HELLO 3', ...commands]) assert.match((await ask(client, command)) ?? '', /^[^-]/);
  return [client, pushes];
}

function ask(client: RespConnection, command: string): Promise<string | undefined> {
  return inTime(`${command} is answered`, client.ask(...command.split(' ')));
}

/** Freezes the primary until requests wait at the gateway, and lets the replicators reclaim the data. */
async function giveAndReclaim(pair: StandbyPair, gateway: RealGateway): Promise<void> {
  const { primary, standby } = await pair.roles();
  const number = ((await primary.replication()).handover?.number ?? 0) + 1;
  const { cluster: to } = await standby.replication();
  await primary.killReplicator();
  assert.equal(
    (await primary.step({ step: 'open', number, to, endpoints: standby.endpoints.split(',') })).refusal,
    null,
  );
  assert.equal((await standby.step({ step: 'decline', number })).refusal, null);
  assert.equal((await primary.step({ step: 'give', number, to })).refusal, null);
  await gateway.reaches(0, 'available');
  primary.startReplicator();
  await primary.until('the data is reclaimed', ({ handover }) => handover?.phase === 'reclaimed');
}

test('connections notice nothing of a switchover, a reclaim and a switch back', async (t) => {
  const pair = await StandbyPair.start(t, { replicas: 3 });
  const gateway = await startGateway(t, pair);
  await gateway.reaches(3, 'replicas', 'standby');
  const load = await GatewayLoad.start(t, gateway.port);
  const [queuing] = await connect(gateway.port, 'SELECT 2', 'MULTI');
  const [tracking, invalidations] = await connect(gateway.port, 'CLIENT TRACKING ON');
  const [[popping], [reading], [writer]] = await Promise.all([
    connect(gateway.port),
    connect(gateway.port),
    connect(gateway.port),
  ]);
  const blocked = [
    popping.ask('BLPOP', 'late', '0'),
    reading.ask('XREAD', 'BLOCK', '0', 'STREAMS', 's', '$'),
  ];
  const id = await ask(writer, 'CLIENT ID');
  await load.works();

  for (const change of ['switchover', 'reclaim', 'switchover']) {
    assert.equal(await ask(queuing, 'INCR n'), '+QUEUED\r\n');
    invalidations.length = 0;
    if (change === 'reclaim') await giveAndReclaim(pair, gateway);
    else succeeded(await pair.switchover());
    await load.works();
    await eventually('the cache is flushed', () => invalidations.some((push) => push.endsWith('_\r\n')));
    await ask(tracking, 'GET cached');
    await ask(writer, 'INCR cached');
    await eventually('the key is invalidated', () => invalidations.some((push) => push.includes('cached')));
  }

  await load.finish();
  assert.equal(await ask(queuing, 'EXEC'), '*3\r\n:1\r\n:2\r\n:3\r\n');
  await ask(writer, 'RPUSH late first second');
  await ask(writer, 'XADD s * field first');
  for (const reply of blocked) assert.match(String(await inTime('the wait ends', reply)), /first/);
  assert.equal(await ask(writer, 'LLEN late'), ':1\r\n');
  assert.equal(await ask(writer, 'CLIENT ID'), id);
  assert.equal(await gateway.metric('closed_connections_total'), 0);
  await pair.assertSameContent();
  // These counters would raise alerts.
  for (const { adminPort } of [pair.first, pair.second].flatMap(({ cluster }) => cluster.addresses)) {
    const metrics = await (await fetch(`http://127.0.0.1:${adminPort}/metrics`)).text();
    assert.equal(metrics.match(/^paxoskv_(unknown_outcomes|clients_closed)_total\S* [1-9].*/gm), null);
  }
});

test('BullMQ runs every job once across switchovers', { skip: withoutBullmq }, async (t) => {
  const pair = await StandbyPair.start(t);
  const gateway = await startGateway(t, pair);
  const program = GATEWAY_PROGRAMS.find(({ name }) => name === 'BullMQ') ?? assert.fail();
  const run = new ProgramRun(program, gateway.port, () => true);
  t.after(() => run.stop());
  await run.works();
  for (let round = 0; round < 4; round += 1) {
    succeeded(await pair.switchover());
    await run.works();
  }
  await run.drain(0);
  t.diagnostic(`${run.figures}; ${program.guarantee.check(run, 0)}`);
  assert.deepEqual(
    [run.failures, run.exits, await gateway.metric('closed_connections_total')],
    [0, 0, 0],
    run.output,
  );
  run.stop();
  await pair.assertSameContent();
});

test('a standby invalidates the caches of stale readers, but delivers no messages', async (t) => {
  const pair = await StandbyPair.start(t);
  const [writer] = await connect(portOf(pair.first), 'CONFIG SET notify-keyspace-events KEA');
  await pair.caughtUp();
  const [reader, pushes] = await connect(
    portOf(pair.second),
    'READONLY',
    'CLIENT TRACKING ON',
    'GET key',
    'PSUBSCRIBE *',
  );
  await ask(writer, "EVAL redis.call('PUBLISH','news','text') 0");
  await ask(writer, 'SET key value');
  await pair.caughtUp();
  assert.match(String(await ask(reader, 'PUBLISH news text')), /^-READONLY /);
  assert.deepEqual(pushes, ['>2\r\n$10\r\ninvalidate\r\n*1\r\n$3\r\nkey\r\n']);
});

test('a forced promotion closes the connections, and the old primary is never used again', async (t) => {
  const pair = await StandbyPair.start(t);
  const { first, second } = pair;
  const gateway = await startGateway(t, pair);
  const [old] = await connect(gateway.port, 'INCR n');
  await pair.caughtUp();
  await first.killReplicator();
  await first.cluster.kill(0);
  const unanswered = old.ask('INCR', 'n');

  const late = await startGateway(t, pair, false);
  const reason = /^[^\n]* through --endpoints\.\n[^\n]*ECONNREFUSED[^\n]*\n$/;
  await poll('it names the cluster that it cannot reach', async () =>
    reason.test((await late.get('/readyz')).text),
  );
  const lone = await RealGateway.start(second.cluster, { t });
  const waiting = (await RespConnection.open(lone.port)).ask('GET', 'n');

  succeeded(await second.paxosctl(['promote', '--primary-is-stopped']));
  assert.deepEqual(await inTime('both requests end', Promise.all([unanswered, waiting])), [
    undefined,
    '$1\r\n1\r\n',
  ]);
  await late.ready();
  const [client] = await connect(gateway.port, 'INCR n');
  await second.cluster.kill(0);
  first.cluster.restart(0);
  await gateway.logged(/another cluster has become the primary/);
  assert.equal(await gateway.metric('available'), 0);
  second.cluster.restart(0);
  assert.equal(await ask(client, 'INCR n'), ':3\r\n');
});

test(
  'each cluster has its own CA and name, and a subscriber catches up on a late move',
  { skip: withoutOpenssl },
  async (t) => {
    const [east, west] = [new Authority(t, 'east'), new Authority(t, 'west')];
    const pair = await StandbyPair.start(t, {
      primary: { access: { ...NO_CREDENTIALS, tls: east.replicaFiles(`${LOCAL_NAMES},DNS:east.test`) } },
      standby: { access: { ...NO_CREDENTIALS, tls: west.replicaFiles(`${LOCAL_NAMES},DNS:west.test`) } },
    });
    const file = path.join(west.directory, 'endpoints');
    const args = [
      `--cluster-id=${(await pair.first.replication()).cluster}`,
      `--cluster-ca-file=${east.file}`,
      '--cluster-server-name=east.test',
      `--standby-endpoints-file=${file}`,
      `--standby-ca-file=${west.file}`,
      '--standby-server-name=west.test',
    ];
    const gateway = await RealGateway.start(pair.first.cluster, { t, args });
    const [client, pushes] = await connect(gateway.port, 'INCR n', 'SUBSCRIBE news');
    const publishAtSecond = async (text: string): Promise<void> => {
      succeeded(await pair.switchover());
      const publisher = await RespConnection.openSecurely(portOf(pair.second), { ca: west.pem });
      assert.equal(await ask(publisher, `PUBLISH news ${text}`), ':0\r\n');
    };
    // The gateway does not know the second cluster yet, so it gets this message from the first one's replay.
    await publishAtSecond('replayed');
    succeeded(await pair.switchover());
    assert.equal(await ask(client, 'INCR n'), ':2\r\n');
    await publishAtSecond('logged');
    writeFileSync(file, 'west:0');
    await gateway.logged(/--standby-endpoints-file not reloaded/);
    writeFileSync(file, `\uFEFF# west\r\n127.0.0.1:${portOf(pair.second)}\r\n`, 'utf16le');
    assert.equal(await ask(client, 'INCR n'), ':3\r\n');
    assert.deepEqual(
      pushes.map((push) => push.split('\r\n').at(-2)),
      ['replayed', 'logged'],
    );
  },
);
