/** Copies of data directories start at other addresses while their originals run (HeardIsNotDisplaced). */
import assert from 'node:assert/strict';
import { cpSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { tryDocument } from '../testing/console-document.ts';
import { allOnDisk, paxosctl, paxosctlAt, type Said, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { SingleReplica } from '../testing/single-replica.ts';

/**
 * A block-level copy is one whose marks reveal nothing. A directory without marks behaves in the same way.
 */
function copyDirectory(from: string, to: string, level: 'files' | 'blocks'): void {
  const filter = (file: string): boolean => level === 'files' || !/^(?:mark|stamp)/.test(path.basename(file));
  cpSync(from, to, { recursive: true, filter });
}

async function snapshot(cluster: RealCluster, index: number, to: string, level: 'files' | 'blocks') {
  // The running replica may rename a file while it is being copied.
  await eventually('the directory is copied', () => {
    try {
      rmSync(to, { recursive: true, force: true });
      copyDirectory(cluster.directoryOf(index), to, level);
      return true;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
      throw error;
    }
  });
}

async function copiesOf(t: TestContext, cluster: RealCluster, count: number, level: 'files' | 'blocks') {
  const copies = await SingleReplica.several(t, count);
  for (const [index, copy] of copies.entries()) await snapshot(cluster, index, copy.directory, level);
  return copies;
}

async function write(redisPort: number): Promise<void> {
  const connection = await RespConnection.open(redisPort);
  await eventually(
    'a write succeeds',
    async () => (await connection.ask('SET', 'key', 'value')) === '+OK\r\n',
  );
  connection.close();
}

async function assertServes(cluster: RealCluster): Promise<void> {
  for (const index of cluster.indexes) {
    assert.ok(cluster.isRunning(index), `HeardIsNotDisplaced: ${cluster.story()}`);
    await write(cluster.address(index).redisPort);
  }
}

async function assertStops(copy: SingleReplica): Promise<void> {
  assert.equal(await copy.ended(), 'exit code 5', copy.lines.join('\n'));
  await eventually('the copy says what it is', () => copy.says(/is a copy of a replica.*paxosctl recover/));
  assert.ok(existsSync(path.join(copy.directory, 'copied')));
  copy.lines.length = 0;
}

async function drill(t: TestContext, cluster: RealCluster, count: number, level: 'files' | 'blocks') {
  await assertServes(cluster);
  const copies = await copiesOf(t, cluster, count, level);
  const peers = copies.map(({ peerPort }) => `127.0.0.1:${peerPort}`).join();
  for (const copy of copies) copy.start(level === 'files' ? '--join' : `--peers=${peers}`);
  for (const copy of copies) await assertStops(copy);
  await assertServes(cluster);
  return copies;
}

test('copies stop beside their originals, and stay stopped while an original is down', async (t) => {
  const cluster = await RealCluster.start(t);
  await drill(t, cluster, 3, 'files');
  await drill(t, cluster, 2, 'blocks');
  const [copy] = await drill(t, cluster, 1, 'blocks');
  assert.ok(copy);
  await cluster.kill(0);
  for (let restart = 0; restart < 2; restart += 1) {
    copy.start('--join');
    await assertStops(copy);
  }
  cluster.restart(0);
  await cluster.ready(0);
  await assertServes(cluster);
});

test('a copy of the only member stops, and replaces the original once its mark is deleted', async (t) => {
  const [original, copy] = await SingleReplica.several(t, 2);
  assert.ok(original && copy);
  const secret = path.join(temporaryDirectory(t, 'drill'), 'secret');
  writeFileSync(secret, 'a secret that both processes of this test know', { mode: 0o600 });
  const serve = async (replica: SingleReplica): Promise<void> => {
    replica.start(`--cluster-secret-file=${secret}`);
    const url = `http://127.0.0.1:${replica.addresses.adminPort}/readyz`;
    await eventually('the replica is ready', () =>
      fetch(url).then(
        ({ ok }) => ok,
        () => false,
      ),
    );
    await write(replica.addresses.redisPort);
  };
  await serve(original);
  await original.kill();
  copyDirectory(original.directory, copy.directory, 'blocks');
  await serve(original);
  copy.start(`--cluster-secret-file=${secret}`);
  await assertStops(copy);
  await write(original.addresses.redisPort);

  await original.kill();
  rmSync(path.join(copy.directory, 'duplicate'));
  await serve(copy);
});

test('a copy waits for an original that restarts, and a moved directory takes its place', async (t) => {
  const cluster = await RealCluster.start(t);
  await assertServes(cluster);
  const startCopy = async (reason: RegExp): Promise<SingleReplica> => {
    const [copy] = await copiesOf(t, cluster, 1, 'files');
    assert.ok(copy);
    copy.start('--join');
    await eventually('the log explains the wait', () => copy.says(reason));
    assert.match((await copy.status())?.unreadyReasons[0] ?? '', /moved or copied from the replica at/);
    return copy;
  };
  await cluster.kill(...cluster.indexes);
  const copy = await startCopy(/no other member answers/);
  cluster.restart(0);
  await assertStops(copy);
  for (const index of [1, 2]) cluster.restart(index);
  await cluster.allReady();
  await assertServes(cluster);

  await cluster.kill(0);
  const moved = await startCopy(/may be restarting/);
  await eventually('the moved replica is ready', async () => (await moved.status())?.ready, 120_000);
  await write(moved.addresses.redisPort);
});

test('the steps of the manual make an independent cluster of copies that have been refused', async (t) => {
  const cluster = await RealCluster.start(t);
  await assertServes(cluster);
  await allOnDisk(cluster, 'value');
  let independent: RealCluster | undefined;
  t.after(() => independent?.end());
  const cwd = temporaryDirectory(t, 'drill');
  for (const [index, { directory }] of (await drill(t, cluster, 3, 'files')).entries())
    copyDirectory(directory, path.join(cwd, `copies/replica-${index}`), 'files');
  const portBase = await freePortBase(1);
  const run = (args: readonly string[]): Promise<Said> =>
    paxosctl(
      args.map((arg) => arg.replace(':7379', `:${portBase + 1_000}`)),
      { cwd, environment: { PAXOSCTL_ENDPOINTS: `127.0.0.1:${portBase + 3_000}` } },
    );
  const act = async (): Promise<void> => {
    independent = await RealCluster.start(t, 1, { directory: path.join(cwd, 'drill'), portBase });
  };
  const file = path.join(import.meta.dirname, '../../docs/operate/restore-drills.md');
  assert.equal(await tryDocument({ file, run, act }), 3);
  succeeded(await run(['put', 'key', 'changed in the drill']));
  assert.equal(succeeded(await paxosctlAt(cluster, cluster.indexes, ['get', 'key'])).out.trim(), 'value');
});
