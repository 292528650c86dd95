/** Runs the programs of pods with IPv6 addresses, and as on a kernel without IPv6. */
import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { Redis } from 'ioredis';
import { Registry } from 'prom-client';
import { freePortBase } from '../../node/local/free-ports.ts';
import { addressesOf } from '../../node/local/options.ts';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { freePort, whyTaken } from '../../node/lib/net/free-port.ts';
import type { Addresses } from '../../node/src/paxos/configuration.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { HealthServer } from '../../operator/src/health.ts';
import { paxosctl, PROGRAM, succeeds, withoutOurs } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';

const START_MS_MAX = 60_000;
/** Makes `socket` fail as it does after booting with `ipv6.disable=1`. */
const WITHOUT_IPV6 = `
#define _GNU_SOURCE
#include <errno.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>
int socket(int family, int type, int protocol) {
  if (family != AF_INET6) return syscall(SYS_socket, family, type, protocol);
  errno = EAFNOSUPPORT;
  return -1;
}`;

const skip = (await whyTaken('::1', 0)) !== undefined && 'this machine has no IPv6';
const folder = mkdtempSync(path.join(tmpdir(), 'paxoskv-families-'));
after(() => rmSync(folder, { recursive: true, force: true }));

function run(t: TestContext, args: readonly string[], variables: NodeJS.ProcessEnv = {}): void {
  const env = { ...withoutOurs(process.env), ...variables };
  const child = spawn(process.execPath, [...args, '--listen-host=::'], {
    env,
    stdio: ['pipe', 'ignore', 'inherit'],
  });
  const exited = once(child, 'exit');
  t.after(async () => {
    child.kill('SIGKILL');
    await exited;
  });
}

/** Returns the ports by the names of their options. */
function portsOf({
  redisPort,
  peerPort,
  httpPort,
  adminPort,
  clusterPort,
}: Addresses): Record<string, number> {
  return {
    redis: redisPort,
    peer: peerPort,
    http: httpPort,
    admin: adminPort,
    cluster: clusterPort,
    sentinel: redisPort + 5,
  };
}

function replicaCommand(addresses: Addresses): string[] {
  const ports = Object.entries(portsOf(addresses)).map(([name, port]) => `--${name}-port=${port}`);
  return [
    REPLICA_PROGRAM,
    `--dir=${folder}/${addresses.redisPort}`,
    '--exit-with-parent',
    '--no-authentication',
    ...ports,
  ];
}

async function responds(url: string): Promise<void> {
  await eventually(
    `${url} responds`,
    () =>
      fetch(url).then(
        ({ ok }) => ok,
        () => false,
      ),
    START_MS_MAX,
  );
}

async function accepts(host: string, port: number): Promise<boolean> {
  const socket = connect(port, host);
  return await once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}

test('a cluster on ::1 serves clients of both families, paxosctl and the archiver', { skip }, async (t) => {
  const base = await freePortBase(2);
  const [first, second] = [addressesOf(base, 0), addressesOf(base, 1)];
  const peers = `--peers=[::1]:${first.peerPort},[::1]:${second.peerPort}`;
  for (const each of [first, second]) run(t, [...replicaCommand(each), '--host=::1', peers]);
  for (const { adminPort } of [first, second]) await responds(`http://[::1]:${adminPort}/readyz`);
  for (const port of Object.values(portsOf(first)))
    for (const host of ['::1', '127.0.0.1']) assert.ok(await accepts(host, port), `${host}, port ${port}`);

  const ipv4 = new Redis(first.redisPort, '127.0.0.1');
  const ipv6 = new Redis({ host: '::1', port: second.redisPort });
  const cluster = new Redis.Cluster([{ host: '::1', port: first.clusterPort }]);
  const sentinel = new Redis({ name: 'mymaster', sentinels: [{ host: '::1', port: first.redisPort + 5 }] });
  const clients = [ipv4, ipv6, cluster, sentinel];
  try {
    for (const [index, client] of clients.entries()) assert.equal(await client.incr('count'), index + 1);
    assert.match(await ipv4.client('INFO'), / addr=127\.0\.0\.1:\d+ laddr=127\.0\.0\.1:/);
    assert.match(await ipv6.client('INFO'), / addr=\[::1\]:\d+ laddr=\[::1\]:/);
  } finally {
    for (const client of clients) client.disconnect();
  }
  const metrics = await (await fetch(`http://[::1]:${first.adminPort}/metrics`)).text();
  assert.ok(metrics.includes(`address="[::1]:${second.peerPort}"`));

  const endpoints = `--endpoints=[::1]:${first.adminPort}`;
  assert.equal((await succeeds(() => paxosctl(['get', 'count', endpoints]))).out.trim(), '4');
  assert.match((await succeeds(() => paxosctl(['export', endpoints]))).out, /count/);
  await succeeds(() => paxosctl(['verify', endpoints]));
  const port = await freePort();
  run(t, [PROGRAM, 'archive', endpoints, `--to=${folder}/archive`, `--port=${port}`]);
  for (const host of ['[::1]', '127.0.0.1']) await responds(`http://${host}:${port}/livez`);
});

test('during a recovery, prepare accepts connections of both families', { skip }, async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const fromCluster = (await cluster.status(0))?.cluster;
  await cluster.kill(0);
  const recovery = {
    fromCluster,
    toCluster: 'ab'.repeat(16),
    seedPod: '127.0.0.1',
    survivors: ['127.0.0.1', '[::1]'],
  };
  const orders = path.join(folder, 'orders.json');
  const secret = path.join(folder, 'secret');
  writeFileSync(orders, JSON.stringify({ removedReplicas: [], retiredClusters: [], recovery }));
  writeFileSync(secret, 'a secret of the cluster that is long enough');
  const { peerPort, adminPort } = cluster.address(0);
  run(t, [
    PROGRAM,
    'prepare',
    `--dir=${cluster.directoryOf(0)}`,
    `--orders=${orders}`,
    '--pod=[::1]',
    `--address={pod}:${peerPort}`,
    `--cluster-secret-file=${secret}`,
  ]);
  for (const host of ['::1', '127.0.0.1'])
    await eventually(`prepare listens on ${host}`, () => accepts(host, adminPort));
});

test('the operator answers probes of both families', { skip }, async (t) => {
  const server = new HealthServer({ host: '::', port: 0, live: {}, ready: {}, registry: new Registry() });
  const port = await server.start();
  t.after(() => server.stop());
  for (const host of ['[::1]', '127.0.0.1']) await responds(`http://${host}:${port}/healthz`);
});

const noCompiler =
  (process.platform !== 'linux' || spawnSync('cc', ['--version']).status !== 0) &&
  'this test needs Linux and cc';

test(
  'without IPv6 in the kernel, a replica that listens on :: serves IPv4',
  { skip: noCompiler },
  async (t) => {
    const library = path.join(folder, 'without-ipv6.so');
    execFileSync('cc', ['-std=c23', '-shared', '-fPIC', '-o', library, '-xc', '-'], { input: WITHOUT_IPV6 });
    const addresses = addressesOf(await freePortBase(1), 0);
    run(t, replicaCommand(addresses), { LD_PRELOAD: library });
    await responds(`http://127.0.0.1:${addresses.adminPort}/readyz`);
    for (const port of Object.values(portsOf(addresses)))
      assert.deepEqual([await accepts('127.0.0.1', port), await accepts('::1', port)], [true, false]);
  },
);
