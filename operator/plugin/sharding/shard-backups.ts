/** Downloads one backup for each shard, with the file names of `paxosctl backup`. */
import { shardFile } from '../../../node/ctl/backup/shard-backups.ts';
import { namedShards, requireShard } from '../../../node/ctl/cluster/cluster-shards.ts';
import { refused } from '../../../node/lib/cli/failure.ts';
import { STANDARD_STREAM } from '../../../node/lib/cli/output-file.ts';
import { shardName } from '../../src/resource/spec/shards.ts';
import { type Download, downloadBackup } from '../backup-download.ts';
import { readAwakeCluster } from '../cluster.ts';
import type { Invocation } from '../command.ts';

/**
 * Each backup names the shards to which its shard has given hash slots. They have higher numbers and are read
 * later, so every key is in some file even during a split.
 */
export async function downloadShards(invocation: Invocation, file: string): Promise<Download[]> {
  const { kubectl, name } = invocation;
  if (file === STANDARD_STREAM)
    throw refused(`${name} is sharded, and standard output can hold only one shard`, 'add --shard N');
  const downloads: Download[] = [];
  let lineage: string | undefined;
  try {
    for (let shard = 0, last = 0; shard <= last; shard += 1) {
      const cluster = await readAwakeCluster(kubectl, shardName(name, shard));
      const download = await downloadBackup(invocation, cluster, shardFile(file, shard));
      downloads.push(download);
      const state = download.header.applier.replication;
      // The operator has not enabled sharding yet, so this file has all keys.
      if (shard === 0 && (state?.ownership ?? null) === null) break;
      lineage ??= state?.lineage ?? '';
      requireShard(state, { shard, lineage });
      last = Math.max(last, ...namedShards(state).map((each) => each.shard));
    }
    return downloads;
  } catch (error) {
    for (const { target } of downloads) await target.discard();
    throw error;
  }
}
