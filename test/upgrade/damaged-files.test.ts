/** The protection against damaged files works beside release 0.5.0, which knows nothing of it. */
import assert from 'node:assert/strict';
import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { currentSegment, DAMAGES, filesIn, SNAPSHOT } from '../testing/file-damage.ts';
import { flipBit } from '../testing/flip-bit.ts';
import { execute } from '../testing/keys-of-all-types.ts';
import { paxosctl, succeeded } from '../testing/paxosctl.ts';
import type { RealCluster } from '../testing/real-cluster.ts';
import { programsOf, releaseNamed, sourcesMissing } from '../testing/releases.ts';
import { growLog } from '../testing/retained-log.ts';
import { MixedCluster } from './testing/mixed-cluster.ts';

const RELEASE = releaseNamed('0.5.0');
const OPTIONS = { skip: sourcesMissing(RELEASE) };

async function trimLogs(cluster: RealCluster, indexes: number[]): Promise<void> {
  await growLog(cluster, 100, indexes);
  for (const index of indexes)
    await eventually(
      'the log is trimmed',
      () => filesIn(cluster.directoryOf(index), /^log-0+1$/).length === 0,
    );
}

test(
  '0.5.0 takes over a directory with a high-water mark, and no damage is reported afterwards',
  OPTIONS,
  async (t) => {
    const older = programsOf(RELEASE);
    const mixed = await MixedCluster.start(t, 3, older.replica);
    const { cluster } = mixed;
    const directory = cluster.directoryOf(0);
    await mixed.restart(0, REPLICA_PROGRAM);
    await execute(cluster, ['SET first kept']);
    await mixed.restart(0, older.replica);
    const mark = readFileSync(path.join(directory, 'high-water'));
    await trimLogs(cluster, [0]);
    await execute(cluster, ['SET second kept']);
    await mixed.stop(0);
    assert.deepEqual(readFileSync(path.join(directory, 'high-water')), mark);
    succeeded(await paxosctl(['verify', '--dir', directory], { program: older.paxosctl }));
    succeeded(await paxosctl(['verify', '--dir', directory]));
    mixed.launch(0, REPLICA_PROGRAM);
    await cluster.ready(0);
    assert.deepEqual(await execute(cluster, ['GET first', 'GET second']), ['kept', 'kept']);
    assert.doesNotMatch(cluster.story(), /damaged|high-water/);

    await mixed.agreesOn(RELEASE.version);
    await mixed.stop(0);
    DAMAGES['zeroed from its last sector on'](currentSegment(directory));
    mixed.launch(0, REPLICA_PROGRAM);
    assert.equal(await cluster.ended(0), 'exit code 3');
  },
);

const [LEADER, BEHIND, OTHER] = [0, 1, 2];

for (const [upgraded, name] of [
  [BEHIND, 'a follower gets the snapshot from another peer if a leader of 0.5.0 sends a damaged one'],
  [LEADER, 'a follower of 0.5.0 never receives the damaged snapshot of its leader, and gets the new one'],
] as const) {
  test(name, OPTIONS, async (t) => {
    const older = programsOf(RELEASE).replica;
    const mixed = await MixedCluster.start(t, 3, older);
    const { cluster } = mixed;
    await mixed.restart(upgraded, REPLICA_PROGRAM);
    await mixed.makeLeader(LEADER);
    await mixed.stop(BEHIND);
    await execute(cluster, [
      'SET missed kept',
      ...['a', 'b', 'c', 'd', 'e', 'f'].map((key) => `SETRANGE ${key} 1000000 x`),
    ]);
    await trimLogs(cluster, [LEADER, OTHER]);
    // Later pieces are still being written when the receiver reaches this byte.
    const snapshot = filesIn(cluster.directoryOf(LEADER), SNAPSHOT).at(-1) ?? '';
    flipBit(snapshot, statSync(snapshot).size >> 2);
    mixed.launch(BEHIND, upgraded === BEHIND ? REPLICA_PROGRAM : older);
    await cluster.ready(BEHIND);
    assert.deepEqual(await execute(cluster, ['GET missed'], BEHIND), ['kept']);
    const output = cluster.lines(BEHIND).join('\n');
    assert.equal(/dropped the snapshot/.test(output), upgraded === BEHIND, output);
    assert.doesNotMatch(cluster.story(), /disk failed|invalid frame/);
    await cluster.assertSameState();
  });
}
