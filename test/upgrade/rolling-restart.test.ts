/** Rolling upgrades from the previous release under load. No write may be lost, and no read may be stale. */
import { test } from 'node:test';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { Load } from '../testing/load.ts';
import { PREVIOUS_RELEASE, programsOf, sourcesMissing } from '../testing/releases.ts';
import { MixedCluster } from './testing/mixed-cluster.ts';

test(
  `a cluster is upgraded from ${PREVIOUS_RELEASE.name}, rolled back and upgraded again under load`,
  { skip: sourcesMissing(PREVIOUS_RELEASE) },
  async (t) => {
    const previous = programsOf(PREVIOUS_RELEASE).replica;
    const mixed = await MixedCluster.start(t, 3, previous);
    const { cluster } = mixed;
    const load = new Load(t, cluster, 8);
    await load.progress(300);
    for (const program of [REPLICA_PROGRAM, previous, REPLICA_PROGRAM]) {
      const leader = await cluster.leader();
      for (const index of [...cluster.indexes.filter((each) => each !== leader), leader]) {
        await mixed.restart(index, program);
        await load.progress(200);
      }
      await mixed.agreesOn(PREVIOUS_RELEASE.version);
    }
    await mixed.finishUpgrade();
    await load.progress(300);
    await load.stop();
    await load.assertNothingLost();
    await cluster.assertSameState();
  },
);
