/**
 * Prometheus evaluates the status of the cluster dashboard over given series, for faults that are slow to
 * cause.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { complaintsOf, promtoolMissing } from '../../monitoring/alerts/testing/promtool.ts';
import { STATUS_OR_NO_RESPONSE, STATUS_TEXTS } from '../../monitoring/dashboards/cluster/status.ts';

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

test('a cluster that has a leader but takes no writes is red', { skip: promtoolMissing() ?? false }, () => {
  const labels = 'namespace="demo", paxoskv_dev_cluster="demo"';
  const expr = STATUS_OR_NO_RESPONSE.replaceAll(/\$\w+/g, 'demo');
  const tests = CASES.map(([shown, changes, role = 'primary']) => ({
    name: `${shown} with ${JSON.stringify(changes)}`,
    interval: '1m' as const,
    input_series: Object.entries({ ...HEALTHY, ...changes }).map(([name, values]) => ({
      series: `paxoskv_${name}{${labels}, pod="demo-0"${{ members: ', role="voter"', replication_info: `, role="${role}"` }[name] ?? ''}}`,
      values,
    })),
    alert_rule_test: [],
    promql_expr_test: [
      {
        expr,
        eval_time: '2m',
        exp_samples: STATUS_TEXTS.filter(({ color, text }) => `${color}: ${text}` === shown).map(
          ({ value }) => ({ labels: `{${labels}}`, value }),
        ),
      },
    ],
  }));
  assert.equal(complaintsOf([], tests), '');
});
