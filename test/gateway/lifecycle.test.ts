/** How the gateway starts, finds its cluster, judges replicas and stops. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { connect } from 'node:net';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { freePort } from '../../node/lib/net/free-port.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { paxosctlAt, succeeds } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { GATEWAY_PROGRAM, RealGateway } from '../testing/real-gateway.ts';
import { RespConnection, valueOf } from '../testing/resp-connection.ts';
import { LossyLinks } from './testing/lossy-links.ts';

test('without a cluster, the gateway is live but not ready, and bad options end it with code 2', async (t) => {
  const unused = await freePort();
  const gateway = await RealGateway.start([unused], { t, awaitsReadiness: false });
  await gateway.logged(/ECONNREFUSED/);
  const answers = await Promise.all(['/readyz', '/livez', '/other'].map((route) => gateway.get(route)));
  assert.deepEqual(
    answers.map(({ code }) => code),
    [503, 200, 404],
  );
  assert.match(String(answers[0]?.text), /ECONNREFUSED/);
  const base = [
    GATEWAY_PROGRAM,
    `--endpoints=127.0.0.1:${unused}`,
    `--port=${gateway.port}`,
    '--admin-port=0',
  ];
  for (const [option, message] of Object.entries({
    '--name=second': /--port must be a free port/,
    '--quorum-timout=1s': /--quorum-timeout/,
    '--cluster-ca-file=missing.pem': /--cluster-ca-file .*missing\.pem/,
  })) {
    const { status, stderr } = spawnSync(process.execPath, [...base, option], { encoding: 'utf8' });
    assert.match(stderr, message);
    assert.equal(status, 2);
  }
  assert.equal(await gateway.stop(), 0);
});

test('a replica that has no cluster yet is not reported as outdated', async (t) => {
  const cluster = await RealCluster.startUnjoined(t, 1);
  const gateway = await RealGateway.start(cluster, { t, awaitsReadiness: false });
  await gateway.logged(/has not joined a cluster yet/);
  assert.doesNotMatch(gateway.output, /upgrade/);
});

test('a connection survives the replacement of the only endpoint by a new member', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const added = await RealCluster.startUnjoined(t, 1);
  const gateway = await RealGateway.start(cluster, { t });
  const client = await RespConnection.open(gateway.port);
  assert.equal(await client.ask('INCR', 'n'), ':1\r\n');
  const old = await poll('the first replica answers', () => cluster.status(0));
  const { id } = await poll('the new replica answers', () => added.status(0));
  await succeeds(() =>
    paxosctlAt(cluster, [0], ['member', 'add', id, `127.0.0.1:${added.address(0).peerPort}`, '--promote']),
  );
  await gateway.reaches(2, 'replicas', 'serving');
  await fetch(`http://127.0.0.1:${cluster.address(0).adminPort}/v1/transfer`, { method: 'POST' });
  await succeeds(() => paxosctlAt(added, [0], ['member', 'remove', old.id]));
  await gateway.reaches(1, 'replicas', 'serving');
  assert.equal(await client.ask('INCR', 'n'), ':2\r\n');
});

test('without a quorum, requests wait until the timeout, and never go to another cluster', async (t) => {
  const [cluster, other] = await Promise.all([RealCluster.start(t), RealCluster.start(t, 1)]);
  other.signal(0, 'SIGSTOP');
  const ports = [cluster, other].map((each) => each.address(0).redisPort);
  const impatient = await RealGateway.start(ports, { t, args: ['--quorum-timeout=2s'] });
  const patient = await RealGateway.start(cluster, { t, args: ['--quorum-timeout=5m'] });
  other.signal(0, 'SIGCONT');
  await impatient.logged(/it belongs to the cluster \w+, but this gateway uses/);
  const idle = await RespConnection.open(impatient.port);
  assert.equal(await idle.ask('INCR', 'n'), ':1\r\n');

  await cluster.kill(0, 1);
  await impatient.reaches(0, 'available');
  const waiting = (await RespConnection.open(patient.port)).ask('INCR', 'n');
  assert.equal(await (await RespConnection.open(impatient.port)).ask('INCR', 'lost'), undefined);
  assert.equal(await impatient.metric('closed_connections_total', 'quorum_timeout'), 1);
  assert.equal((await impatient.get('/readyz')).code, 200);
  await patient.reaches(1, 'waiting_connections');

  cluster.restart(1);
  assert.equal(await waiting, ':2\r\n');
  await impatient.reaches(1, 'available');
  assert.equal(await idle.ask('INCR', 'n'), ':3\r\n');
});

test('a connection stays at a busy replica, and leaves a paused one', async (t) => {
  const program = path.join(import.meta.dirname, '../testing/busy-replica.ts');
  const cluster = await RealCluster.start(t, 3, { program });
  const gateway = await RealGateway.start(cluster, { t });
  await gateway.reaches(3, 'replicas', 'serving');
  const client = await RespConnection.open(gateway.port);
  await client.ask('WATCH', 'n');
  // A read keeps one replica busy, and a write all of them.
  assert.equal(await client.ask('HGET', 'busy', '2500'), '$-1\r\n');
  assert.equal(await client.ask('SET', 'busy', '2500'), '+OK\r\n');
  assert.equal((await client.pipeline([['MULTI'], ['INCR', 'n'], ['EXEC']]))[2], '*1\r\n:1\r\n');
  assert.equal(await gateway.metric('moves_total', 'failure'), 0);

  cluster.signal(await cluster.leader(), 'SIGSTOP');
  assert.equal(await client.ask('INCR', 'n'), ':2\r\n');
  await gateway.logged(/no member reports it as busy/);
});

test('a gateway that stops delivers every popped job and the reply to every executed write', async (t) => {
  const cluster = await RealCluster.start(t);
  for (const killsLeader of [false, true]) {
    const gateway = await RealGateway.start(cluster, { t, args: ['--drain-time=200ms'] });
    const leader = await cluster.leader();
    const direct = await RespConnection.open(cluster.address((leader + 1) % 3).redisPort);
    await direct.ask('FLUSHALL');
    const done = { RPUSH: 0, BLPOP: 0 };
    const repeat = async (command: keyof typeof done, ...args: string[]): Promise<void> => {
      const client = await RespConnection.open(gateway.port);
      for (let reply; (reply = await client.ask(command, ...args)) !== undefined; done[command] += 1)
        assert.match(reply, /^(?::|\*2)/);
    };
    const loops = [repeat('BLPOP', 'empty', '0')];
    for (let pair = 0; pair < 8; pair += 1)
      loops.push(repeat('RPUSH', 'jobs', 'job'), repeat('BLPOP', 'jobs', '0'));
    await RespConnection.open(gateway.port);
    await eventually('jobs are flowing', () => done.BLPOP > 200);

    const stopped = gateway.stop();
    await gateway.logged(/stopping/);
    if (killsLeader) await cluster.kill(leader);
    assert.equal(await stopped, 0);
    await Promise.all(loops);
    assert.equal(valueOf(String(await direct.ask('LLEN', 'jobs'))), done.RPUSH - done.BLPOP);
    assert.doesNotMatch(gateway.output, /did not finish/);
  }
});

test('a gateway that stops waits for a busy worker to read its job', async (t) => {
  const gateway = await RealGateway.start(await RealCluster.start(t, 1), { t });
  const job = 'x'.repeat(1_000_000);
  await (await RespConnection.open(gateway.port)).ask('RPUSH', 'jobs', job);
  const worker = connect(gateway.port, '127.0.0.1');
  worker.write('LPOP jobs\r\n');
  await eventually('the job begins to arrive', () => worker.bytesRead > 0);
  const stopped = gateway.stop();
  assert.equal(await Promise.race([stopped, pause(2_500, 'running')]), 'running');
  worker.write('PING\r\n');
  assert.ok((await text(worker)).startsWith(`$1000000\r\n${job}\r\n`));
  assert.equal(await stopped, 0);
});

test('during the drain time, the gateway is not ready but accepts connections', async (t) => {
  const gateway = await RealGateway.start(await RealCluster.start(t, 1), { t, args: ['--drain-time=10m'] });
  process.kill(gateway.pid, 'SIGTERM');
  await gateway.reaches(0, 'ready');
  assert.equal(await (await RespConnection.open(gateway.port)).ask('PING'), '+PONG\r\n');
});

test('a replica with two addresses is counted once', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const { redisPort } = cluster.address(0);
  const relays = await LossyLinks.start(t, [redisPort, redisPort]);
  const gateway = await RealGateway.start(relays.ports, { t });
  await gateway.reaches(0, 'replicas', 'unreachable');
  await gateway.reaches(0, 'replicas', 'unavailable');
  assert.equal(await gateway.metric('replicas', 'serving'), 1);
});
