/** Databases, evictions, uploads and rollbacks in a cluster whose members run different releases. */
import { test } from 'node:test';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { storeVersion4 } from '../released/testing/stored-version-4.ts';
import { paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { releasesSupporting, sourcesMissing } from '../testing/releases.ts';
import { MixedCluster, programsOf } from './testing/mixed-cluster.ts';

for (const release of releasesSupporting(4)) {
  test(
    `the features of version 4 leave the same data as on ${release.name}, whichever replica leads`,
    { skip: sourcesMissing(release) },
    async (t) => {
      const older = programsOf(t, release).replica;
      const mixed = await MixedCluster.start(t, 2, older);
      const { cluster } = mixed;
      await mixed.agreesOn(release.version);
      await mixed.restart(0, REPLICA_PROGRAM);
      await mixed.makeLeader(0);
      await storeVersion4(cluster, 1, 'snapshot');
      succeeded(await paxosctlAt(cluster, cluster.indexes, ['snapshot']));
      await mixed.makeLeader(1);
      await storeVersion4(cluster, 0, 'tail');
      await cluster.assertSameState();

      // Each program loads the snapshot and replays the log that the other one wrote.
      await mixed.restart(0, older);
      await mixed.restart(1, REPLICA_PROGRAM);
      await cluster.allReady();
      await cluster.assertSameState();
      succeeded(await paxosctlAt(cluster, cluster.indexes, ['verify']));
    },
  );
}
