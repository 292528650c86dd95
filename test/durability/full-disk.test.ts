/**
 * On a completely full disk, no replica exits, no data is lost, commands that free memory still work, and the
 * cluster recovers by itself.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  appendFileSync,
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  rmdirSync,
  rmSync,
  statfsSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { THOROUGH_ONLY } from '../../node/lib/testing/thorough.ts';
import { execute } from '../testing/keys-of-all-types.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { allAccept, allRefuse } from '../testing/refused-writes.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { asSeenByLeader } from '../testing/sick-disks.ts';

/** Three replicas hold two segments of 32 MiB each, which leaves room for a few more. */
const DISK_MIB = 300;
/** The size of a file that is removed to free space again. */
const BALLAST_MIB = 70;
const VALUE_BYTES = 64 * 1024;
/** Far more than the disk holds. */
const WRITES_MAX = (DISK_MIB * 1024 * 1024) / VALUE_BYTES;
const OTHER = 'other';

/**
 * The disk holds two snapshots of these keys and 130 MiB of segments. A snapshot is normally due when the log
 * is as large as the data, but there is far too little room for that.
 */
const TIGHT_KEYS = 90;
const TIGHT_DISK_MIB = 330;
const TIGHT_WRITES = 400;

/** Mounts a separate file system. Returns undefined if mounting is not permitted. */
function smallDisk(t: TestContext, mebibytes: number): string | undefined {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-disk-'));
  const mounted = spawnSync('mount', ['-t', 'tmpfs', '-o', `size=${mebibytes}m`, 'tmpfs', directory]);
  if (mounted.status !== 0) {
    rmdirSync(directory);
    return undefined;
  }
  t.after(() => {
    spawnSync('umount', ['-l', directory]);
    rmdirSync(directory);
  });
  return directory;
}

/** Like `smallDisk`, but with btrfs on a loop device. On btrfs, even overwriting takes space. */
function copyingDisk(t: TestContext, mebibytes: number): string | undefined {
  const parent = mkdtempSync(path.join(tmpdir(), 'paxoskv-btrfs-'));
  t.after(() => {
    spawnSync('umount', ['-l', directory]);
    rmSync(parent, { recursive: true, force: true });
  });
  const image = path.join(parent, 'image');
  const directory = path.join(parent, 'disk');
  writeFileSync(image, '');
  truncateSync(image, mebibytes * 1024 * 1024);
  mkdirSync(directory);
  if (spawnSync('mkfs.btrfs', ['--mixed', image]).status !== 0) return undefined;
  if (spawnSync('mount', ['-o', 'loop', image, directory]).status !== 0) return undefined;
  return directory;
}

/** Fills the rest of a disk, as another program might. */
function fillWith(ballast: string): void {
  const descriptor = openSync(ballast, 'w');
  for (const bytes of [1024 * 1024, 4096]) {
    try {
      for (;;) writeSync(descriptor, Buffer.alloc(bytes, 1));
    } catch (error) {
      assert.equal((error as NodeJS.ErrnoException).code, 'ENOSPC');
    }
  }
  fsyncSync(descriptor);
  closeSync(descriptor);
}

/** Adds ballast in small steps, because a replica may be writing to the disk too. */
function leaveFree(disk: string, mebibytes: number): void {
  for (let free = statfsSync(disk); free.bavail * free.bsize > mebibytes * 2 ** 20; free = statfsSync(disk))
    appendFileSync(path.join(disk, 'ballast'), Buffer.alloc(2 ** 20));
}

async function open(cluster: RealCluster, index: number): Promise<RespConnection> {
  return await RespConnection.open(cluster.address(index).redisPort);
}

/** Writes until a write is refused, and returns the number of accepted writes. */
async function fill(connection: RespConnection): Promise<number> {
  const value = 'v'.repeat(VALUE_BYTES);
  for (let count = 0; count < WRITES_MAX; count += 1) {
    const reply = await connection.ask('SET', `key ${count % 100}`, value);
    if (reply === '+OK\r\n') continue;
    assert.match(reply ?? 'nothing', /^-(?:MISCONF|CLUSTERDOWN|UNKNOWNOUTCOME) /);
    if (reply?.startsWith('-MISCONF ') === true) return count;
  }
  return assert.fail('the disk takes everything');
}

