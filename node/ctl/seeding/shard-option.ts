/** The option that makes a seed the target of a split. */
import type { CommandLine, OptionSpec } from '../../lib/cli/command-line.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { SHARDS_MAX } from '../../lib/sharding/layout.ts';

export const SHARD_OPTION: OptionSpec = {
  name: 'shard',
  value: 'NUMBER',
  help: 'create this shard, for the split that is open at --primary',
};

/** Throws `InvalidInput`. */
export function shardToSeed(line: CommandLine): number | undefined {
  if (!line.has('shard')) return undefined;
  if (line.has('archive'))
    throw new InvalidInput('--archive', line.text('archive'), 'must not be combined with --shard');
  if (!line.has('primary')) throw new InvalidInput('--primary', undefined, 'must be given with --shard');
  return line.integer('shard', 1, SHARDS_MAX - 1);
}
