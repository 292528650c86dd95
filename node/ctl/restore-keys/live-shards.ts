/** What a restore needs to know about the shards of the running cluster. */
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import type { DatabaseSize } from '../../lib/admin-api/replica-status.ts';
import type { SlotRange } from '../../lib/sharding/ownership.ts';
import type { Invocation } from '../cli/command.ts';
import { survey } from '../client/cluster-status.ts';
import { RetryingClient } from '../client/retrying-client.ts';
import { shardsOf } from '../cluster/cluster-shards.ts';

export interface LiveShard {
  readonly shard: number;
  /** It is undefined in a cluster without shards. */
  readonly slots: SlotRange | undefined;
  readonly cluster: string | undefined;
  readonly chosen: number;
  /** How much the data may still grow. It is infinite if there is no quota. */
  readonly roomBytes: number;
  readonly databases: readonly DatabaseSize[];
}

/** A cluster without shards is returned as shard 0. Throws `CommandFailure`. */
export async function liveShards({ connections, signal }: Invocation): Promise<LiveShard[]> {
  const shards = await shardsOf(connections, signal);
  const places = shards.length > 0 ? shards : [{ shard: 0, slots: undefined, connections }];
  return await Promise.all(
    places.map(({ shard, slots, connections: own }) =>
      new RetryingClient(own, signal).repeat<LiveShard>(async () => {
        const { leader } = await survey(own, signal);
        if (leader === undefined)
          return new CommandFailure(EXIT.unreachable, 'no leader is known', 'see paxosctl status');
        const { cluster, chosen, usage, dataQuotaBytes, databases } = leader.status;
        // The quota in effect assumes keys like the present ones, and the restored ones may have longer values.
        const volumeBytes = Math.min(usage.volumeQuotaBytes ?? 0, usage.configuredQuotaBytes || Infinity);
        const roomBytes = Math.max(0, Math.max(dataQuotaBytes || Infinity, volumeBytes) - usage.dataBytes);
        return { shard, slots, cluster, chosen, roomBytes, databases };
      }),
    ),
  );
}