test(
  'with all disks full reads and deletes go on, writes get a clear error, and resume when there is room',
  THOROUGH_ONLY,
  async (t) => {
    const disk = smallDisk(t, DISK_MIB);
    if (disk === undefined) return t.skip('a file system can not be mounted here');
    const ballast = path.join(disk, 'ballast');
    writeFileSync(ballast, Buffer.alloc(BALLAST_MIB * 1024 * 1024, 1));
    const cluster = await RealCluster.start(t, 3, { parent: disk });
    const pids = cluster.indexes.map((index) => cluster.pid(index));
    const clients = await Promise.all(cluster.indexes.map((index) => open(cluster, index)));
    const [first] = clients;
    assert(first !== undefined);
    assert.equal(await first.ask('SET', OTHER, 'kept'), '+OK\r\n');
    t.diagnostic(`${await fill(first)} writes of 64 KiB filled the disk`);
    for (const client of clients) {
      // An election may be in progress, but the next leader has no disk space either.
      await eventually('everybody refuses what grows', async () =>
        (await client.ask('SET', 'new', 'x'))?.startsWith('-MISCONF ') === true ? true : undefined,
      );
      assert.equal(await client.ask('GET', OTHER), '$4\r\nkept\r\n');
      assert.match((await client.ask('DEL', 'key 1', 'key 2')) ?? '', /^:\d/);
      assert.equal(await client.ask('GET', 'key 1'), '$-1\r\n');
    }
    const { httpPort } = cluster.address(0);
    const refused = await fetch(`http://127.0.0.1:${httpPort}/v1/kv/new`, { method: 'PUT', body: 'x' });
    assert.equal(refused.status, 507);
    assert.match(await refused.text(), /disk/);
    await allRefuse(cluster, 'disk', /the disks? of 127\.0\.0\.1:\d+ .*no room for more log/);
    rmSync(ballast);
    await allAccept(cluster);
    for (const client of clients) {
      await eventually('writing goes on', async () =>
        (await client.ask('SET', 'new', 'x')) === '+OK\r\n' ? true : undefined,
      );
    }
    assert.deepEqual(
      cluster.indexes.map((index) => cluster.pid(index)),
      pids,
      'nobody died',
    );
    await cluster.assertSameState();
    for (const client of clients) client.close();
  },
);

test(
  'the follower whose disk filled up first votes again when all disks are full',
  THOROUGH_ONLY,
  async (t) => {
    const disks = [0, 1, 2].flatMap(() => smallDisk(t, 600) ?? []);
    if (disks.length === 0) return t.skip('a file system can not be mounted here');
    const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-cluster-'));
    for (const [index, disk] of disks.entries()) {
      mkdirSync(path.join(disk, 'data'));
      symlinkSync(path.join(disk, 'data'), path.join(directory, `replica-${index}`));
    }
    const cluster = await RealCluster.start(t, 3, { directory });
    const leader = await cluster.leader();
    const first = (leader + 1) % 3;
    const client = await open(cluster, leader);
    const value = 'v'.repeat(2 ** 20);
    let keys = 0;
    // Ballast leaves these disks enough for a segment, but not for a snapshot.
    const add = (tight: string[]) => {
      for (const disk of tight) leaveFree(disk, 50);
      return client.ask('SET', `key ${(keys += 1)}`, value);
    };
    // One log is full when its fifth segment begins, and the others when their sixth begins.
    for (let count = 0; count < 110; count += 1) assert.equal(await add([]), '+OK\r\n');
    for (let count = 110; count < 148; count += 1)
      assert.equal(await add(disks.slice(first, first + 1)), '+OK\r\n');
    await poll('writes are refused', async () => (await add(disks))?.startsWith('-MISCONF '));
    assert.equal(await client.ask('DEL', 'key 1'), ':1\r\n');
    await poll('it has caught up', async () => (await asSeenByLeader(cluster, first)).lagSlots === 0);
    assert.equal(await client.ask('FLUSHALL'), '+OK\r\n');
    await allAccept(cluster);
    await cluster.assertSameState();
    client.close();
  },
);

test(
  'a log that fills the disk before a snapshot is due frees space, since one snapshot always fits',
  THOROUGH_ONLY,
  async (t) => {
    const disk = smallDisk(t, TIGHT_DISK_MIB);
    if (disk === undefined) return t.skip('a file system can not be mounted here');
    const cluster = await RealCluster.start(t, 1, { parent: disk });
    const connection = await open(cluster, 0);
    const value = 'v'.repeat(1024 * 1024);
    let refusals = 0;
    for (let count = 0; count < TIGHT_WRITES; count += 1) {
      await eventually('writing goes on', async () => {
        const reply = await connection.ask('SET', `key ${count % TIGHT_KEYS}`, value);
        if (reply === '+OK\r\n') return true;
        assert.match(reply ?? 'nothing', /^-MISCONF /);
        refusals += 1;
        return undefined;
      });
    }
    t.diagnostic(`${refusals} refusals in ${TIGHT_WRITES} writes of 1 MiB`);
    assert.equal(await connection.ask('DBSIZE'), `:${TIGHT_KEYS}\r\n`);
    connection.close();
  },
);

