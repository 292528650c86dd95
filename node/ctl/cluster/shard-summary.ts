/** The table of all shards that `paxosctl status` prints below the replicas of one. */
import { shardOf } from '../../lib/admin-api/shards.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { tableOf } from '../../lib/cli/output.ts';
import { withRanges } from '../../lib/sharding/layout.ts';
import { rangeText } from '../../lib/sharding/ownership.ts';
import type { Invocation } from '../cli/command.ts';
import { replicationOf, requireShard } from './cluster-shards.ts';
import { noteSlowedGateways } from './shard-notes.ts';
import { type Survey, survey } from '../client/cluster-status.ts';

const COLUMNS = ['shard', 'slots', 'ready', 'keys', 'endpoints'].map((field) => ({ field }));

/** Prints nothing unless there are several shards. Warns of each other shard that does not serve. */
export async function showShards({ connections, output, signal }: Invocation, found: Survey): Promise<void> {
  const own = replicationOf(found);
  if (own === undefined || own.ownership?.needsJoin !== false || own.ownership.shards.length < 2) return;
  const inspect = async (shard: number, endpoints: readonly string[]): Promise<Survey | undefined> => {
    if (shard === shardOf(own)) return found;
    try {
      const other = await survey(connections.withEndpoints(endpoints), signal);
      requireShard(replicationOf(other), { shard, lineage: own.lineage });
      if (other.leader === undefined) output.warn(`shard ${shard} has no leader`);
      noteSlowedGateways(other, output);
      return other;
    } catch (error) {
      if (!(error instanceof CommandFailure)) throw error;
      output.warn(`shard ${shard} is unavailable: ${error.message}`);
      return undefined;
    }
  };
  const rows = withRanges(own.ownership.shards).map(async ({ shard, slots, endpoints }) => {
    const group = await inspect(shard, endpoints);
    const ready =
      group && `${group.reached.filter(({ status }) => status.ready).length}/${group.members.length}`;
    const keys = group?.leader?.status.keys;
    return { shard, slots: rangeText(slots), ready, keys, endpoints: endpoints.join(',') };
  });
  output.note(`\n${tableOf(await Promise.all(rows), COLUMNS).trimEnd()}`);
}
