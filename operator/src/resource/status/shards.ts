/** The shards of a cluster with `spec.shards`. */
import { SHARDS_MAX } from '../../../../node/lib/sharding/layout.ts';
import {
  boolean,
  choice,
  integer,
  list,
  optional,
  record,
  required,
  text,
  time,
  type ValueOf,
} from '../schema/description.ts';
import { SHARD_NUMBER } from '../spec/shards.ts';

const COUNT = { min: 0, max: SHARDS_MAX };
const AMOUNT = { min: 0, max: Number.MAX_SAFE_INTEGER };
const NAME = { charactersMax: 253 };
const MESSAGE = { charactersMax: 1_024 };
const RANGE = { charactersMax: 16 };

const MEMBER = record('One shard.', {
  shard: required(integer('The number of the shard.', SHARD_NUMBER)),
  name: required(text('The name of its PaxosCluster.', NAME)),
  slots: required(text('Its hash slots, such as 0-8191.', RANGE)),
  ready: required(boolean('Whether the shard is healthy and matches the spec.')),
  leader: optional(text("The leader's pod.", NAME)),
  keys: optional(integer('The number of keys.', AMOUNT)),
  dataBytes: optional(integer('The size of the data.', AMOUNT)),
  problem: optional(text('Why the shard is not ready, or a warning about it.', MESSAGE)),
});

const SPLIT = record('The split in progress.', {
  source: required(integer('The shard that gives up hash slots.', SHARD_NUMBER)),
  target: required(integer('The new shard.', SHARD_NUMBER)),
  slots: required(text('The hash slots that move.', RANGE)),
  phase: required(
    choice('The new shard copies a backup, then follows the log, and then takes over the hash slots.', [
      'Seeding',
      'Following',
      'HandingOver',
    ]),
  ),
  message: required(text('A human-readable message.', MESSAGE)),
});

export const SHARDS_STATUS = record('All shards. The other fields of the status describe shard 0.', {
  desired: required(integer('The value of spec.shards, or 0 without it.', COUNT)),
  count: required(integer('The number of shards that own hash slots.', COUNT)),
  ready: required(integer('The number of ready shards.', COUNT)),
  text: required(
    text('Ready and desired shards, and the first one with a problem, such as 3/4 (demo-s2).', NAME),
  ),
  updating: optional(integer('The shard whose turn it is to restart outdated pods.', SHARD_NUMBER)),
  split: optional(SPLIT),
  lastFailure: optional(text('Why the last split was aborted, until a split succeeds.', MESSAGE)),
  members: required(list('The shards that own hash slots.', MEMBER, { itemsMax: SHARDS_MAX })),
  countedAt: required(time('When keys and dataBytes last changed. They are updated about once a minute.')),
});

export type ShardsStatus = ValueOf<typeof SHARDS_STATUS>;
export type ShardStatus = ValueOf<typeof MEMBER>;
export type SplitStatus = ValueOf<typeof SPLIT>;
