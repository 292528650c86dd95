/** A replica whose directory was damaged while it was down either has all its data, or refuses to start. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { THOROUGH } from '../../node/lib/testing/thorough.ts';
import {
  currentSegment,
  DAMAGES,
  filesIn,
  SEGMENT,
  SNAPSHOT,
  usedBytes,
  zeroFrom,
} from '../testing/file-damage.ts';
import { execute } from '../testing/keys-of-all-types.ts';
import { addressesFor, allOnDisk, paxosctl, succeeded } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { growLog } from '../testing/retained-log.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';

const REFUSED = 'exit code 3';
const ADVICE = /replace this replica|add the replica as a new member/;
/** Each kind costs two programs for each file, so the others are tried only in the thorough run. */
const KINDS: readonly (keyof typeof DAMAGES)[] = THOROUGH
  ? (Object.keys(DAMAGES) as (keyof typeof DAMAGES)[])
  : ['emptied', 'zeroed from its last sector on', 'changed in one bit', 'deleted'];

const only = (pattern: RegExp) => (directory: string) => filesIn(directory, pattern)[0];
const FILES = {
  'a full segment': only(SEGMENT),
  'the current segment': currentSegment,
  'the spare segment': (directory: string) => filesIn(directory, SEGMENT).at(-1),
  'the snapshot': only(SNAPSHOT),
  'the high-water mark': only(/^high-water$/),
  'the stamp': only(/^stamp$/),
  'the mark against copies': only(/^mark-/),
  'the lock': only(/^lock$/),
};

async function stop(cluster: RealCluster, index: number): Promise<void> {
  cluster.signal(index, 'SIGTERM');
  assert.equal(await cluster.ended(index), 'exit code 0');
}

/** Returns the output of the replica if it has refused to start. */
async function refusalAtStart(cluster: RealCluster, index: number): Promise<string | undefined> {
  const seen = cluster.lines(index).length;
  cluster.restart(index);
  await poll(
    `replica ${index} is ready or has exited`,
    async () => !cluster.isRunning(index) || (await cluster.readiness(index))?.code === 200,
  );
  if (cluster.isRunning(index)) return undefined;
  assert.equal(await cluster.ended(index), REFUSED);
  return cluster.lines(index).slice(seen).join('\n');
}

test('with any damage to any file, a replica has all its data or says what to do, and verify agrees', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const directory = cluster.directoryOf(0);
  await execute(cluster, ['SET old kept']);
  await growLog(cluster, 33);
  let count = 0;
  const countAndStop = async (): Promise<void> => {
    count += 1;
    assert.deepEqual((await execute(cluster, ['GET old', 'INCR count'])).map(String), ['kept', `${count}`]);
    await eventually('the spare is ready', () => filesIn(directory, SEGMENT).length === 3);
    await stop(cluster, 0);
  };
  await countAndStop();
  const listed = Object.values(FILES).map((find) => path.basename(find(directory) ?? ''));
  assert.deepEqual(listed.toSorted(), readdirSync(directory).toSorted());

  for (const [role, find] of Object.entries(FILES)) {
    await t.test(role, async () => {
      for (const kind of KINDS) {
        const file = find(directory) ?? assert.fail(`${role} is missing`);
        const before = readFileSync(file);
        DAMAGES[kind](file);
        if (existsSync(file) && readFileSync(file).equals(before)) continue;
        const verified = await paxosctl(['verify', '--dir', directory]);
        const refusal = await refusalAtStart(cluster, 0);
        assert.equal(verified.code, refusal === undefined ? 0 : 1, `${kind}: ${verified.out}${refusal}`);
        if (refusal === undefined) await countAndStop();
        else {
          assert.match(refusal, ADVICE, kind);
          assert.match(role, /segment|snapshot/, `${kind}: this file holds no data`);
          writeFileSync(file, before);
        }
      }
    });
  }
});

