/** How full a cluster is. */
import { integer, optional, record, required, text, time, type ValueOf } from '../schema/description.ts';

const figure = (meaning: string) => integer(meaning, { min: 0, max: Number.MAX_SAFE_INTEGER });
const bytes = (meaning: string) => required(figure(meaning));
/** The operator of release 0.6.0 does not write these. */
const newer = (meaning: string) => optional(figure(meaning));
const column = (meaning: string) => optional(text(meaning, { charactersMax: 32 }));

export const USAGE_STATUS = record(
  "The cluster's resource usage. The operator updates the figures when any of them changes by 10%, but " +
    'at most twice a minute.',
  {
    dataBytes: bytes('The size of the data, as the quota counts it.'),
    residentBytes: newer('The memory that the data takes, in the replica where it takes most.'),
    coldBytes: newer('The size of the values that are on disk instead, in the replica that has most there.'),
    coldWaitSeconds: newer(
      'The longest time that a replica has spent waiting for such values since it started.',
    ),
    memoryBytes: bytes('The memory usage of the replica with the least free memory.'),
    memoryLimitBytes: bytes(
      'The memory limit of the replica with the least free memory. If that replica has no limit, this is ' +
        'the memory of its node.',
    ),
    diskBytes: bytes('The used space on the volume with the least free space.'),
    diskSizeBytes: bytes('The size of the volume with the least free space, or 0 if the size is unknown.'),
    data: column('The human-readable data size, such as 120Mi.'),
    memory: column('Human-readable memory usage and limit, such as 310Mi/1Gi.'),
    disk: column('Human-readable disk usage and capacity, such as 1.2Gi/10Gi.'),
    time: required(time('When the replicas reported these figures.')),
  },
);

export type UsageStatus = ValueOf<typeof USAGE_STATUS>;
