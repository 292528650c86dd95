/** An unjoined replica that runs beside a cluster, as one more process on this machine. */
import type { TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import type { Addresses } from '../../node/src/paxos/configuration.ts';
import { hasFailed } from './has-failed.ts';
import { SingleReplica } from './single-replica.ts';

export class UnjoinedReplica {
  readonly id: string;
  readonly addresses: Addresses;

  private constructor(id: string, addresses: Addresses) {
    this.id = id;
    this.addresses = addresses;
  }

  /** Starts the replica on ports that are `distance` above `first`. It is stopped when the test ends. */
  static async start(t: TestContext, first: Addresses, distance: number): Promise<UnjoinedReplica> {
    const replica = new SingleReplica(t, {
      host: first.host,
      peerPort: first.peerPort + distance,
      redisPort: first.redisPort + distance,
      clusterPort: first.clusterPort + distance,
      httpPort: first.httpPort + distance,
      adminPort: first.adminPort + distance,
    });
    t.after(() => {
      if (hasFailed(t)) console.error(replica.lines.join('\n'));
    });
    replica.start('--join');
    const id = await eventually('the fresh replica answers', async () => (await replica.status())?.id);
    return new UnjoinedReplica(id, replica.addresses);
  }
}
