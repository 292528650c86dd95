/**
 * Records what a release offers to programs and what it stores, for the tests beside this file:
 *
 *     node_modules/.bin/node test/released/testing/record.ts 0.2.0
 *
 * It takes the release from git, runs its replicas with the same programs as the tests, and writes `RELEASE/answers.json`, `RELEASE/names.json` and
 * three data directories below `RELEASE/data/`: of a replica with its whole log, of one whose log was trimmed, and of one that got a snapshot from a peer.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { writeSources } from '../../testing/commit-sources.ts';
import { eventually } from '../../../node/src/testing/eventually.ts';
import { paxosctlAt, succeeded } from '../../testing/paxosctl.ts';
import { RealCluster } from '../../testing/real-cluster.ts';
import { releaseNamed } from '../../testing/releases.ts';
import { RespConnection } from '../../testing/resp-connection.ts';
import { answersOf } from './answers.ts';
import { contentOf } from './content.ts';
import { namesOf } from './names.ts';
import { packDirectory } from './packed-directory.ts';
import { fillStore, overfillLog } from './stored-data.ts';

const { name: releaseName, commit } = releaseNamed(process.argv[2] ?? '');
const target = path.join(import.meta.dirname, '..', releaseName);

/** The release as it was, with its own packages. */
function checkout(t: TestContext): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-release-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  writeSources(commit, directory);
  execFileSync('node', ['scripts/install.mjs'], { cwd: directory, stdio: 'inherit' });
  return directory;
}

function write(name: string, content: unknown): void {
  mkdirSync(path.dirname(path.join(target, name)), { recursive: true });
  writeFileSync(path.join(target, name), `${JSON.stringify(content, undefined, 1)}\n`);
}

test(`records ${releaseName}`, async (t) => {
  const release = checkout(t);
  const program = path.join(release, 'node/src/main.ts');
  write('names.json', namesOf(release));
  write('answers.json', await answersOf(t, { program, paxosctl: path.join(release, 'node/ctl/main.ts') }));

  const alone = await RealCluster.start(t, 1, { program });
  await fillStore(alone, 0);
  await keep(alone, 0, 'log-alone');

  const full = await RealCluster.start(t, 3, { program, dataQuota: '1GiB' });
  const left = (await full.leader()) === 0 ? 1 : 0;
  await fillStore(full, await full.leader());
  await full.kill(left);
  await overfillLog(full, await full.leader());
  full.restart(left);
  await full.allReady();
  await full.assertSameState();

  // Each of the two directories becomes one that starts by itself: the last member of its cluster.
  const copy = mkdtempSync(path.join(tmpdir(), 'paxoskv-copy-'));
  const portBase = full.address(0).redisPort;
  await full.kill(0, 1, 2);
  cpSync(full.directory, copy, { recursive: true });
  await full.end();
  for (const [name, last] of [
    ['trimmed', 2],
    ['from-a-peer', left],
  ] as const) {
    const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-last-'));
    cpSync(copy, directory, { recursive: true });
    const cluster = await RealCluster.start(t, 3, { program, directory, portBase });
    await removeOthers(cluster, last);
    const connection = await RespConnection.open(cluster.address(last).redisPort);
    await connection.ask('SET', 'written last', name);
    connection.close();
    await keep(cluster, last, name);
  }
  rmSync(copy, { recursive: true, force: true });
});

/** Keeps the directory of a replica, and what it says itself of the data in it. */
async function keep(cluster: RealCluster, index: number, name: string): Promise<void> {
  write(path.join('data', `${name}.json`), await contentOf(cluster, index));
  await cluster.kill(index);
  packDirectory(cluster.directoryOf(index), path.join(target, 'data', name));
  await cluster.end();
}

/** Removes all members but one, which leads then. */
async function removeOthers(cluster: RealCluster, last: number): Promise<void> {
  const kept = (await cluster.status(last))?.id ?? '';
  for (const index of cluster.indexes.filter((each) => each !== last)) {
    const id = (await cluster.status(index))?.id ?? '';
    await eventually(`${id} is removed`, async () => {
      await paxosctlAt(cluster, [last], ['transfer', kept]);
      const { code } = await paxosctlAt(cluster, [last], ['member', 'remove', id]);
      return code === 0 ? true : undefined;
    });
    await cluster.ended(index);
  }
  succeeded(await paxosctlAt(cluster, [last], ['snapshot']));
}
