import { type CaseSeries, CLUSTER_LABELS, ofReplica, testAlerts, THREE_WELL } from './testing/alert-case.ts';

const INFO = ofReplica(0, 'paxoskv_replication_info', 'role="primary",cluster_id="a",lineage="a",shard="0"');
const CPU = ofReplica(0, 'process_cpu_seconds_total');
const REVISION = ofReplica(0, 'paxoskv_revision');
const sibling = (series: string): string =>
  series.replaceAll('demo', 'demo-s1').replace('id="a"', 'id="b"').replace('shard="0"', 'shard="1"');
const FIRST: readonly CaseSeries[] = [...THREE_WELL, { series: INFO, well: 1 }];
const SHARDS = [...FIRST, ...FIRST.map(({ series, well }) => ({ series: sibling(series), well }))];
const labels = { ...CLUSTER_LABELS, lineage: 'a', shard: '0' };

/** A follower may report an outdated state, which must not count. */
const rising = (metric: string, is: number): CaseSeries[] => [
  ...SHARDS,
  { series: ofReplica(0, metric), well: 0, fault: { is } },
  { series: ofReplica(1, metric), well: 0, below: { is } },
];

testAlerts('shards', [
  {
    name: 'PaxosKVSplitStuck',
    series: [
      ...rising('paxoskv_split_given_hash_slots', 4096),
      {
        series: ofReplica(0, 'paxoskv_split_given_info', 'slots="12288-16383"'),
        well: undefined,
        fault: { is: 1 },
      },
    ],
    labels: { ...labels, slots: '12288-16383' },
    summary: 'Shard 0 (shop/demo-peers) cannot finish its split',
    description:
      'It has stopped serving 4096 hash slots (12288-16383), and does not know whether the new shard has taken them over.',
  },
  {
    name: 'PaxosKVSplitSlow',
    series: rising('paxoskv_split_in_progress_seconds', 200),
    labels,
    summary: 'Shard 0 (shop/demo-peers) has been splitting for a long time',
    description:
      'The new shard does not start, or does not catch up. paxosctl shards status has the details.',
  },
  {
    name: 'PaxosKVShardNotJoined',
    series: rising('paxoskv_shard_needs_join', 1),
    labels,
    summary: 'Shard 0 (shop/demo-peers) has not joined the other shards',
    description:
      'It was restored or recovered, and serves no hash slot until all shards have confirmed which ones it owns.',
  },
  {
    name: 'PaxosKVShardHot',
    series: [
      ...SHARDS,
      {
        series: CPU,
        well: { perMinute: 30 },
        fault: { is: { perMinute: 54 } },
        below: { is: { perMinute: 54 } },
      },
      { series: REVISION, well: { perMinute: 600_000 } },
      { series: sibling(REVISION), well: { perMinute: 290_000 }, below: { is: { perMinute: 310_000 } } },
    ],
    labels,
    summary: 'Shard 0 (shop/demo-peers) is much busier than the others',
    description: 'Its leader uses 90% of a core. A few keys or hash tags probably get most of the writes.',
  },
  {
    // All shards are primaries of one lineage. Only a second primary of the same shard is wrong.
    name: 'PaxosKVTwoPrimaries',
    series: [
      ...SHARDS,
      { series: INFO.replace('shop', 'far').replace('id="a"', 'id="c"'), well: undefined, fault: { is: 1 } },
      { series: ofReplica(0, 'paxoskv_is_leader').replace('shop', 'far'), well: 1 },
    ],
    labels: { lineage: 'a', shard: '0' },
    summary: 'Several clusters of the lineage a accept writes',
    description:
      '2 clusters are primaries of the same data, which is diverging. Stop the one that was replaced by a forced promotion.',
  },
]);
