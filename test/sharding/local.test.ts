/** `npm start -- --shards N`. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { freePortBase, requireFreePorts } from '../../node/local/free-ports.ts';
import { Authority, withoutOpenssl } from '../../node/lib/tls/testing/certificates.ts';
import { Start } from '../local/testing/start.ts';
import { paxosctl, succeeded } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { incrementSpreadKeys, SPREAD_KEYS } from './testing/spread-keys.ts';

const REPLICAS_MAX = 6;

async function place(t: TestContext, ...common: readonly string[]) {
  const [directory, portBase] = [scratchDirectory(), await freePortBase(REPLICAS_MAX)];
  const launch = (...options: string[]): Start =>
    new Start(t, [`--dir=${directory}`, `--port-base=${portBase}`, ...common, ...options]);
  return { directory, portBase, launch };
}

test('an existing local cluster grows to four shards, although it crashes during the splits', async (t) => {
  const { directory, portBase, launch } = await place(t, '--replicas=1');
  const plain = launch();
  await plain.line(/^The cluster is ready/);
  await incrementSpreadKeys(portBase - 1_000, 1);
  await plain.interrupt();

  for (const [index, moment] of [
    /^Moving the/,
    /^\[shard \d\] replica 0 started/,
    /step give/,
    /step take/,
  ].entries()) {
    const started = index === 0 ? launch('--shards=4') : launch();
    await started.line(moment);
    for (const pid of [...started.pids, started.pid]) process.kill(pid, 'SIGKILL');
    await started.exitCode();
    await poll('the ports are free', () =>
      requireFreePorts(portBase, 4, portBase).then(
        () => true,
        () => false,
      ),
    );
  }

  for (const [index, options] of [[], ['--shards=4'], []].entries()) {
    const started = launch(...options);
    await started.line(/^The cluster is ready on 127.0.0.1, with 4 shards/);
    await incrementSpreadKeys(portBase - 1_000, index + 2);
    assert.equal(await started.interrupt(), 0);
  }
  assert.deepEqual(readdirSync(directory).toSorted(), [
    'cluster-secret.local',
    'replica-0',
    'shard-1',
    'shard-2',
    'shard-3',
  ]);

  const refused = launch('--shards=6');
  assert.equal(await refused.exitCode(), 2);
  assert.match(refused.lines.join('\n'), /--shards.* must be a multiple of 4/);
});

test('a local cluster discards the target of an aborted split, and tries again at its next start', async (t) => {
  const { directory, portBase, launch } = await place(t, '--replicas=1');
  const first = launch('--shards=2');
  const pid = Number((await first.line(/^\[shard 1\] replica 0 started, pid (\d+)/))[1]);
  process.kill(pid, 'SIGSTOP');
  const said = await paxosctl(['shards', 'abort', `--endpoints=127.0.0.1:${portBase + 3_000}`]).finally(() =>
    process.kill(pid, 'SIGCONT'),
  );
  succeeded(said);
  await first.line(/^The cluster is ready .* with one shard/);
  assert.ok(!readdirSync(directory).includes('shard-1'));
  await first.interrupt();
  const second = launch();
  await second.line(/^The cluster is ready .* with 2 shards/);
  await second.interrupt();
});

test('a new local cluster has shards behind its gateway, with TLS', { skip: withoutOpenssl }, async (t) => {
  const { certificate, key, authority } = new Authority(t, 'shards').replicaFiles();
  const secret = path.join(path.dirname(authority), 'secret');
  writeFileSync(secret, 'secret'.repeat(8));
  const { portBase, launch } = await place(
    t,
    `--cluster-secret-file=${secret}`,
    `--tls-ca-file=${authority}`,
    `--tls-cert-file=${certificate}`,
    `--tls-key-file=${key}`,
  );
  const started = launch('--shards=2');
  await started.line(/^The cluster is ready .* with 2 shards/);
  const client = await RespConnection.openSecurely(portBase, { ca: readFileSync(authority) });
  t.after(() => client.close());
  assert.deepEqual(
    new Set(await client.pipeline(SPREAD_KEYS.map((each) => ['INCR', each]))),
    new Set([':1\r\n']),
  );
  assert.equal(await client.ask('DBSIZE'), `:${SPREAD_KEYS.length}\r\n`);
  client.close();
  assert.equal(await started.interrupt(), 0);
});
