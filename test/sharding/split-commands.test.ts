/** `paxosctl shards`, as a person uses it outside Kubernetes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { freePort } from '../../node/lib/net/free-port.ts';
import { assertFails, logged } from '../standby/testing/replicator-checks.ts';
import { addressesFor, paxosctl, succeeded } from '../testing/paxosctl.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { StandbyPair, startStandby } from '../testing/standby.ts';
import { incrementSpreadKeys } from './testing/spread-keys.ts';

test('paxosctl shards', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 0 });
  const first = cluster.shard(0);
  const shards = (...args: string[]) => first.paxosctl(['shards', ...args]);
  const portBase = await freePortBase(1);
  const to = `--to=127.0.0.1:${portBase + 3_000}`;
  const seed = (...args: string[]) =>
    paxosctl([
      'seed',
      ...first.argumentsAs('primary'),
      '--dir',
      scratchDirectory(),
      ...addressesFor(portBase, 1),
      ...args,
    ]);

  await t.test('enables and disables sharding', async () => {
    assert.match(succeeded(await shards('status')).out, /not sharded/);
    assertFails(await shards('split', to), 4, /shards enable --endpoints=\S+ first/);
    succeeded(await shards('enable'));
    assert.match(succeeded(await shards('disable')).out, /no longer sharded/);
    assert.match(succeeded(await shards('enable')).out, /is now shard 0/);
    await incrementSpreadKeys(cluster.address(0).clusterPort, 1);
  });

  await t.test('refuses a running target, and a seed without its split', async () => {
    assertFails(await shards('split', '--to', first.endpoints), 4, /a replica already runs/);
    assertFails(await seed(), 2, /shard/);
    assertFails(await seed('--shard=1'), 2, /split/);
    assert.equal((await first.replication()).handover, null);
  });

  await t.test('gives up a split whose target does not appear', async () => {
    assertFails(
      await shards('split', to, '--wait=100ms'),
      4,
      /given up, because the new shard did not appear/,
    );
    assert.match(succeeded(await shards('status')).out, /given up, because the new shard did not appear/);
  });

  await t.test('aborts a given split only with the consent of its target', async () => {
    const split = await cluster.beginSplit();
    await split.runThrough('give');
    await split.target.cluster.kill(0);
    assertFails(await shards('abort', '--wait=100ms'), 5, /still in progress/);
    assertFails(await shards('split', to), 4, /a split to .* is in progress/);
    split.target.cluster.restart(0);
    assert.match(succeeded(await shards('abort')).out, /keeps the hash slots 8192-16383/);
    await split.cancel();
    await incrementSpreadKeys(cluster.address(0).clusterPort, 2);
  });

  await t.test('carries out a split, and can be repeated', async () => {
    assert.match(succeeded(await shards('split', to, '--no-wait')).out, /paxosctl seed --shard 1 /);
    assert.match(succeeded(await shards('status')).out, /waits for the new shard/);
    const both = `--endpoints=${first.endpoints},127.0.0.1:${portBase + 3_000}`;
    const splitting = paxosctl(['shards', 'split', to, both]);
    await startStandby(t, [...first.argumentsAs('primary'), '--shard=1'], 1, { portBase });
    const { out, error } = succeeded(await splitting);
    t.diagnostic(error + out + (await shards('status')).out);
    assert.ok(error.includes(`--primary http://${first.endpoints} `), 'the target is no part of its source');
    assert.match(out, /Shard 1 now serves the hash slots 8192-16383/);
    assert.match(succeeded(await shards('split', to)).out, /already shard 1/);
    await incrementSpreadKeys(cluster.address(0).clusterPort, 3);
  });

  await t.test('refuses to merge shards, or to divide them unevenly', async () => {
    assertFails(await shards('disable'), 4, /cannot be merged/);
    assertFails(
      await shards('split', `--to=127.0.0.1:${await freePort()}`, '--count=3'),
      4,
      /--count can be 4, 6, 8/,
    );
  });
});

test('a split waits until its target is archived', async (t) => {
  const split = await (await ShardedCluster.start(t, { shards: 1 })).seedSplit(2);
  const port = await freePort();
  await split.startReplicator(`--archiver=127.0.0.1:${port}`);
  await logged(split.target, /the split waits, because the archiver of the new shard does not respond/);
  assert.equal((await split.source.replication()).handover?.phase, 'open');
  let stop: (() => void) | undefined;
  t.after(() => stop?.());
  const archiver = split.target.paxosctl(['archive', '--to', scratchDirectory(), `--port=${port}`], {
    onStart: (child) => (stop = () => child.kill('SIGTERM')),
  });
  await split.finish();
  stop?.();
  succeeded(await archiver);
});

test('paxosctl shards enable refuses a cluster that has a standby', async (t) => {
  const pair = await StandbyPair.start(t);
  await pair.caughtUp();
  for (const site of [pair.first, pair.second])
    assertFails(await site.paxosctl(['shards', 'enable']), 4, /standby/);
  assert.equal((await pair.first.replication()).ownership, null);
});
