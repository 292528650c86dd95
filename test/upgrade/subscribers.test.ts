/** Subscribers move between releases within the older limit, and a new gateway and replica have none. */
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { LargeSubscriber } from '../gateway/testing/large-subscriber.ts';
import { FOLLOW_LEADER, GATEWAY_PROGRAM, RealGateway } from '../testing/real-gateway.ts';
import { programsOf, releaseNamed, sourcesMissing } from '../testing/releases.ts';
import { MixedCluster } from './testing/mixed-cluster.ts';

const RELEASE = releaseNamed('0.5.0');
/** These names are just within and just beyond what that release can resume. */
const FEW_USERS = 1_100;
const MANY_USERS = 1_300;

for (const age of ['old', 'new']) {
  test(
    `subscribers of the ${age} gateway move to and from replicas of ${RELEASE.name}, or are disconnected`,
    { skip: sourcesMissing(RELEASE) },
    async (t) => {
      const older = programsOf(RELEASE);
      const mixed = await MixedCluster.start(t, 3, older.replica);
      const program = [process.execPath, age === 'old' ? older.gateway : GATEWAY_PROGRAM];
      const { port } = await RealGateway.start(mixed.cluster, { t, program, args: FOLLOW_LEADER });
      const subscribe = async (users: number): Promise<LargeSubscriber> => {
        const subscriber = await LargeSubscriber.start(t, port, 'channel', users);
        await subscriber.works();
        return subscriber;
      };

      await mixed.restart(0, REPLICA_PROGRAM);
      await mixed.makeLeader(0);
      const small = await subscribe(FEW_USERS);
      const refused = await subscribe(MANY_USERS);
      await refused.finish();

      // Only replicas of the older release remain.
      await mixed.cluster.kill(0);
      await eventually('the subscriber beyond the older limit is disconnected', () => refused.isClosed);
      await small.works();
      mixed.launch(0, REPLICA_PROGRAM);
      await mixed.cluster.ready(0);

      // This subscriber begins at a new replica, while the cluster still has the older version.
      await mixed.restart(1, REPLICA_PROGRAM);
      await mixed.makeLeader(0);
      const large = await subscribe(MANY_USERS);
      await mixed.restart(2, REPLICA_PROGRAM);
      await small.works();
      for (const index of mixed.cluster.indexes) {
        await mixed.restart(index, REPLICA_PROGRAM);
        await small.works();
      }
      await small.finish();
      if (age === 'old') await eventually('the older limit still applies', () => large.isClosed);
      else {
        await large.works();
        await large.finish();
      }
    },
  );
}
