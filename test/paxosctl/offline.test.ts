/**
 * `paxosctl` on the directories of replicas that were killed with SIGKILL: restore, recovery and damaged
 * files.
 */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { flipBit } from '../testing/flip-bit.ts';
import { addressesFor, allOnDisk, jsonOf, paxosctl, paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { RespConnection } from '../testing/resp-connection.ts';

interface Recovered {
  readonly cluster: string;
  readonly certainThrough: number;
  readonly through: number;
  readonly done: boolean;
  readonly newCluster?: string;
  readonly revision?: number;
  readonly consequences: readonly string[];
}

/** Names, lengths and contents of all files of a directory. */
function fingerprint(directory: string): string[] {
  return readdirSync(directory)
    .toSorted()
    .map((name) => {
      const bytes = readFileSync(path.join(directory, name));
      return `${name} ${bytes.length} ${createHash('sha256').update(bytes).digest('hex')}`;
    });
}

async function writeKeys(cluster: RealCluster, count: number): Promise<void> {
  for (let key = 0; key < count; key += 1)
    succeeded(await paxosctlAt(cluster, cluster.indexes, ['put', `key:${key}`, `value:${key}`]));
}

async function assertKeys(cluster: RealCluster, count: number): Promise<void> {
  for (let key = 0; key < count; key += 1) {
    assert.equal(succeeded(await paxosctlAt(cluster, [0], ['get', `key:${key}`])).out, `value:${key}`);
  }
}

/** One collection of each type, large enough to be stored in pages. */
const COLLECTIONS = ['HSET hash field', 'RPUSH list', 'SADD set', 'ZADD zset 1', 'XADD stream * field'].map(
  (line) => [...line.split(' '), 'long'.repeat(500)],
);

/** Writes the collections to database 0, and through a swap to database 3. */
const COLLECTION_WRITES = [...COLLECTIONS, ['SELECT', '7'], ...COLLECTIONS, ['SWAPDB', '7', '3']];

async function dumpCollections(cluster: RealCluster, writes: readonly string[][] = []): Promise<string> {
  const connection = await RespConnection.open(cluster.address(0).redisPort);
  await connection.pipeline(writes);
  const payloads = [];
  for (const database of ['0', '3']) {
    await connection.ask('SELECT', database);
    payloads.push(...(await connection.pipeline(COLLECTIONS.map(([, key = '']) => ['DUMP', key]))));
  }
  connection.close();
  assert.ok(payloads.every((payload) => payload?.includes('longlong')));
  return payloads.join();
}

/**
 * Clients of the old cluster may remember the entity tag of a lost value, or a revision at which to resume a
 * watch. That revision may be below or above the restored one.
 */
async function assertNoRevisionComesAgain(cluster: RealCluster, revision: number): Promise<void> {
  const { httpPort } = cluster.address(0);
  const url = `http://127.0.0.1:${httpPort}/v1`;
  const watch = async (from: number) => await fetch(`${url}/watch?prefix=&from=${from}`);
  for (const from of [1, 3, 6, 7, 8, revision, revision + 100]) {
    const answer = await watch(from);
    const { code, resumeFrom } = (await answer.json()) as Record<string, unknown>;
    assert.deepEqual([from, answer.status, code, resumeFrom], [from, 410, 'compacted', revision + 1]);
  }
  const put = async (headers: Record<string, string>) =>
    await fetch(`${url}/kv/key:0`, { method: 'PUT', body: 'value:0', headers });
  assert.equal((await put({ 'If-Match': '"1"' })).status, 204, 'what the backup holds keeps its tag');
  for (let tag = 1; tag < 10; tag += 1) assert.equal((await put({ 'If-Match': `"${tag}"` })).status, 412);
  assert.equal((await fetch(`${url}/kv/key:0`)).headers.get('etag'), `"${revision + 1}"`);
}

test('a backup, restored, is a new cluster with the same data, in which every replica has a new id', async (t) => {
  const cluster = await RealCluster.start(t);
  const directory = temporaryDirectory(t, 'paxosctl');
  await writeKeys(cluster, 5);
  const collections = await dumpCollections(cluster, COLLECTION_WRITES);
  const file = path.join(directory, 'backup');
  succeeded(await paxosctlAt(cluster, [0], ['backup', file]));
  // This write comes after the backup, so it is not in it.
  succeeded(await paxosctlAt(cluster, [0], ['put', 'late', 'x']));
  const old = await Promise.all(cluster.indexes.map((index) => cluster.status(index)));
  await cluster.kill(0, 1, 2);

  const portBase = await freePortBase(3);
  const data = mkdtempSync(path.join(tmpdir(), 'paxosctl-restored-'));
  const dirs = [0, 1, 2].map((index) => path.join(data, `replica-${index}`));
  const args = ['restore', file, ...dirs.flatMap((dir) => ['--dir', dir]), ...addressesFor(portBase, 3)];
  const rows = jsonOf(succeeded(await paxosctl([...args, '--output', 'json']))) as {
    replica: string;
    cluster: string;
    revision: number;
  }[];
  assert.equal(new Set(rows.map(({ replica }) => replica)).size, 3);
  const ids = new Set(old.map((status) => status?.id));
  assert.ok(rows.every(({ replica }) => !ids.has(replica)));
  succeeded(await paxosctl(['verify', ...dirs.flatMap((dir) => ['--dir', dir])]));
  for (const name of [
    file,
    ...dirs,
    ...readdirSync(dirs[0] ?? '').map((each) => path.join(dirs[0] ?? '', each)),
  ])
    assert.equal(statSync(name).mode & 0o077, 0, `${name} is for its owner only`);
  const twice = await paxosctl(args);
  assert.equal(twice.code, 4);
  assert.match(twice.error, /is not empty/);

  const restored = await RealCluster.start(t, 3, { directory: data, portBase });
  await assertKeys(restored, 5);
  assert.equal(await dumpCollections(restored), collections);
  assert.equal((await paxosctlAt(restored, [0], ['get', 'late'])).code, 1);
  await assertNoRevisionComesAgain(restored, rows[0]?.revision ?? 0);
  const status = await restored.status(0);
  assert.equal(status?.cluster, rows[0]?.cluster);
  assert.notEqual(status?.cluster, old[0]?.cluster);
  await writeKeys(restored, 6);
  await restored.assertSameState();
  succeeded(await paxosctlAt(restored, [0], ['verify']));
});

test('a damaged or short backup is refused, and no directory is made of it', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const directory = temporaryDirectory(t, 'paxosctl');
  await writeKeys(cluster, 3);
  const file = path.join(directory, 'backup');
  succeeded(await paxosctlAt(cluster, [0], ['backup', file]));
  const bytes = readFileSync(file).length;
  const target = path.join(directory, 'new');
  for (const damage of [
    (name: string) => flipBit(name, Math.floor(bytes / 2)),
    (name: string) => truncateSync(name, bytes - 1),
  ]) {
    const copy = path.join(directory, 'copy');
    cpSync(file, copy);
    damage(copy);
    const said = await paxosctl(['restore', copy, '--dir', target]);
    assert.equal(said.code, 1, said.out);
    assert.match(said.error, /a snapshot is damaged at byte/);
    assert.match(said.error, new RegExp(`${copy} is damaged or is not a backup[^]*try: copy it again`));
    assert.ok(!existsSync(target));
  }
  assert.match(
    (await paxosctl(['restore', path.join(directory, 'none'), '--dir', target])).error,
    /must be a backup/,
  );
});