test('a replica restarts on a disk that has no room for its high-water mark, and writes it later', async (t) => {
  const disk = smallDisk(t, 100);
  if (disk === undefined) return t.skip('a file system can not be mounted here');
  const cluster = await RealCluster.start(t, 1, { parent: disk });
  await execute(cluster, [`SET ${OTHER} kept`]);
  // A restart would free the space of an unfinished spare.
  await eventually('the spare is ready', () =>
    existsSync(path.join(cluster.directoryOf(0), 'log-000000000002')),
  );
  await cluster.kill(0);
  // The directories of earlier releases have no mark.
  const mark = path.join(cluster.directoryOf(0), 'high-water');
  rmSync(mark);
  // A restart deletes the stamp, and the mark could then take its block.
  for (const name of ['stamp', 'stamp.unfinished'])
    rmSync(path.join(cluster.directoryOf(0), name), { force: true });
  const ballast = path.join(disk, 'ballast');
  fillWith(ballast);
  cluster.restart(0);
  await cluster.ready(0);
  assert.deepEqual(await execute(cluster, [`GET ${OTHER}`]), ['kept']);
  await eventually('the replica warns', () => /cannot update the file high-water/.test(cluster.story()));
  rmSync(ballast);
  await eventually('the mark is written', () => statSync(mark).size > 0);
});

test(
  'on btrfs a disk that another program fills ends no replica and loses nothing, and writing resumes',
  THOROUGH_ONLY,
  async (t) => {
    const disk = copyingDisk(t, DISK_MIB);
    if (disk === undefined) return t.skip('btrfs can not be made or mounted here');
    const cluster = await RealCluster.start(t, 1, { parent: disk });
    assert.match(cluster.story(), /is on btrfs, which needs free space even to overwrite/);
    const pid = cluster.pid(0);
    const client = await open(cluster, 0);
    assert.equal(await client.ask('SET', OTHER, 'kept'), '+OK\r\n');
    const value = 'v'.repeat(VALUE_BYTES);
    assert.equal(await client.ask('SET', 'key 0', `0 ${value}`), '+OK\r\n');
    const ballast = path.join(disk, 'ballast');
    fillWith(ballast);
    let acknowledged = 0;
    const refusals = new Set<string>();
    for (let count = 1; count < 2_000 && refusals.size === 0; count += 1) {
      const reply = await client.ask('SET', `key ${count % 10}`, `${count} ${value}`);
      if (reply === '+OK\r\n') acknowledged = count;
      else refusals.add(reply ?? 'nothing');
    }
    t.diagnostic(`after ${acknowledged} writes of 64 KiB: ${[...refusals].join()}`);
    assert.match([...refusals].join(), /^-(?:MISCONF|CLUSTERDOWN|UNKNOWNOUTCOME) /);
    await allRefuse(cluster, 'disk', /the disk of 127\.0\.0\.1:\d+ \(.* used\) has no room/);
    // A leader that cannot finish its pending writes steps down. The replica's data is still readable.
    const reader = await open(cluster, 0);
    assert.equal(await reader.ask('READONLY'), '+OK\r\n');
    assert.equal(await reader.ask('GET', OTHER), '$4\r\nkept\r\n');
    reader.close();
    assert.equal(cluster.pid(0), pid, 'nobody died');
    rmSync(ballast);
    // Without a sync, btrfs frees the space only with its next transaction, up to 30 seconds later.
    assert.equal(spawnSync('sync', ['--file-system', disk]).status, 0);
    await eventually('writing goes on', async () =>
      (await client.ask('SET', 'new', 'x')) === '+OK\r\n' ? true : undefined,
    );
    await cluster.kill(0);
    cluster.restart(0);
    await cluster.allReady();
    const after = await open(cluster, 0);
    assert.equal(await after.ask('GET', OTHER), '$4\r\nkept\r\n');
    assert.match(
      (await after.ask('GET', `key ${acknowledged % 10}`)) ?? '',
      new RegExp(`\\n${acknowledged} v`),
    );
    for (const connection of [client, after]) connection.close();
  },
);
