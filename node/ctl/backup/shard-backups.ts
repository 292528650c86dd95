/** Backs up the shards of a cluster, one after the other. */
import { shardOf } from '../../lib/admin-api/shards.ts';
import { refused } from '../../lib/cli/failure.ts';
import { checkOutputFile } from '../../lib/cli/output-file.ts';
import type { Invocation } from '../cli/command.ts';
import { namedShards, requireShard, type ShardState } from '../cluster/cluster-shards.ts';
import { survey } from '../client/cluster-status.ts';
import { type Download, downloadBackup } from './download.ts';

export function shardFile(file: string, shard: number): string {
  return `${file}.shard-${shard}`;
}

/**
 * Each backup names the shards to which its shard has given hash slots, and those are backed up too. So every
 * key is in some file even during a split. `own` is the state at the endpoints of the invocation.
 */
export async function downloadAllShards(
  invocation: Invocation,
  own: ShardState,
  file: string,
): Promise<Download[]> {
  requireShard(own, { shard: shardOf(own) ?? 0, lineage: own.lineage });
  const downloads: Download[] = [];
  // A target must be read after its source, so that it has taken every range that the source has dropped.
  const namedBy = new Map([[0, own]]);
  try {
    for (let shard = 0; shard <= Math.max(...namedBy.keys()); shard += 1) {
      const informant = namedBy.get(shard);
      if (informant === undefined) continue;
      checkOutputFile(shardFile(file, shard));
      const from = shard === shardOf(own) ? invocation : atShard(invocation, informant, shard);
      const download = await downloadFrom(from, shardFile(file, shard));
      downloads.push(download);
      const state = download.header.applier.replication;
      requireShard(state, { shard, lineage: own.lineage });
      for (const named of namedShards(state)) namedBy.set(named.shard, state);
    }
    const late = namedBy
      .keys()
      .find((shard) => !downloads.some((each) => each.file === shardFile(file, shard)));
    if (late !== undefined)
      throw refused(`shard ${late} was created during the backup`, 'repeat the command');
    return downloads;
  } catch (error) {
    for (const { target } of downloads) await target.discard();
    throw error;
  }
}

/** Backs up another shard than the one at the endpoints of the invocation. */
export async function downloadSibling(
  invocation: Invocation,
  own: ShardState,
  shard: number,
  file: string,
): Promise<Download> {
  requireShard(own, { shard: shardOf(own) ?? 0, lineage: own.lineage });
  const download = await downloadFrom(atShard(invocation, own, shard), file);
  try {
    requireShard(download.header.applier.replication, { shard, lineage: own.lineage });
    return download;
  } catch (error) {
    await download.target.discard();
    throw error;
  }
}

function atShard(invocation: Invocation, informant: ShardState, shard: number): Invocation {
  const named = namedShards(informant).find((each) => each.shard === shard);
  if (named === undefined)
    throw refused(`the cluster has no shard ${shard}`, 'paxosctl status shows the shards');
  return { ...invocation, connections: invocation.connections.withEndpoints(named.endpoints) };
}

async function downloadFrom(invocation: Invocation, file: string): Promise<Download> {
  return await downloadBackup(invocation, await survey(invocation.connections, invocation.signal), file);
}
