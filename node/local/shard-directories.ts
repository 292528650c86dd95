/** The directories of a local cluster's shards. The replicas of shard 0 are at the top level. */
import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { parseInteger } from '../lib/cli/command-line.ts';
import { SHARDS_MAX } from '../lib/sharding/layout.ts';
import { syncDirectory } from '../lib/sync-directory.ts';
import { updateFile } from './cluster-directory.ts';

/** A shard is written and deleted under this name, so that no replica can start on a part of one. */
const UNFINISHED_SHARD = 'shard.unfinished';
/** It holds the number of shards until the cluster has that many, so that a restart continues the splits. */
const GOAL_FILE = 'shards-wanted';

export function shardDirectory(directory: string, shard: number): string {
  return shard === 0 ? directory : path.join(directory, `shard-${shard}`);
}

/** Always includes shard 0, and may include the target of a split. */
export function shardsIn(directory: string): number[] {
  return Array.from({ length: SHARDS_MAX }, (_, shard) => shard).filter(
    (shard) => shard === 0 || existsSync(shardDirectory(directory, shard)),
  );
}

/** Deletes what an earlier attempt has left, and returns the place for a seed. */
export function clearUnfinishedShard(directory: string): string {
  const unfinished = path.join(directory, UNFINISHED_SHARD);
  rmSync(unfinished, { recursive: true, force: true });
  return unfinished;
}

export function finishShard(directory: string, shard: number): void {
  syncDirectory(path.join(directory, UNFINISHED_SHARD));
  renameSync(path.join(directory, UNFINISHED_SHARD), shardDirectory(directory, shard));
  syncDirectory(directory);
}

export function discardShard(directory: string, shard: number): void {
  renameSync(shardDirectory(directory, shard), clearUnfinishedShard(directory));
  syncDirectory(directory);
  clearUnfinishedShard(directory);
}

/** Throws `InvalidInput`. */
export function readShardGoal(directory: string): number | undefined {
  const file = path.join(directory, GOAL_FILE);
  return existsSync(file) ? parseInteger(file, readFileSync(file, 'utf8').trim(), 1, SHARDS_MAX) : undefined;
}

export function writeShardGoal(directory: string, count: number | undefined): void {
  const file = path.join(directory, GOAL_FILE);
  if (count === undefined) rmSync(file, { force: true });
  else updateFile(file, `${count}\n`);
  syncDirectory(directory);
}
