/** The shards of a cluster with `spec.shards`. */
import { SHARDS_MAX } from '../../../../node/lib/sharding/layout.ts';
import {
  boolean,
  choice,
  integer,
  list,
  optional,
  record,
  repeated,
  required,
  text,
  time,
  type ValueOf,
} from '../schema/description.ts';
import { SHARD_NUMBER } from '../spec/shards.ts';
import { BACKUP_STATUS, type BackupStatus } from './backup.ts';
import { MESSAGE } from './message.ts';

const COUNT = { min: 0, max: SHARDS_MAX };
const AMOUNT = { min: 0, max: Number.MAX_SAFE_INTEGER };
const NAME = { charactersMax: 253 };
const RANGE = { charactersMax: 16 };

const MEMBER = record('One shard.', {
  shard: required(integer('The number of the shard.', SHARD_NUMBER)),
  name: required(text('The name of its PaxosCluster.', NAME)),
  slots: required(text('Its hash slots, such as 0-8191.', RANGE)),
  ready: required(boolean('Whether the shard is healthy and matches the spec.')),
  leader: optional(text("The leader's pod.", NAME)),
  keys: optional(integer('The number of keys.', AMOUNT)),
  dataBytes: optional(integer('The size of the data.', AMOUNT)),
  revision: optional(integer('The revision of the data.', AMOUNT)),
  changesPerSecond: optional(integer('The recent rate of changes, unless it is 0 or unknown.', AMOUNT)),
  hot: optional(boolean('True if the shard gets far more writes than the others.')),
  splitAt: optional(time('When the split that created the shard was seen to be complete.')),
  problem: optional({ ...MESSAGE, meaning: 'Why the shard is not ready, or a warning about it.' }),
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
  message: required(MESSAGE),
});

export const SHARDS_STATUS = record(
  'All shards. The fields about replicas elsewhere in the status describe shard 0.',
  {
    desired: required(integer('The value of spec.shards, or 0 without it.', COUNT)),
    count: required(integer('The number of shards that own hash slots.', COUNT)),
    minimum: optional(
      integer('The lowest possible value of spec.shards, which must be a multiple of it.', {
        ...COUNT,
        min: 1,
      }),
    ),
    lineage: optional(
      text('The id that all shards share. It stays when one of them is restored or recovered.', {
        charactersMax: 32,
      }),
    ),
    ready: required(integer('The number of ready shards.', COUNT)),
    text: required(
      text(
        'Ready and desired shards, and the first one that has a problem or is hot, such as 3/4 (demo-s2).',
        NAME,
      ),
    ),
    updating: optional(integer('The shard whose turn it is to restart outdated pods.', SHARD_NUMBER)),
    split: optional(SPLIT),
    lastFailure: optional({ ...MESSAGE, meaning: 'Why the last split was aborted, until a split succeeds.' }),
    members: required(list('The shards that own hash slots.', MEMBER, { itemsMax: SHARDS_MAX })),
    ownBackup: optional({
      ...repeated(BACKUP_STATUS, 'status.backup'),
      meaning: 'The archive of shard 0 alone.',
    }),
    countedAt: required(
      time('When the figures of the members last changed. They are updated about once a minute.'),
    ),
  },
);

export type ShardsStatus = ValueOf<typeof SHARDS_STATUS>;
export type ShardStatus = ValueOf<typeof MEMBER>;
export type SplitStatus = ValueOf<typeof SPLIT>;

/** The status of the resource's own archiver. With several shards, `status.backup` sums up all of them. */
export function ownBackupOf(status: {
  readonly backup?: BackupStatus;
  readonly shards?: Pick<ShardsStatus, 'ownBackup'>;
}): BackupStatus | undefined {
  return status.shards?.ownBackup ?? status.backup;
}