test('recover makes a new cluster of what is left of one without a quorum, and leaves the survivors alone', async (t) => {
  const cluster = await RealCluster.start(t);
  await writeKeys(cluster, 5);
  const collections = await dumpCollections(cluster, COLLECTION_WRITES);
  succeeded(await paxosctlAt(cluster, cluster.indexes, ['put', 'last', 'the last value']));
  const leader = await cluster.leader();
  const survivor = (leader + 1) % 3;
  const status = await cluster.status(survivor);
  await allOnDisk(cluster, 'the last value');
  const running = await paxosctl(['recover', '--dir', cluster.directoryOf(survivor)]);
  assert.equal(running.code, 4);
  assert.match(running.error, /is in use by another process[^]*first stop all replicas of the old cluster/);

  await cluster.kill(0, 1, 2);
  const left = cluster.directoryOf(survivor);
  const before = fingerprint(left);
  const told = await paxosctl(['recover', '--dir', left, '--output', 'json']);
  assert.equal(told.code, 4);
  const plan = jsonOf(told) as Recovered;
  assert.equal(plan.cluster, status?.cluster);
  assert.equal(plan.done, false);
  assert.match(plan.consequences.join('\n'), /directories of 1 of them/);
  assert.match(plan.consequences.join('\n'), /all acknowledged writes in slots after/);

  const data = mkdtempSync(path.join(tmpdir(), 'paxosctl-recovered-'));
  t.after(() => rmSync(data, { recursive: true, force: true }));
  const into = path.join(data, 'replica-0');
  const portBase = await freePortBase(1);
  const base = ['recover', '--dir', left, '--into', into, ...addressesFor(portBase, 1)];
  const wrong = await paxosctl([...base, '--force', 'f'.repeat(32)]);
  assert.equal(wrong.code, 4);
  assert.match(wrong.error, /is not the id of the cluster/);
  const itself = await paxosctl(['recover', '--dir', left, '--into', left, '--force', plan.cluster]);
  assert.equal(itself.code, 2);
  const other = cluster.directoryOf(leader);
  const full = await paxosctl(['recover', '--dir', left, '--into', other, '--force', plan.cluster]);
  assert.equal(full.code, 4);
  assert.match(full.error, /is not empty/);

  const done = jsonOf(
    succeeded(await paxosctl([...base, '--force', plan.cluster, '--output', 'json'])),
  ) as Recovered;
  assert.equal(done.done, true);
  assert.notEqual(done.newCluster, plan.cluster);
  assert.deepEqual(fingerprint(left), before, 'the survivor was not changed');

  const recovered = await RealCluster.start(t, 1, { directory: data, portBase });
  await assertKeys(recovered, 5);
  assert.equal(await dumpCollections(recovered), collections);
  await assertNoRevisionComesAgain(recovered, done.revision ?? 0);
  await writeKeys(recovered, 6);
  assert.equal((await recovered.status(0))?.cluster, done.newCluster);
});

