/** How full a cluster is. */
import { integer, optional, record, required, text, time, type ValueOf } from '../schema/description.ts';

const bytes = (meaning: string) => required(integer(meaning, { min: 0, max: Number.MAX_SAFE_INTEGER }));
const column = (meaning: string) => optional(text(meaning, { charactersMax: 32 }));

export const USAGE_STATUS = record(
  'How full the cluster is. The operator updates the figures when one has changed by a tenth, at most twice a minute. Replicas report them since release 0.3.0.',
  {
    dataBytes: bytes('The size of the data, as the quota counts it.'),
    memoryBytes: bytes('The memory that the replica with the least free memory uses.'),
    memoryLimitBytes: bytes('The memory limit of that replica, or else the memory of its node.'),
    diskBytes: bytes('The used space on the volume with the least free space.'),
    diskSizeBytes: bytes('The size of that volume, or 0 if it is unknown.'),
    data: column('The size of the data for people, such as 120Mi.'),
    memory: column('Used and allowed memory for people, such as 310Mi/1Gi.'),
    disk: column('Used and total disk space for people, such as 1.2Gi/10Gi.'),
    time: required(time('When the replicas reported these figures.')),
  },
);

export type UsageStatus = ValueOf<typeof USAGE_STATUS>;
