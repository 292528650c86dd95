/** The volume of each replica. */
import { atLeast, choice, defaulted, optional, quantity, record, section } from '../schema/description.ts';
import { objectName } from '../schema/names.ts';
import { notBelow } from './resources.ts';

/** For some log segments of 32 MiB and two small snapshots. */
const SIZE_MIN = '256Mi';

const POLICIES = ['Retain', 'Delete'] as const;

/** What a claim requests. */
export interface RequestedStorage {
  readonly size: string;
  /** Undefined for the default class. */
  readonly storageClassName?: string | undefined;
  readonly volumeAttributesClassName?: string | undefined;
}

/** What the claim template of a StatefulSet requests. */
export interface TemplateStorage extends RequestedStorage {
  /** What the operator put into the template. The API server or an admission policy may have changed it. */
  readonly asked: RequestedStorage;
}

export const STORAGE = record(
  'The volume of each replica.',
  {
    size: defaulted(
      quantity(
        'The size of each volume. If the volumes cannot be expanded, or if you lower the size, the operator moves the replicas to new volumes.',
        {
          rules: [atLeast(SIZE_MIN, `must be at least ${SIZE_MIN}, to hold the log and two snapshots`)],
        },
      ),
      '10Gi',
    ),
    maxSize: optional(
      quantity(
        'If it is set, the operator doubles the volumes up to this size whenever the data reaches two thirds of what they can hold.',
      ),
    ),
    storageClassName: optional(
      objectName(
        'The StorageClass of the volumes. If it is not set, the default StorageClass is used. If you name another class, the operator moves the replicas to new volumes.',
      ),
    ),
    volumeAttributesClassName: optional(
      objectName(
        'The VolumeAttributesClass of the volumes, which sets properties such as their IOPS. It needs Kubernetes 1.34 or newer. If you remove this field, existing volumes keep their class.',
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
    rules: [
      {
        cel: '!has(self.maxSize) || !isQuantity(self.maxSize) || !isQuantity(self.size) || quantity(self.maxSize).compareTo(quantity(self.size)) >= 0',
        holds: ({ size, maxSize }) => maxSize === undefined || notBelow(maxSize, size),
        must: 'must not be less than size: raise maxSize or lower size',
        field: 'maxSize',
      },
    ],
  },
);
