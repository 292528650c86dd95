/** `paxosctl watch` against real processes that are frozen, killed and started again. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { type TestContext, test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { paxosctlAt, succeeds } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';

const PROGRAM = path.join(import.meta.dirname, '../../node/ctl/main.ts');

interface Running {
  /** The output so far. */
  readonly out: () => string;
  readonly error: () => string;
  readonly code: () => number | null;
}

function start(
  t: TestContext,
  cluster: RealCluster,
  args: readonly string[],
  endpoints = cluster.addresses.map(({ adminPort }) => `127.0.0.1:${adminPort}`).join(','),
): Running {
  const child = spawn(process.execPath, [PROGRAM, ...args, '--endpoints', endpoints], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  t.after(() => child.kill('SIGKILL'));
  const texts = { out: '', error: '' };
  child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
    texts.out += chunk;
  });
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
    texts.error += chunk;
  });
  return { out: () => texts.out, error: () => texts.error, code: () => child.exitCode };
}

test('paxosctl watch survives a frozen replica, a restart of all replicas, and a quiet key', async (t) => {
  const cluster = await RealCluster.start(t);
  // The timeout is so short that the watch keeps switching replicas, which must not lose or repeat a change.
  const watch = start(t, cluster, ['watch', 'k', '--from', '1', '--silence', '100ms', '--timeout', '1s']);
  const expected: string[] = [];
  const put = async (value: string, indexes: readonly number[]): Promise<void> => {
    await succeeds(() => paxosctlAt(cluster, indexes, ['put', 'k', value, '--timeout', '2s']));
    expected.push(`put "k" "${value}"`);
    await eventually(
      () => `the watch tells of ${value}: ${watch.out()}${watch.error()}`,
      () => watch.out().includes(`"${value}"`) || undefined,
    );
  };
  await put('one', [0]);
  // Freeze the replica that the watch connects to first.
  const frozen = await cluster.leader();
  cluster.signal(frozen, 'SIGSTOP');
  await put(
    'two',
    cluster.indexes.filter((index) => index !== frozen),
  );
  cluster.signal(frozen, 'SIGCONT');
  await cluster.allReady();
  await cluster.kill(...cluster.indexes);
  for (const index of cluster.indexes) cluster.restart(index);
  await cluster.allReady();
  await put('three', [0]);
  const resumptions = (): number => watch.error().split('resuming from revision').length - 1;
  const before = resumptions();
  await eventually(
    'it was resumed more often than it once was',
    () => resumptions() > before + 20 || undefined,
  );
  await put('four', [1]);
  assert.equal(watch.code(), null);
  assert.deepEqual(
    watch
      .out()
      .trimEnd()
      .split('\n')
      .map((line) => line.slice(line.indexOf(' ') + 1)),
    expected,
  );
});

test('paxosctl watch says which changes no replica knows any more, and goes on behind them', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const put = (value: string) => succeeds(() => paxosctlAt(cluster, [0], ['put', 'k', value]));
  await put('1');
  const watch = start(t, cluster, ['watch', 'k', '--from', '1', '--output', 'json']);
  const told = (text: string) =>
    eventually(
      () => `${text} is told: ${watch.out()}${watch.error()}`,
      () => watch.out().includes(text) || undefined,
    );
  await told('"value":"1"');
  cluster.signal(0, 'SIGSTOP');
  cluster.signal(0, 'SIGCONT');
  await put('2');
  await told('"value":"2"');
  // A new cluster at the same address does not know that revision.
  await cluster.kill(0);
  rmSync(cluster.directoryOf(0), { recursive: true });
  cluster.restart(0);
  await cluster.allReady();
  await told('"missedFrom":3');
  await put('new');
  await told('"value":"new"');
  const late = await paxosctlAt(cluster, [0], ['watch', 'k', '--from', '99']);
  assert.equal(late.code, 4);
  assert.match(late.error, /no longer available/);
});

test('paxosctl watch continues after a proxy was without a backend', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const proxied = { isDown: false, refusals: 0 };
  const proxy = createServer((request, response) => {
    if (proxied.isDown) {
      proxied.refusals += 1;
      response.writeHead(502).end('<html>Bad Gateway</html>');
      return;
    }
    void fetch(`http://127.0.0.1:${cluster.address(0).adminPort}${request.url}`)
      .then((answer) => answer.text())
      .then((text) => response.end(text))
      // After the test, the cluster stops first, while the watch is still sending requests.
      .catch(() => response.writeHead(502).end());
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    proxy.closeAllConnections();
    proxy.close();
  });
  const endpoint = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  // With this timeout, the watch keeps rediscovering the replicas.
  const watch = start(t, cluster, ['watch', 'k', '--from', '1', '--silence', '100ms'], endpoint);
  const told = async (value: string): Promise<void> => {
    await succeeds(() => paxosctlAt(cluster, [0], ['put', 'k', value]));
    await eventually(
      () => `${value} is told: ${watch.out()}${watch.error()}`,
      () => watch.out().includes(`"${value}"`) || undefined,
    );
  };
  await told('one');
  proxied.isDown = true;
  await eventually(
    () => `it asks again and again: ${watch.error()}`,
    () => proxied.refusals > 2 || undefined,
  );
  proxied.isDown = false;
  await told('two');
});
