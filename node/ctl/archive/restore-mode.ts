/** Determines what a restore from an archive restores, and by which clock. */
import type { CommandLine } from '../../lib/cli/command-line.ts';
import { chosenShard } from '../offline/shard-restore.ts';
import type { RestoreTarget } from './restore-target.ts';

export type RestoreMode =
  /** A cluster without shards, or one shard while the others keep running. */
  | { readonly kind: 'unsharded' | 'oneShard'; readonly target: RestoreTarget }
  /** One shard of a cluster whose shards are all restored. `alignment` is the clock that may align them. */
  | {
      readonly kind: 'allShards';
      readonly target: RestoreTarget;
      readonly alignment: RestoreTarget['clock'];
    };

export function restoreModeOf(line: CommandLine, target: RestoreTarget): RestoreMode {
  if (line.has('alone')) return { kind: 'oneShard', target };
  const shard = chosenShard(line);
  if (shard === undefined) return { kind: 'unsharded', target };
  // The other shards get the log time that the restore of shard 0 has printed. That restore has already
  // refused to align the shards by the archivers' clocks, unless the person chose them.
  const usesPrintedTime = shard > 0 && target.clock === undefined && target.timeMs !== undefined;
  return usesPrintedTime
    ? { kind: 'allShards', target: { ...target, clock: 'cluster' }, alignment: 'archiver' }
    : { kind: 'allShards', target, alignment: target.clock };
}
