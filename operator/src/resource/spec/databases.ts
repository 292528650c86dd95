/** The numbered databases, with their quotas and eviction policies. */
import {
  atLeast,
  boolean,
  choice,
  integer,
  list,
  optional,
  quantity,
  record,
  required,
} from '../schema/description.ts';

/** The replicas have the same limits and policies. The operator's image does not contain their code. */
export const DATABASES_MAX = 1_024;
const SAMPLES_MAX = 64;
const POLICIES = [
  'noeviction',
  'allkeys-lru',
  'allkeys-lfu',
  'allkeys-lrm',
  'allkeys-random',
  'volatile-lru',
  'volatile-lfu',
  'volatile-lrm',
  'volatile-random',
  'volatile-ttl',
] as const;

const QUOTA_MIN = '1Ki';

const DATABASE = record('The settings of one database.', {
  index: required(integer('The database number, as in SELECT.', { min: 0, max: DATABASES_MAX - 1 })),
  quota: optional(
    quantity(
      "The size limit for the keys and values of this database. The cluster's data quota also applies.",
      {
        rules: [atLeast(QUOTA_MIN, `must be at least ${QUOTA_MIN}: for no quota, omit the field`)],
      },
    ),
  ),
  evictionPolicy: optional(
    choice('Which keys of this database are evicted when a quota is reached.', POLICIES),
  ),
  unconfirmedPops: optional(
    choice(
      'What happens to a popped element if its gateway or replica dies before confirming the reply. ' +
        'The default, return, may deliver the element twice, and drop may lose it.',
      ['drop', 'return'],
    ),
  ),
});

export const DATABASES = record(
  'The numbered databases, with their quotas and eviction policies. A change does not restart the pods. CONFIG SET cannot override these settings.',
  {
    count: optional(
      integer('The number of databases. A new cluster has 16. Removing the field keeps the current number.', {
        min: 1,
        max: DATABASES_MAX,
      }),
    ),
    evictionPolicy: optional(
      choice(
        'Which keys are evicted when a quota is reached. This policy applies to databases that have no ' +
          'policy of their own. The default is noeviction, which rejects writes instead of evicting keys.',
        POLICIES,
      ),
    ),
    evictionSamples: optional(
      integer('The number of keys sampled to choose one for eviction. The default is 5.', {
        min: 1,
        max: SAMPLES_MAX,
      }),
    ),
    jsonAndSearch: optional(
      boolean(
        'Whether clients can use JSON documents and search. The default is true, unless the data is older ' +
          'than these features. Removing the field does not disable them.',
      ),
    ),
    overrides: optional(
      list('The settings of individual databases.', DATABASE, {
        itemsMax: DATABASES_MAX,
        keys: ['index'],
      }),
    ),
  },
  {
    rules: [
      {
        cel: '!has(self.count) || !has(self.overrides) || self.overrides.all(each, each.index < self.count)',
        holds: ({ count = DATABASES_MAX, overrides = [] }) => overrides.every(({ index }) => index < count),
        must: 'must use only indexes lower than count, because databases are numbered from 0',
        field: 'overrides',
      },
    ],
  },
);
