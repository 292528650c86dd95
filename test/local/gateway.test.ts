/** The first Redis port of `npm start` leads to a gateway. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { Redis } from 'ioredis';
import { freePort } from '../../node/lib/net/free-port.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { Authority, withoutOpenssl } from '../../node/lib/tls/testing/certificates.ts';
import { clusterStatus } from '../../node/local/cluster-watch.ts';
import { freePortBase } from '../../node/local/free-ports.ts';
import { addressesOf } from '../../node/local/options.ts';
import { isRunning } from '../testing/is-running.ts';
import { poll } from '../testing/poll.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { Start } from './testing/start.ts';

async function place(t: TestContext, replicas: number) {
  const portBase = await freePortBase(2 * replicas);
  const common = [`--dir=${scratchDirectory()}`, `--port-base=${portBase}`, `--replicas=${replicas}`];
  const start = async (...options: string[]): Promise<Start> => {
    const started = new Start(t, [...common, ...options]);
    await started.line(/^Press Ctrl-C/);
    return started;
  };
  return { portBase, start };
}

async function increment(port: number): Promise<string | undefined> {
  const client = await RespConnection.open(port);
  return await client.ask('INCR', 'counter').finally(() => client.close());
}

/** The pids that a program has had so far. */
function pidsOf(started: Start, program: string): number[] {
  const prefix = `${program} started, pid `;
  return started.lines
    .filter((line) => line.startsWith(prefix))
    .map((line) => Number(line.slice(prefix.length)));
}

test('a connection to the first port outlives all replicas, and no other Redis port is printed', async (t) => {
  const { portBase, start } = await place(t, 3);
  const started = await start();
  const client = await RespConnection.open(portBase);
  assert.equal(await client.ask('INCR', 'counter'), ':1\r\n');
  const summary = started.lines.slice(started.lines.indexOf('The cluster is ready on 127.0.0.1:'));
  assert.ok(summary.includes(`Applications connect to the gateway: redis://127.0.0.1:${portBase}`));
  assert.ok(summary.includes(`Connect with redis-cli: redis-cli -p ${portBase}`));
  assert.ok(summary.some((line) => /^ {2}replica +http +admin +peers +role$/.test(line)));

  for (const [index, port] of [portBase - 1, portBase + 1, portBase + 2].entries())
    assert.equal(await increment(port), `:${index + 2}\r\n`);
  for (const index of [0, 1, 2]) process.kill(Number(pidsOf(started, `replica ${index}`)[0]), 'SIGKILL');
  assert.equal(await client.ask('INCR', 'counter'), ':5\r\n');
  assert.equal(await started.interrupt(), 0);
  await assert.rejects(RespConnection.open(portBase), /ECONNREFUSED/);
});

test('a directory is used with and without a gateway in turn, and its members follow', async (t) => {
  const { portBase, start } = await place(t, 3);
  const other = await freePort();
  const layouts = [
    { options: ['--no-gateway'], firstReplica: portBase, printed: portBase },
    { options: [], firstReplica: portBase - 1, printed: portBase },
    { options: [`--gateway-port=${other}`], firstReplica: portBase, printed: other },
  ];
  for (const [index, { options, firstReplica, printed }] of layouts.entries()) {
    const started = await start(...options);
    assert.equal(await increment(printed), `:${2 * index + 1}\r\n`);
    assert.equal(await increment(firstReplica), `:${2 * index + 2}\r\n`);
    await poll('the configuration has the port of the first replica', async () => {
      const [status] = await clusterStatus([addressesOf(portBase, 0)]);
      return status?.members.some(({ addresses }) => addresses.redisPort === firstReplica) === true;
    });
    assert.equal(pidsOf(started, 'gateway').length, index === 0 ? 0 : 1);
    if (index > 0) await started.line(new RegExp(`^Connect with redis-cli: redis-cli -p ${printed}$`));
    assert.equal(await started.interrupt(), 0);
    assert.doesNotMatch(started.lines.join('\n'), /does not support gateways/);
  }
});

test('a gateway that dies is started again, also with --no-restart', async (t) => {
  const { portBase, start } = await place(t, 1);
  const started = await start('--no-restart');
  process.kill(Number(pidsOf(started, 'gateway')[0]), 'SIGKILL');
  await eventually('it is started again', () => pidsOf(started, 'gateway').length === 2);
  assert.equal(await poll('it listens', () => increment(portBase).catch(() => undefined)), ':1\r\n');
  assert.equal(await started.interrupt(), 0);
});

test(
  'the gateway serves a password and client certificates, and the cluster stops if it cannot start again',
  { skip: withoutOpenssl },
  async (t) => {
    const authority = new Authority(t);
    const { certificate, key } = authority.issue();
    const password = path.join(authority.directory, 'password');
    writeFileSync(password, 'a-long-enough-password\n');
    const { portBase, start } = await place(t, 1);
    const started = await start(
      `--password-file=${password}`,
      `--tls-cert-file=${certificate}`,
      `--tls-key-file=${key}`,
      `--tls-ca-file=${authority.file}`,
      `--tls-client-ca-file=${authority.file}`,
    );
    await started.line(new RegExp(`^Applications connect to the gateway: rediss://127.0.0.1:${portBase}$`));
    const [ca, own] = [readFileSync(authority.file), authority.issue()];
    const identity = { cert: readFileSync(own.certificate), key: readFileSync(own.key) };
    const client = await RespConnection.openSecurely(portBase, { ca, ...identity });
    assert.match((await client.ask('INCR', 'counter')) ?? '', /^-NOAUTH/);
    assert.equal(await client.ask('AUTH', 'a-long-enough-password'), '+OK\r\n');
    assert.equal(await client.ask('INCR', 'counter'), ':1\r\n');
    const stranger = await RespConnection.openSecurely(portBase, { ca });
    assert.equal(await stranger.ask('PING'), undefined);

    writeFileSync(key, '');
    process.kill(Number(pidsOf(started, 'gateway')[0]), 'SIGKILL');
    assert.equal(await started.exitCode(), 1);
    assert.ok(started.lines.includes('not restarting gateway: its options are invalid'));
    assert.ok(!started.pids.some(isRunning));
  },
);

test('the Sentinels name the gateway as the master, and list each other', async (t) => {
  const { portBase, start } = await place(t, 3);
  const first = portBase + 3;
  const started = await start(`--sentinel-port=${first}`);
  const sentinel = await RespConnection.open(first + 1);
  const master = await sentinel.ask('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'mymaster');
  assert.equal(master, `*2\r\n$9\r\n127.0.0.1\r\n$5\r\n${portBase}\r\n`);
  const others = (await sentinel.ask('SENTINEL', 'SENTINELS', 'mymaster'))?.match(/127\.0\.0\.1:\d+/g);
  assert.deepEqual(others, [`127.0.0.1:${first}`, `127.0.0.1:${first + 2}`]);
  sentinel.close();

  const redis = new Redis({ name: 'mymaster', sentinels: [{ host: '127.0.0.1', port: first }] });
  t.after(() => redis.disconnect());
  assert.equal(await redis.incr('counter'), 1);
  redis.disconnect();
  assert.equal(await started.interrupt(), 0);
});
