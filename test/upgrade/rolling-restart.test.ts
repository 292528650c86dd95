/**
 * A rolling upgrade under load: replicas of release 0.1.0 are ended and started again with the
 * present sources, one after the other, the leader last. Nothing acknowledged may be lost, no read be stale.
 */
import assert from 'node:assert/strict';
import { mkdtempSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { OLDER_COMMAND_KEYS_MAX } from '../../node/src/kv/limits.ts';
import { VERSION } from '../../node/src/paxos/cluster-version.ts';
import { endTogether } from '../released/testing/stored-data.ts';
import { eventually } from '../../node/src/testing/eventually.ts';
import { Load } from '../testing/load.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { releaseNamed, sourcesMissing, writePrograms } from '../testing/releases.ts';
import { RespConnection } from '../testing/resp-connection.ts';

/** A name for a program that can be given to another program: what starts from then on is that one. */
class CurrentProgram {
  readonly file: string;

  constructor(file: string, target: string) {
    this.file = file;
    symlinkSync(target, file);
  }

  set(target: string): void {
    symlinkSync(target, `${this.file}.next`);
    renameSync(`${this.file}.next`, this.file);
  }
}

/** One more than a command may name until all members know version 3. */
const MANY_KEYS = OLDER_COMMAND_KEYS_MAX + 1;

async function writeKeys(connection: RespConnection, count: number): Promise<string | undefined> {
  const pairs = Array.from({ length: count }, (_, number) => [`many:${number}`, 'x']).flat();
  return await connection.ask('MSET', ...pairs);
}

/** What the two releases apply in different ways when each is by itself: both must come to one state. */
async function writeWhatDiffers(cluster: RealCluster, older: number, upgraded: number): Promise<void> {
  const atOlder = await RespConnection.open(cluster.address(older).redisPort);
  assert.equal(await writeKeys(atOlder, OLDER_COMMAND_KEYS_MAX), '+OK\r\n');
  await endTogether(atOlder);
  atOlder.close();
  const atUpgraded = await RespConnection.open(cluster.address(upgraded).redisPort);
  assert.match((await writeKeys(atUpgraded, MANY_KEYS)) ?? '', /^-ERR too many keys/);
  assert.match((await atUpgraded.ask('PUBLISH', 'c', 'm')) ?? '', /^-CLUSTERDOWN .*older release/);
  assert.match((await atUpgraded.ask('SUBSCRIBE', 'c')) ?? '', /^\*3/);
  assert.doesNotMatch(cluster.lines(older).join('\n'), /frame/);
  atUpgraded.close();
}

const release = releaseNamed('0.1.0');
const skip = sourcesMissing(release);

test('a cluster is upgraded replica by replica under load and loses nothing', { skip }, async (t) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'paxoskv-upgrade-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const older = writePrograms(release, folder).replica;
  const program = new CurrentProgram(path.join(folder, 'replica.ts'), older);
  const cluster = await RealCluster.start(t, 3, { program: program.file });
  const load = new Load(t, cluster, 8);
  await load.progress(300);
  const restart = async (index: number, target: string): Promise<void> => {
    program.set(target);
    cluster.signal(index, 'SIGTERM');
    assert.equal(await cluster.ended(index), 'exit code 0');
    cluster.restart(index);
    await cluster.ready(index);
    await load.progress(200);
  };
  const leader = await cluster.leader();
  const followers = cluster.indexes.filter((each) => each !== leader);
  const [first = 0] = followers;
  await restart(first, REPLICA_PROGRAM);
  // Until all are upgraded there is a way back, and what one release does otherwise has one outcome on all.
  await writeWhatDiffers(cluster, leader, first);
  await restart(first, older);
  for (const index of [...followers, leader]) await restart(index, REPLICA_PROGRAM);
  await eventually(`the cluster has agreed on version ${VERSION}`, async () => {
    const statuses = await Promise.all(cluster.indexes.map((index) => cluster.status(index)));
    return statuses.every((status) => status?.version === VERSION) ? true : undefined;
  });
  const connection = await RespConnection.open(cluster.address(first).redisPort);
  assert.equal(await writeKeys(connection, MANY_KEYS), '+OK\r\n');
  connection.close();
  await load.progress(300);
  await load.stop();
  await load.assertNothingLost();
  await cluster.assertSameState();
});
