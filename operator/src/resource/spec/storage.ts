/** The volume of each replica. */
import {
  atLeast,
  choice,
  defaulted,
  optional,
  quantity,
  record,
  section,
  type Transition,
} from '../schema/description.ts';
import { objectName } from '../schema/names.ts';

/** For some log segments of 32 MiB and two small snapshots. */
const SIZE_MIN = '256Mi';

const POLICIES = ['Retain', 'Delete'] as const;

export const STORAGE = record(
  'The volume of each replica.',
  {
    size: defaulted(
      quantity('The size of each volume. It can grow, but never shrink.', {
        rules: [atLeast(SIZE_MIN, `must be at least ${SIZE_MIN}, to hold the log and two snapshots`)],
      }),
      '10Gi',
    ),
    storageClassName: optional(
      objectName(
        'The StorageClass of the volumes. If it is not set, the default StorageClass is used. You can change this field until the cluster is bootstrapped.',
      ),
    ),
    retentionPolicy: section(
      record('What happens to volumes that are no longer in use.', {
        whenDeleted: defaulted(
          choice(
            'What happens when the PaxosCluster is deleted. Retain keeps the volumes and the generated Secrets, so a new PaxosCluster with the same name resumes with the same data, id and password.',
            POLICIES,
          ),
          'Retain',
        ),
        whenScaled: defaulted(
          choice('What happens to the volume of a replica that is removed by scaling down.', POLICIES),
          'Delete',
        ),
      }),
    ),
  },
  {
    transitions: [
      {
        cel: '!isQuantity(self.size) || quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0',
        must: 'must not shrink: set the old size or a larger one',
        field: 'size',
      },
    ],
  },
);

const classOf = (resource: string): string =>
  `(has(${resource}.spec.storage.storageClassName) ? ${resource}.spec.storage.storageClassName : '')`;

/** A rule of the whole resource, since it depends on the status. */
export const STORAGE_CLASS_TRANSITION: Transition = {
  cel: `!has(oldSelf.status) || !(has(oldSelf.status.bootstrap) || has(oldSelf.status.clusterId)) || ${classOf('self')} == ${classOf('oldSelf')}`,
  must: 'must not change after the cluster is bootstrapped: to use another class, restore a backup into a new PaxosCluster',
  field: 'spec.storage.storageClassName',
};
