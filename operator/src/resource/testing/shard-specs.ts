/** Valid and invalid values of `shards`, and of its changes. */
const shardOf = { name: 'demo', shard: 1 };
const path = 'spec.shards';

export const ACCEPTED_SHARDS = [
  { what: 'a new cluster with many shards', spec: { shards: 16, gateway: {} } },
];

/** Only the operator writes such a spec, so the chart does not accept it. */
export const SPLIT_TARGET = {
  what: 'the target of a split',
  spec: { shardOf: { ...shardOf, split: { source: 0, clusterId: 'c'.repeat(32), number: 1 } } },
};

export const REFUSED_SHARDS = [
  {
    what: 'shards with a standby',
    spec: { shards: 1, tls: { managed: true }, standby: { access: {} } },
    path: 'spec.standby',
    must: 'must be absent in a sharded cluster',
  },
  { what: 'shards of a shard', spec: { shards: 2, shardOf }, path, must: 'must be absent on a shard' },
  {
    what: 'shards behind one external address',
    spec: { shards: 2, readService: { external: { host: 'kv.example.com' } } },
    path,
    must: 'must be absent while a Service has an external address',
  },
];

export const ACCEPTED_SHARD_UPDATES = [
  { what: 'a rehearsal of sharding', before: {}, after: { shards: 1 } },
  { what: 'undoing that rehearsal', before: { shards: 1 }, after: {} },
  { what: 'three times as many shards', before: { shards: 2 }, after: { shards: 6 } },
];

export const REFUSED_SHARD_UPDATES = [
  { what: 'shards without a rehearsal', before: {}, after: { shards: 2 }, path, must: 'must be 1 at first' },
  ...[{ shards: 6 }, { shards: 2 }, {}].map((after) => ({
    what: `a change from 4 shards to ${after.shards ?? 'none'}`,
    before: { shards: 4 },
    after,
    path,
    must: 'must be a multiple of its previous value',
  })),
  {
    what: 'turning a cluster into a shard',
    before: {},
    after: { shardOf },
    path: 'spec.shardOf',
    must: 'must not be added or removed',
  },
];
