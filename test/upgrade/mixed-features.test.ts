/** Databases, evictions, uploads, rollbacks and indexes in a cluster whose members run different releases. */
import { test } from 'node:test';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { type Part, storeVersion4 } from '../released/testing/stored-version-4.ts';
import { storeVersion6, useIndexes } from '../released/testing/stored-version-6.ts';
import { paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { programsOf, releasesSupporting, sourcesMissing } from '../testing/releases.ts';
import { MixedCluster } from './testing/mixed-cluster.ts';

for (const release of releasesSupporting(4)) {
  test(
    `the features of version ${release.version} leave the same data as on ${release.name}, whichever replica leads`,
    { skip: sourcesMissing(release) },
    async (t) => {
      const older = programsOf(release).replica;
      const mixed = await MixedCluster.start(t, 2, older);
      const { cluster } = mixed;
      const store = async (index: number, part: Part): Promise<void> => {
        await storeVersion4(cluster, index, part);
        if (release.version >= 6) await storeVersion6(cluster, index, part);
      };
      await mixed.agreesOn(release.version);
      await mixed.restart(0, REPLICA_PROGRAM);
      await mixed.makeLeader(0);
      await store(1, 'snapshot');
      succeeded(await paxosctlAt(cluster, cluster.indexes, ['snapshot']));
      await mixed.makeLeader(1);
      await store(0, 'tail');
      await cluster.assertSameState();

      // Each program loads the snapshot and replays the log that the other one wrote.
      await mixed.restart(0, older);
      await mixed.restart(1, REPLICA_PROGRAM);
      await cluster.allReady();
      if (release.version >= 6) await useIndexes(cluster, ['snapshot', 'tail']);
      await cluster.assertSameState();
      succeeded(await paxosctlAt(cluster, cluster.indexes, ['verify']));
    },
  );
}
