/** When an upgrade finishes by itself, as the leader reports it. */
import { nullable, number, object, type Parsed, texts } from './response-fields.ts';

const PROGRESS_FIELDS = {
  /** The time until the previous release can no longer take over, or null while an obstacle exists. */
  finishesInMs: nullable(number),
  /** Each says what is in the way, and how to remove it. */
  obstacles: texts,
};

/** It covers all shards. */
export const UPGRADE_PROGRESS = object(PROGRESS_FIELDS);
export type UpgradeProgress = Parsed<typeof UPGRADE_PROGRESS>;

export const SHARD_UPGRADE_ROUTE = '/v1/shard/upgrade';
/** The cluster version and the progress of one shard, regardless of the others. */
export const SHARD_UPGRADE = object({ version: number, ...PROGRESS_FIELDS });
export type ShardUpgrade = Parsed<typeof SHARD_UPGRADE>;
