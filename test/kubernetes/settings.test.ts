/** The precedence among a PaxosCluster, CONFIG SET and the flag, on real replicas. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { applySettings } from '../../operator/src/controller/managed-settings.ts';
import { ReplicaClient } from '../../operator/src/replica-client/replica-client.ts';
import type { PaxosCluster } from '../../operator/src/resource/paxos-cluster.ts';
import type { SettingsStatus } from '../../operator/src/resource/status/settings.ts';
import { paxosctlAt } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const MIB = 2 ** 20;
const OK = '+OK\r\n';

/** Repeats the request after an election. */
function ask(cluster: RealCluster, index: number, line: string): Promise<string> {
  return eventually(`replica ${index} answers ${line}`, async () => {
    const connection = await RespConnection.open(cluster.address(index).redisPort);
    const reply = await connection.ask(...line.split(' ')).finally(() => connection.close());
    return /^-(CLUSTERDOWN|UNKNOWNOUTCOME)/.test(reply ?? '') ? undefined : reply;
  });
}

/** The write comes after whatever a new leader proposes, and its replica has applied both when it answers. */
async function assertEverywhere(cluster: RealCluster, settings: Record<string, unknown>): Promise<void> {
  for (const index of cluster.indexes) {
    assert.match(await ask(cluster, index, 'DEL absent'), /^:0/);
    for (const [name, value] of Object.entries(settings))
      assert.equal((await ask(cluster, index, `CONFIG GET ${name}`)).split('\r\n')[4], String(value), name);
  }
}

async function replaceLeader(cluster: RealCluster): Promise<void> {
  const leader = await cluster.leader();
  await cluster.kill(leader);
  await ask(cluster, (leader + 1) % 3, 'DEL absent');
  cluster.restart(leader);
  await cluster.allReady();
}

async function restartFromSnapshots(cluster: RealCluster): Promise<void> {
  assert.equal((await paxosctlAt(cluster, [0], ['snapshot'])).code, EXIT.ok);
  await cluster.kill(...cluster.indexes);
  for (const index of cluster.indexes) cluster.restart(index);
  await cluster.allReady();
}

/** Does what the operator does in each reconcile. */
async function reconcile(
  cluster: RealCluster,
  databases: PaxosCluster['spec']['databases'],
  dataQuota?: string,
): Promise<SettingsStatus | undefined> {
  const replicas = new ReplicaClient(() => true);
  const { host, adminPort: port } = cluster.address(await cluster.leader());
  const leader = { address: host, host, port, secret: undefined, authority: undefined };
  const spec = {
    engine: { leaseReads: false, ...(dataQuota === undefined ? {} : { dataQuota }) },
    ...(databases === undefined ? {} : { databases }),
  };
  try {
    const report = await eventually('the leader reports', () => replicas.status(leader));
    return await applySettings(spec, report, (wanted) => replicas.setSettings(leader, wanted));
  } finally {
    replicas.close();
  }
}

test('the precedence of settings', async (t) => {
  const cluster = await RealCluster.start(t, 3, { dataQuota: '4MiB' });
  const config = (line: string) => paxosctlAt(cluster, [0], ['config', ...line.split(' ')]);

  await t.test('CONFIG SET overrides the flag of every later leader, until it is removed', async () => {
    await assertEverywhere(cluster, { maxmemory: 4 * MIB });
    assert.match((await config('get maxmemory')).out, /^maxmemory +4194304 +flag$/m);
    assert.equal(await ask(cluster, 1, 'CONFIG SET maxmemory 8mb db1-maxmemory-policy allkeys-lfu'), OK);
    await replaceLeader(cluster);
    await assertEverywhere(cluster, { maxmemory: 8 * MIB, 'db1-maxmemory-policy': 'allkeys-lfu' });
    await eventually('it warns', () => cluster.lines(0).some((line) => line.includes('has no effect')));
    assert.match(await ask(cluster, 0, `SETRANGE large ${5 * MIB} x`), /^:/);
    assert.equal(await ask(cluster, 0, 'SET small x'), OK);

    assert.equal(await ask(cluster, 2, 'CONFIG SET maxmemory default'), OK);
    assert.match(await ask(cluster, 0, 'SET small x'), /^-OOM /);
    assert.equal(await ask(cluster, 0, 'FLUSHALL'), OK);
  });

  await t.test('paxosctl changes, shows and removes settings', async () => {
    assert.match((await config('set maxmemory 9mb db2-maxmemory 1k')).out, /^db2-maxmemory +1000 +set$/m);
    const wrong = await config('set maxmemory 1mb maxmemory-policy lru');
    assert.equal(wrong.code, EXIT.refused);
    assert.match(wrong.error, /maxmemory-policy must be one of the following: volatile-lru/);
    assert.equal((await config('set maxmemory 1mb databases')).code, EXIT.usage);
    assert.equal((await config('unset db2-maxmemory')).code, EXIT.ok);
    await assertEverywhere(cluster, { maxmemory: 9 * MIB, 'db2-maxmemory': 0 });
  });

  await t.test('the resource overrides CONFIG SET, which is refused instead of undone', async () => {
    const overrides = [{ index: 3, quota: '1Mi', evictionPolicy: 'volatile-ttl' }] as const;
    assert.deepEqual(await reconcile(cluster, { count: 32, overrides }, '6Mi'), { ready: true });
    assert.equal(await ask(cluster, 0, 'CONFIG SET maxmemory-samples 7'), OK);
    await restartFromSnapshots(cluster);
    assert.match(await ask(cluster, 1, 'CONFIG SET maxmemory 1mb'), /is managed by a PaxosCluster/);
    assert.equal((await config('unset db3-maxmemory')).code, EXIT.refused);
    await assertEverywhere(cluster, {
      maxmemory: 6 * MIB,
      databases: 32,
      'db3-maxmemory': MIB,
      'db3-maxmemory-policy': 'volatile-ttl',
      'db1-maxmemory-policy': 'allkeys-lfu',
      'maxmemory-samples': 7,
    });

    assert.match((await config('set --force maxmemory 7mb')).out, /^maxmemory +7340032 +set$/m);
    await reconcile(cluster, { count: 32, overrides }, '6Mi');
    assert.match((await config('get maxmemory')).out, /^maxmemory +6291456 +managed$/m);
  });

  await t.test('the resource cannot hide keys, and frees the settings that it no longer names', async () => {
    assert.equal(await ask(cluster, 0, 'SET key x'), OK);
    assert.match(await ask(cluster, 0, 'MOVE key 20'), /^:1/);
    assert.match((await reconcile(cluster, { count: 2 }))?.message ?? '', /database 20 has keys/);
    assert.equal(await reconcile(cluster, undefined), undefined);
    await assertEverywhere(cluster, { maxmemory: 4 * MIB, databases: 32, 'db3-maxmemory-policy': 'default' });
    assert.equal(await ask(cluster, 0, 'CONFIG SET databases 21'), OK);
  });

  await t.test('the safe quota caps maxmemory', async () => {
    assert.equal(await ask(cluster, 0, 'CONFIG SET maxmemory 1000000gb'), OK);
    const [, safe] = /data_quota_safe:(\d+)/.exec(await ask(cluster, 0, 'INFO memory')) ?? [];
    await assertEverywhere(cluster, { maxmemory: safe });
  });
});