test('a zeroed end is refused after a kill too, when the replica had no chance to close its files', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const directory = cluster.directoryOf(0);
  const offset = usedBytes(currentSegment(directory));
  await execute(cluster, ['SET lost 1']);
  // The second new mark was written after the first, and so after the write above.
  const marks = new Set<string>();
  await poll('the mark has changed twice', async () => {
    marks.add(readFileSync(path.join(directory, 'high-water'), 'hex'));
    await execute(cluster, ['INCR count']);
    return marks.size === 3;
  });
  await cluster.kill(0);
  zeroFrom(currentSegment(directory), offset + 8 - (offset % 8 || 8));
  assert.match((await refusalAtStart(cluster, 0)) ?? '', /log-000000000001 has lost synced writes/);
});

test('a follower whose log was emptied elects no leader that lacks acknowledged writes', async (t) => {
  const cluster = await RealCluster.start(t, 3);
  const leader = await cluster.leader();
  const [damaged = -1, lagging = -1] = cluster.indexes.filter((index) => index !== leader);
  await growLog(cluster, 33);
  await stop(cluster, lagging);
  await execute(cluster, ['SET acknowledged yes'], leader);
  await cluster.kill(leader, damaged);
  DAMAGES.emptied(currentSegment(cluster.directoryOf(damaged)));
  cluster.restart(lagging);
  assert.match((await refusalAtStart(cluster, damaged)) ?? '', /log-000000000002 was truncated/);
  cluster.restart(leader);
  await cluster.ready(leader, lagging);
  assert.deepEqual(await execute(cluster, ['GET acknowledged'], lagging), ['yes']);
});

test('recover uses what remains of logs that have lost their end, and names the loss', async (t) => {
  const cluster = await RealCluster.start(t, 3);
  await execute(cluster, ['SET early kept-value']);
  await allOnDisk(cluster, 'kept-value');
  await execute(cluster, [`SET late ${'x'.repeat(2_000)}lost-value`]);
  await allOnDisk(cluster, 'lost-value');
  const old = await cluster.status(0);
  for (const index of cluster.indexes) await stop(cluster, index);
  const directories = cluster.indexes.map((index) => cluster.directoryOf(index));
  const [zeroed = '', emptied = ''] = directories.map(currentSegment);
  zeroFrom(zeroed, readFileSync(zeroed).indexOf('lost-value') & ~511);
  DAMAGES.emptied(emptied);
  const parent = scratchDirectory();
  const { out, error } = succeeded(
    await paxosctl([
      'recover',
      ...directories.slice(0, 2).flatMap((directory) => ['--dir', directory]),
      '--into',
      path.join(parent, 'replica-0'),
      ...addressesFor(cluster.address(0).redisPort, 1),
      `--force=${old?.cluster}`,
    ]),
  );
  assert.match(out + error, /replica-0 is damaged \(log-000000000001 /);
  assert.match(out + error, /replica-1 is not used because it is damaged: log-000000000001 was truncated/);
  const recovered = await RealCluster.start(t, 1, {
    directory: parent,
    portBase: cluster.address(0).redisPort,
  });
  assert.deepEqual(await execute(recovered, ['GET early', 'GET late']), ['kept-value', null]);
});

for (const kind of ['emptied', 'zeroed from its last sector on'] as const) {
  test(`prepare keeps a directory whose log was ${kind}, until its replica is removed`, async (t) => {
    const cluster = await RealCluster.start(t, 1);
    const { id } = (await cluster.status(0)) ?? assert.fail('there is no status');
    await stop(cluster, 0);
    const directory = cluster.directoryOf(0);
    DAMAGES[kind](currentSegment(directory));
    const orders = path.join(scratchDirectory(), 'orders.json');
    const prepare = async (removed: string): Promise<string[]> => {
      writeFileSync(orders, JSON.stringify({ removedReplicas: [removed], retiredClusters: [] }));
      const options = [`--dir=${directory}`, `--orders=${orders}`, '--pod=127.0.0.1', '--address={pod}:7379'];
      succeeded(await paxosctl(['prepare', ...options]));
      return readdirSync(cluster.directory).filter((name) => /^re(?:plica|moved)-/.test(name));
    };
    assert.deepEqual(await prepare('0123456789ab'), ['replica-0']);
    assert.deepEqual(await prepare(id), [`removed-${id}`]);
  });
}
