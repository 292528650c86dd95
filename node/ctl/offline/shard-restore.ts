/** The options and checks of `paxosctl restore` for one shard of a cluster. */
import { parseClusterId } from '../../lib/admin-api/request-fields.ts';
import { shardOf } from '../../lib/admin-api/shards.ts';
import type { CommandLine, OptionSpec } from '../../lib/cli/command-line.ts';
import { refused } from '../../lib/cli/failure.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { SHARDS_MAX } from '../../lib/sharding/layout.ts';
import { type RestoredShards, restoredShardsText } from '../../lib/sharding/restored-shards.ts';
import type { ReplicationState } from '../../src/replication/state.ts';
import type { ShardState } from '../cluster/cluster-shards.ts';

export const SHARD_RESTORE_OPTIONS: readonly OptionSpec[] = [
  { name: 'shard', value: 'N', help: 'restore this shard of a sharded cluster; begin with 0' },
  { name: 'alone', help: 'with --shard: ignore the archives of the other shards, to replace a lost one' },
  {
    name: 'lineage',
    value: 'ID',
    help: 'with --alone: accept only data that can join the shards of this lineage',
  },
];

/** Throws `InvalidInput`. */
export function chosenShard(line: CommandLine): number | undefined {
  if (line.has('alone') && !(line.has('shard') && line.has('from')))
    throw new InvalidInput('--alone', true, 'needs --shard and --from');
  if (!line.has('shard')) return undefined;
  const shard = line.integer('shard', 0, SHARDS_MAX - 1);
  // The latest time advances while the archivers run.
  if (shard > 0 && line.has('from') && !['time', 'backup', 'alone'].some((name) => line.has(name)))
    throw new InvalidInput('--time', undefined, 'must be the time that the restore of shard 0 has printed');
  return shard;
}

/** Throws `InvalidInput`. */
export function chosenLineage(line: CommandLine): string | undefined {
  const lineage = line.text('lineage');
  if (lineage === undefined) return undefined;
  if (!line.has('alone')) throw new InvalidInput('--lineage', lineage, 'needs --alone');
  return parseClusterId(lineage, '--lineage');
}

/** For a shard that is restored alone. Throws `CommandFailure` if the running shards would not accept it. */
export function requireJoinable(state: ReplicationState | undefined, lineage: string | undefined): void {
  if (state === undefined || state.ownership === null)
    throw refused(
      'sharding was not enabled at that time, so the data cannot join the other shards',
      'choose a later time. For an earlier state, restore it without --alone, as a new cluster',
    );
  if (lineage !== undefined && state.lineage !== lineage)
    throw refused(
      `the data has the lineage ${state.lineage}, so it cannot join the shards of the lineage ${lineage}`,
      'choose another time or cluster: paxosctl archive list shows them',
    );
}

/** Throws `CommandFailure`. A cluster without shards counts as shard 0. */
export function requireChosenShard(state: ShardState | undefined, chosen: number | undefined): void {
  const shard = shardOf(state);
  if (chosen === undefined && shard !== undefined)
    throw refused(
      `the data is only shard ${shard} of a sharded cluster`,
      'restore each shard with --shard. On Kubernetes, set spec.shards',
    );
  if ((shard ?? 0) !== (chosen ?? 0))
    throw refused(
      `the data belongs to ${shard === undefined ? 'a cluster without shards' : `shard ${shard}`}, not to shard ${chosen}`,
      'check --shard',
    );
}

/** `whole` is undefined unless all shards come from one time of an archive. */
export function shardRestoreNotes(
  shard: number,
  whole: RestoredShards | undefined,
  clock: string | undefined,
): string[] {
  const join = `Shard ${shard} serves database 0 only after paxosctl shards join, which needs all shards to be running.`;
  if (whole === undefined) return [`${join} If it replaces a shard, stop all replicas of that one first.`];
  // The printed time is a log time, even if the given one was not.
  const option = clock === 'cluster' ? ', and with --clock cluster' : ', and without --clock';
  return [
    join,
    `${restoredShardsText(whole)} The other shards must be restored with this --time${clock === undefined ? '' : option}.`,
  ];
}
