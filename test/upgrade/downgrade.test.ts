/** The previous release starts on a directory that this one has used, after the upgrade was finished. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { execute } from '../testing/keys-of-all-types.ts';
import { paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { PREVIOUS_RELEASE, programsOf, sourcesMissing } from '../testing/releases.ts';
import { MixedCluster } from './testing/mixed-cluster.ts';

test(
  `${PREVIOUS_RELEASE.name} exits with 6 after the upgrade is finished, and leaves the data intact`,
  { skip: sourcesMissing(PREVIOUS_RELEASE) },
  async (t) => {
    const previous = programsOf(PREVIOUS_RELEASE).replica;
    const mixed = await MixedCluster.start(t, 1, previous);
    const { cluster } = mixed;
    await mixed.restart(0, REPLICA_PROGRAM);
    await mixed.finishUpgrade();
    await execute(cluster, ['SET a 1', 'EVAL return(1) 0']);
    // Adds a content check to what the leader logs by itself.
    succeeded(await paxosctlAt(cluster, [0], ['verify']));
    await mixed.stop(0);
    mixed.launch(0, previous);
    assert.equal(await cluster.ended(0), 'exit code 6');
    assert.match(cluster.story(), /the cluster uses version 8, but this program supports versions up to 7/);
    mixed.launch(0, REPLICA_PROGRAM);
    await cluster.ready(0);
    assert.deepEqual(await execute(cluster, ['GET a']), ['1']);
  },
);
