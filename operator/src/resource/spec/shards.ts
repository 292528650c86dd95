/** The number of shards, and the field that makes a resource a shard of another one. */
import { SHARDS_MAX } from '../../../../node/lib/sharding/layout.ts';
import { NAME_CHARACTERS_MAX } from '../cluster-name.ts';
import {
  integer,
  optional,
  record,
  required,
  type Rule,
  text,
  type Transition,
  type ValueOf,
} from '../schema/description.ts';
import { clusterIdText } from './backup.ts';
import type { ServiceSettings } from './service.ts';

export const SHARD_NUMBER = { min: 0, max: SHARDS_MAX - 1 };

/** The name of a shard's PaxosCluster. Shard 0 is the cluster itself. */
export function shardName(cluster: string, shard: number): string {
  return shard === 0 ? cluster : `${cluster}-s${shard}`;
}

export const SHARDS = integer(
  'The number of shards that divide database 0. Each has its own replicas, resources and quota. On an existing cluster, set 1 first, which enforces the rules of sharding and can be undone. Shards never merge, so the number must be a multiple of status.shards.minimum.',
  { min: 1, max: SHARDS_MAX },
);

const SPLIT = record('The split that creates this shard, until it has completed.', {
  source: required(integer('The shard that gives up hash slots.', SHARD_NUMBER)),
  clusterId: required(clusterIdText('The status.clusterId with which the source opened the split.')),
  number: required(
    integer("The number of the split in the source's log.", { min: 1, max: Number.MAX_SAFE_INTEGER }),
  ),
});

export type SplitSpec = ValueOf<typeof SPLIT>;

/** Where a shard gets its first data. With neither a split nor a time, it has only its retained volumes. */
export interface ShardOrigin {
  readonly shard: number;
  readonly split?: SplitSpec | undefined;
  readonly restoreTime?: string | undefined;
}

export const SHARD_OF = record(
  'The operator sets this field on the resources that it creates for spec.shards, and overwrites their spec. Do not set it yourself.',
  {
    name: required(
      text('The PaxosCluster that has spec.shards.', {
        charactersMin: 1,
        charactersMax: NAME_CHARACTERS_MAX,
      }),
    ),
    shard: required(integer('The number of this shard.', { ...SHARD_NUMBER, min: 1 })),
    split: optional(SPLIT),
  },
);

const SERVICES = ['service', 'writeService', 'readService'] as const;

interface ShardedSpec extends Partial<Record<(typeof SERVICES)[number], ServiceSettings>> {
  readonly image: string;
  readonly shards?: number;
  readonly shardOf?: object;
  readonly standby?: object;
}

/** Rules of the whole spec. */
export const SHARD_RULES: readonly Rule<ShardedSpec>[] = [
  {
    cel: '!has(self.standby) || !(has(self.shards) || has(self.shardOf))',
    holds: ({ standby, shards, shardOf }) => standby === undefined || (shards ?? shardOf) === undefined,
    must: 'must be absent in a sharded cluster, which can neither have a standby nor be one',
    field: 'standby',
  },
  {
    cel: '!has(self.shards) || !has(self.shardOf)',
    holds: ({ shards, shardOf }) => shards === undefined || shardOf === undefined,
    must: 'must be absent on a shard: change the PaxosCluster that shardOf.name names',
    field: 'shards',
  },
  {
    cel: `!has(self.shards) || !(${SERVICES.map((name) => `(has(self.${name}) && has(self.${name}.external))`).join(' || ')})`,
    holds: (spec) =>
      spec.shards === undefined || SERVICES.every((name) => spec[name]?.external === undefined),
    must: 'must be absent while a Service has an external address, because one address cannot lead to several shards: use gateway.externalService instead',
    field: 'shards',
  },
];

export const SHARD_TRANSITIONS: readonly Transition[] = [
  {
    cel: 'has(oldSelf.shards) || !has(self.shards) || self.shards == 1',
    must: 'must be 1 at first on an existing cluster, because only that step can be undone: raise it when your applications work with it',
    field: 'shards',
  },
  {
    cel: 'has(self.shardOf) == has(oldSelf.shardOf)',
    must: 'must not be added or removed: use spec.shards to shard a cluster',
    field: 'shardOf',
  },
];

const SHARDED_NAME_CHARACTERS_MAX = NAME_CHARACTERS_MAX - shardName('', SHARD_NUMBER.max).length;

const SHARDED_NAME_RULE: Transition = {
  cel: `!has(self.spec.shards) || size(self.metadata.name) <= ${SHARDED_NAME_CHARACTERS_MAX}`,
  must: `must be absent if metadata.name has more than ${SHARDED_NAME_CHARACTERS_MAX} characters, because the names of the shards add a suffix`,
  field: 'spec.shards',
};

const HAS_MINIMUM = 'has(oldSelf.status) && has(oldSelf.status.shards) && has(oldSelf.status.shards.minimum)';
const IS_REACHABLE = `self.spec.shards % oldSelf.spec.shards == 0 || (${HAS_MINIMUM} && self.spec.shards % oldSelf.status.shards.minimum == 0)`;
const IS_UNDIVIDED = `oldSelf.spec.shards == 1 && !(${HAS_MINIMUM} && (oldSelf.status.shards.minimum > 1 || has(oldSelf.status.shards.split)))`;

/** The status may be outdated. The operator then reports that it cannot reach the number. */
const SHARD_COUNT_RULE: Transition = {
  cel: `!has(oldSelf.spec.shards) || (has(self.spec.shards) ? (${IS_REACHABLE}) : (${IS_UNDIVIDED}))`,
  must: 'must be a multiple of its previous value or of status.shards.minimum, because shards never merge. It can be removed only while it is 1 and no split is in progress',
  field: 'spec.shards',
};

/** Rules of the whole resource, which only the API server checks. */
export const SHARDED_RESOURCE_RULES: readonly Transition[] = [SHARDED_NAME_RULE, SHARD_COUNT_RULE];