test('recover says that a quorum is left, and refuses directories that do not belong together', async (t) => {
  const cluster = await RealCluster.start(t);
  const another = await RealCluster.start(t, 1);
  await writeKeys(cluster, 2);
  await cluster.kill(0, 1, 2);
  await another.kill(0);
  const dirs = [0, 1].flatMap((index) => ['--dir', cluster.directoryOf(index)]);
  const quorum = await paxosctl(['recover', ...dirs]);
  assert.equal(quorum.code, 4);
  assert.match(quorum.out, /These directories are a quorum/);
  const mixed = await paxosctl(['recover', ...dirs, '--dir', another.directoryOf(0)]);
  assert.equal(mixed.code, 4);
  assert.match(mixed.error, /belongs to cluster [0-9a-f]{32}, but .* to cluster/);
  const copy = path.join(temporaryDirectory(t, 'paxosctl'), 'copy');
  cpSync(cluster.directoryOf(0), copy, { recursive: true });
  const twice = await paxosctl(['recover', ...dirs, '--dir', copy]);
  assert.equal(twice.code, 4);
  assert.match(twice.error, /belong to the same replica/);
  const empty = await paxosctl(['recover', '--dir', temporaryDirectory(t, 'paxosctl')]);
  assert.equal(empty.code, 4);
  assert.match(empty.error, /has no log of a replica/);
});

test('verify, log, diff and recover tell of a damaged record, and none of them changes the directory', async (t) => {
  const cluster = await RealCluster.start(t);
  await writeKeys(cluster, 4);
  await cluster.kill(0, 1, 2);
  const [sound, damaged] = [cluster.directoryOf(0), cluster.directoryOf(1)];
  succeeded(await paxosctl(['verify', '--dir', sound, '--dir', damaged]));
  const same = succeeded(await paxosctl(['diff', '--dir', sound, '--dir', damaged]));
  assert.match(same.error, / 0 differ/);
  const records = (await paxosctl(['log', '--dir', damaged, '--kind', 'entry', '--output', 'json'])).out
    .trim()
    .split('\n');
  // Avoid the first write, with which a replica that started late may have received several entries.
  const last = JSON.parse(records.at(-1) ?? '') as { file: string; offset: number };
  flipBit(path.join(damaged, last.file), last.offset + 20);

  const before = fingerprint(damaged);
  const verified = await paxosctl(['verify', '--dir', sound, '--dir', damaged, '--output', 'json']);
  assert.equal(verified.code, 1);
  const states = jsonOf(verified) as { directory: string; state: string; detail: string }[];
  assert.deepEqual(
    states.map(({ state }) => state),
    ['ok', 'damaged'],
  );
  assert.match(states[1]?.detail ?? '', /log-000000000001 at byte \d+: a damaged record/);
  const printed = await paxosctl(['log', '--dir', damaged]);
  assert.equal(printed.code, 1);
  assert.match(printed.out, /accepted slot 1 /);
  assert.match(printed.error, /damaged record/);
  const compared = await paxosctl(['diff', '--dir', sound, '--dir', damaged]);
  assert.equal(compared.code, 1, compared.out);
  assert.match(compared.error, /damaged record/);
  assert.deepEqual(fingerprint(damaged), before);
});

