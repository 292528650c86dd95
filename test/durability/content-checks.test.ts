/**
 * One byte changes in the memory of one replica: `paxosctl verify`, the metrics of the alert and the archiver
 * must notice.
 */
import assert from 'node:assert/strict';
import { readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RunningArchiver } from '../paxosctl/archive/testing/running-archiver.ts';
import { consoleTells } from '../testing/console-tells.ts';
import { execute, writeAllTypes } from '../testing/keys-of-all-types.ts';
import { jsonOf, paxosctlAt } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';

const program = path.join(import.meta.dirname, '../testing/flipping-replica.ts');

interface Verdict {
  readonly id: string;
  readonly state: string;
  readonly digest: string;
  readonly reason: string;
  readonly contents: string;
  readonly contentDigest: string | null;
}

async function verify(cluster: RealCluster): Promise<{ code: number | null; rows: Verdict[] }> {
  const said = await paxosctlAt(cluster, [0], ['verify', '--output', 'json']);
  return { code: said.code, rows: jsonOf(said) as Verdict[] };
}

async function clusterWithVictim(t: TestContext, environment = {}, replicas = 3): Promise<RealCluster> {
  const cluster = await RealCluster.start(t, replicas, { program, environment });
  await execute(cluster, ['SET victim balance']);
  await cluster.assertSameState();
  return cluster;
}

async function flip(cluster: RealCluster, index: number): Promise<void> {
  process.kill(cluster.pid(index), 'SIGUSR2');
  await eventually('the byte is flipped', () => cluster.lines(index).join().includes('flipped a byte'));
}

/** Waits until all replicas export a content check of one slot above `after`, as the alert rule requires. */
async function checkpoints(cluster: RealCluster, after: number): Promise<number[]> {
  return await poll(`all replicas export the same content check after slot ${after}`, async () => {
    const pages = await Promise.all(
      cluster.addresses.map(
        async ({ adminPort }) => await (await fetch(`http://127.0.0.1:${adminPort}/metrics`)).text(),
      ),
    );
    const gauge = (name: string): number[] =>
      pages.map((page) => Number(new RegExp(`^${name}\\{interval="contents"\\} (.+)$`, 'm').exec(page)?.[1]));
    const slots = gauge('paxoskv_digest_checkpoint_slot');
    return slots.every((slot) => slot > after && slot === slots[0]) && gauge('paxoskv_digest_checkpoint');
  });
}

test('paxosctl verify names the replica with a flipped byte, and accepts it when it is restarted from a snapshot', async (t) => {
  const cluster = await clusterWithVictim(t);
  await writeAllTypes(cluster);
  await execute(cluster, ['SCRIPT LOAD return(1)', 'ACL SETUSER ada on nopass']);
  const blocked = await RespConnection.open(cluster.address(1).redisPort);
  const popped = blocked.ask('BLPOP', 'nothing', '0');
  const healthy = await verify(cluster);
  assert.deepEqual(
    [healthy.code, ...healthy.rows.map(({ contents }) => contents)],
    [0, 'same', 'same', 'same'],
  );
  const snapshot = await fetch(`http://127.0.0.1:${cluster.address(2).adminPort}/v1/snapshot`, {
    method: 'POST',
  });
  assert.equal(snapshot.status, 200);

  await flip(cluster, 2);
  const damaged = (await cluster.status(2))?.id;
  const { code, rows } = await verify(cluster);
  assert.equal(code, 1);
  assert.equal(rows.find(({ id }) => id === damaged)?.state, 'different');
  const sound = rows.filter(({ id }) => id !== damaged);
  assert.equal(new Set(sound.map(({ contentDigest }) => contentDigest)).size, 1);
  for (const { reason } of sound) assert.equal(reason, `its contents differ from those of ${damaged}`);
  // The rolling digests do not show it.
  await cluster.assertSameState();
  const text = await paxosctlAt(cluster, [0], ['verify']);
  assert.match(text.error, new RegExp(`^The data of replica ${damaged} differs from that of the majority`));

  await poll('the replica has stopped', async () => (await cluster.status(2))?.divergence ?? undefined);
  await cluster.kill(2);
  rmSync(path.join(cluster.directoryOf(2), 'diverged'));
  cluster.restart(2);
  await cluster.allReady();
  assert.equal((await verify(cluster)).code, 0);
  await execute(cluster, ['RPUSH nothing something']);
  await popped;
  blocked.close();
});

test('the scheduled check of an idle cluster shows a flipped byte in the metrics of the alert and in the console', async (t) => {
  // With two voters, neither is outvoted, so both keep taking part in the checks.
  const cluster = await clusterWithVictim(t, { VERIFY_INTERVAL: '1s' }, 2);
  const applied = async (): Promise<number> => (await cluster.status(1))?.applied ?? assert.fail('no status');
  assert.equal(new Set(await checkpoints(cluster, await applied())).size, 1);
  await flip(cluster, 1);
  const [first, second] = await checkpoints(cluster, await applied());
  assert.notEqual(first, second);
  await consoleTells(t, cluster, 0, 'digests-differ');
});

test('the archiver discards the backup of a replica with a flipped byte, and takes it from another', async (t) => {
  const cluster = await clusterWithVictim(t);
  await writeAllTypes(cluster);
  const directory = scratchDirectory();
  const archiver = await RunningArchiver.start(t, cluster, ['--to', directory]);
  const { backups } = await archiver.until('there is a backup', (status) => status.backups.length === 1);
  const { rows } = await verify(cluster);
  assert.deepEqual([backups[0]?.contentDigest, backups[0]?.confirmedBy], [rows[0]?.contentDigest, 3]);

  const leader = await cluster.leader();
  const damaged = cluster.indexes.find((index) => index !== leader) as number;
  await flip(cluster, damaged);
  await archiver.stop('SIGKILL');
  // With only this endpoint, the damaged follower is the first replica that the archiver finds.
  const endpoint = `127.0.0.1:${cluster.address(damaged).adminPort}`;
  const second = await RunningArchiver.start(t, cluster, ['--to', directory, '--endpoints', endpoint]);
  const status = await second.backUp('after-the-flip');
  assert.match(
    second.printed,
    new RegExp(`from http://${endpoint} differs from the data of .*paxosctl verify`),
  );
  assert.deepEqual(
    status.backups.map(({ contentDigest, confirmedBy }) => [contentDigest, confirmedBy]),
    [
      [rows[0]?.contentDigest, 3],
      [rows[0]?.contentDigest, 2],
    ],
  );
  const files = readdirSync(path.join(directory, status.cluster ?? '', 'backups'));
  assert.equal(files.filter((file) => file.endsWith('.backup')).length, 2);
});
