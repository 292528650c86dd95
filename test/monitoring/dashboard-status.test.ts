/**
 * Prometheus evaluates the status of the cluster dashboard over given series, for faults that are slow to
 * cause.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { complaintsOf, promtoolMissing } from '../../monitoring/alerts/testing/promtool.ts';
import { STATUS_OR_NO_RESPONSE, STATUS_TEXTS } from '../../monitoring/dashboards/cluster/status.ts';
import { type DashboardDocument, queriesOf } from '../testing/dashboard-queries.ts';

const CLUSTER = JSON.parse(
  readFileSync(
    new URL('../../charts/paxoskv-operator/dashboards/paxoskv-cluster.json', import.meta.url),
    'utf8',
  ),
) as DashboardDocument;

/** A cluster of one replica, with one value for each of three minutes. */
const HEALTHY = {
  has_leader: '1 1 1',
  is_leader: '1 1 1',
  is_ready: '1 1 1',
  is_learner: '0 0 0',
  members: '1 1 1',
  durable_slot: '11 21 31',
  chosen_slot: '10 20 30',
  log_write_under_way_seconds: '0 0 0',
  growth_stopped_by_disk: '0 0 0',
  data_bytes: '9 9 9',
  data_evictable_bytes: '0 0 0',
  data_quota_bytes: '0 0 0',
  standby_lag_seconds: '0 0 0',
  replication_info: '1 1 1',
};

const CASES: readonly (readonly [shown: string, Partial<typeof HEALTHY>, role?: string])[] = [
  ['green: serving', {}],
  ['green: serving', { durable_slot: '10 10 11', chosen_slot: '10 10 10' }],
  ['green: serving', { data_quota_bytes: '9 9 9', data_evictable_bytes: '5 5 5' }],
  ['orange: degraded', { is_leader: '0 0 0', members: '3 3 3' }],
  ['red: writes stalled', { chosen_slot: '10 10 10' }],
  ['red: writes stalled', { log_write_under_way_seconds: '0 0 20' }],
  ['green: standby', {}, 'standby'],
  ['orange: degraded', { members: '3 3 3' }, 'standby'],
  ['orange: standby lags', { standby_lag_seconds: '0 1 61' }, 'standby'],
  ['orange: switching over', {}, 'giving'],
  ['red: fenced', {}, 'fenced'],
  ['red: disk full', { growth_stopped_by_disk: '0 0 1' }],
  ['red: quota reached', { data_quota_bytes: '9 9 9' }],
];

const labelsOf = (cluster: string): string => `namespace="shop", paxoskv_dev_cluster="${cluster}"`;

const selecting = (expression: string, cluster: string): string =>
  expression
    .replaceAll('$namespace', 'shop')
    .replaceAll('$cluster', cluster)
    .replaceAll('$__rate_interval', '2m');

function seriesOf(cluster: string, metrics: Readonly<Record<string, string>>, role = 'primary') {
  return Object.entries(metrics).map(([name, values]) => ({
    series: `paxoskv_${name}{${labelsOf(cluster)}, pod="${cluster}-0"${{ members: ', role="voter"', replication_info: `, role="${role}"` }[name] ?? ''}}`,
    values,
  }));
}

function statusTest(shown: string, cause: object, series: ReturnType<typeof seriesOf>, cluster = 'demo') {
  const exp_samples = STATUS_TEXTS.filter(({ color, text }) => `${color}: ${text}` === shown).map(
    ({ value }) => ({ labels: `{${labelsOf(cluster)}}`, value }),
  );
  return {
    name: `${shown} with ${JSON.stringify(cause)}`,
    interval: '1m' as const,
    input_series: series,
    alert_rule_test: [],
    promql_expr_test: [{ expr: selecting(STATUS_OR_NO_RESPONSE, cluster), eval_time: '2m', exp_samples }],
  };
}

test('a cluster that has a leader but takes no writes is red', { skip: promtoolMissing() ?? false }, () => {
  const tests = CASES.map(([shown, changes, role]) =>
    statusTest(shown, changes, seriesOf('demo', { ...HEALTHY, ...changes }, role)),
  );
  assert.equal(complaintsOf([], tests), '');
});

test(
  'a cluster is red while a shard does not serve its hash slots',
  { skip: promtoolMissing() ?? false },
  () => {
    const half = { ...HEALTHY, shards: '2 2 2', shard_hash_slots: '8192 8192 8192' };
    const cases = [
      ['green: serving', half],
      ['red: shard down', {}],
      ['red: shard down', { ...half, is_leader: '1 1 0' }],
      ['red: shard down', { ...half, shard_hash_slots: '0 0 0' }],
    ] as const;
    const others = [...seriesOf('demo', half), ...seriesOf('demo-store', half)];
    const tests = cases.map(([shown, second]) =>
      statusTest(shown, second, [...others, ...seriesOf('demo-s1', second)]),
    );
    const copying = { ...half, shard_hash_slots: '0 0 0', standby_lag_seconds: '0 1 61' };
    tests.push(
      statusTest(
        'green: standby',
        copying,
        [...others, ...seriesOf('demo-s1', half), ...seriesOf('demo-s2', copying, 'standby')],
        'demo-s2',
      ),
      statusTest(
        'green: serving',
        { selected: 'demo-s1' },
        [...others, ...seriesOf('demo-s1', half)],
        'demo-s1',
      ),
    );
    assert.equal(complaintsOf([], tests), '');
  },
);

test('the graphs of the shards have one line for each shard', { skip: promtoolMissing() ?? false }, () => {
  const values = {
    is_leader: '1 1 1',
    shard_hash_slots: '1 1 1',
    data_bytes: '1 1 1',
    split_in_progress_seconds: '1 1 1',
    commands_total: '0 60 120',
  };
  const input_series = ['demo', 'demo-s1', 'demo-store'].flatMap((cluster) => [
    ...seriesOf(cluster, values),
    { series: `process_cpu_seconds_total{${labelsOf(cluster)}, pod="${cluster}-0"}`, values: '0 60 120' },
  ]);
  const exp_samples = ['demo', 'demo-s1'].map((cluster) => ({ labels: `{${labelsOf(cluster)}}`, value: 1 }));
  const promql_expr_test = queriesOf(CLUSTER)
    .filter(({ panel }) => /by shard$|^Split/.test(panel))
    .map(({ expression }) => ({ expr: selecting(expression, 'demo'), eval_time: '2m', exp_samples }));
  assert.equal(promql_expr_test.length, 5);
  assert.equal(
    complaintsOf(
      [],
      [{ name: 'shards', interval: '1m', input_series, alert_rule_test: [], promql_expr_test }],
    ),
    '',
  );
});