test('verify checks snapshots, and takes a torn end for what it is', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  await writeKeys(cluster, 4);
  succeeded(await paxosctlAt(cluster, [0], ['snapshot']));
  const directory = cluster.directoryOf(0);
  const inUse = await paxosctl(['verify', '--dir', directory]);
  assert.match(inUse.error, /A replica is running in one of them/);
  await cluster.kill(0);
  const sound = succeeded(await paxosctl(['verify', '--dir', directory]));
  assert.match(sound.out, /snapshot-\d{12} +ok +slot \d+, 4 keys/);
  // Simulate a torn write: only some of its sectors follow the last synced one.
  const segment = path.join(directory, 'log-000000000001');
  flipBit(segment, readFileSync(segment).length - 700);
  const torn = succeeded(await paxosctl(['verify', '--dir', directory]));
  assert.match(torn.out, /log +ok .*bytes at the end were never synced, and are removed at the next start/);

  const name = readdirSync(directory).find((each) => each.startsWith('snapshot-')) ?? '';
  flipBit(path.join(directory, name), 300);
  const damaged = await paxosctl(['verify', '--dir', directory]);
  assert.equal(damaged.code, 1);
  assert.match(damaged.out, /damaged +a snapshot is damaged at byte/);
});

test('recover reads the intact part of the last survivor, reports the damage, and keeps the directory', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  await writeKeys(cluster, 4);
  await cluster.kill(0);
  const left = cluster.directoryOf(0);
  const records = (await paxosctl(['log', '--dir', left, '--kind', 'entry', '--output', 'json'])).out
    .trim()
    .split('\n');
  const last = JSON.parse(records.at(-1) ?? '') as { file: string; offset: number; slot: number };
  flipBit(path.join(left, last.file), last.offset + 20);
  const before = fingerprint(left);

  const told = await paxosctl(['recover', '--dir', left, '--output', 'json']);
  assert.equal(told.code, 4, told.error);
  const plan = jsonOf(told) as Recovered;
  const text = plan.consequences.join('\n');
  assert.match(text, /is damaged \(log-000000000001 at byte \d+: a damaged record/);
  assert.match(text, new RegExp(`is used, up to slot ${last.slot - 1};.*Keep this directory`));
  assert.match(text, /Lost: all acknowledged writes in slots after/);
  assert.doesNotMatch(text, /[Rr]emove|These are a quorum/);
  assert.equal(plan.through, last.slot - 1);

  const data = mkdtempSync(path.join(tmpdir(), 'paxosctl-recovered-'));
  t.after(() => rmSync(data, { recursive: true, force: true }));
  const portBase = await freePortBase(1);
  const into = path.join(data, 'replica-0');
  const force = ['--into', into, '--force', plan.cluster, ...addressesFor(portBase, 1)];
  succeeded(await paxosctl(['recover', '--dir', left, ...force]));
  assert.deepEqual(fingerprint(left), before);
  const recovered = await RealCluster.start(t, 1, { directory: data, portBase });
  await assertKeys(recovered, 3);
  await recovered.kill(0);

  // With an unreadable directory, recovery uses another one if given, and otherwise advises keeping it.
  const [header] = readdirSync(left)
    .filter((name) => name.startsWith('log-'))
    .toSorted();
  flipBit(path.join(left, header ?? ''), 20);
  const alone = await paxosctl(['recover', '--dir', left]);
  assert.equal(alone.code, 1);
  assert.match(alone.error, new RegExp(`${left} is damaged: .*[^]*try: keep them`));
  assert.doesNotMatch(alone.error, /[Rr]emove/);
  const both = await paxosctl(['recover', '--dir', left, '--dir', recovered.directoryOf(0)]);
  assert.match(both.out, new RegExp(`${left} is not used because it is damaged`));
  const same = await paxosctl(['recover', '--dir', left, '--dir', `${left}/.`]);
  assert.equal(same.code, 2);
  assert.match(same.error, /--dir must name each directory once/);
});

test('recover does without a damaged snapshot where the log holds what it stands for', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  await writeKeys(cluster, 4);
  succeeded(await paxosctlAt(cluster, [0], ['snapshot']));
  await cluster.kill(0);
  const left = cluster.directoryOf(0);
  const name = readdirSync(left).find((each) => each.startsWith('snapshot-')) ?? '';
  flipBit(path.join(left, name), 300);
  const told = await paxosctl(['recover', '--dir', left, '--output', 'json']);
  const log = readdirSync(left).includes('log-000000000001');
  if (log) assert.match((jsonOf(told) as Recovered).consequences.join('\n'), /a snapshot is damaged at byte/);
  else assert.match(told.error, /a snapshot is damaged at byte/);
  assert.doesNotMatch(`${told.out}${told.error}`, /[Rr]emove/);
});
