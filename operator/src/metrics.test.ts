import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OperatorMetrics } from './metrics.ts';

test('a removed informer has no age metric', async () => {
  let informers = [{ resource: 'pods', ageMs: () => 1_000 }];
  const { registry } = new OperatorMetrics({ loops: [], informers: () => informers, clusters: () => [] });
  const age = 'paxoskv_operator_informer_age_seconds{resource="pods"} 1';
  assert.ok((await registry.metrics()).includes(age));
  informers = [];
  assert.ok(!(await registry.metrics()).includes(age));
});

test('counters of failures begin at 0', async () => {
  const metrics = new OperatorMetrics({ loops: [], informers: () => [], clusters: () => [] });
  const done = { controller: 'paxoscluster', key: 'a/b', result: 'success', durationMs: 1 } as const;
  metrics.observe({ kind: 'reconciled', ...done, nextInMs: undefined, error: undefined });
  metrics.observe({ kind: 'listed', resource: 'pods', why: 'first', objects: 3 });
  const text = await metrics.registry.metrics();
  assert.match(text, /^controller_runtime_reconcile_errors_total\{controller="paxoscluster"\} 0$/m);
  assert.match(text, /^paxoskv_operator_informer_failures_total\{resource="pods"\} 0$/m);
  assert.match(text, /^paxoskv_operator_lists_total\{resource="pods",why="recovery"\} 0$/m);
  assert.match(text, /^paxoskv_operator_lists_total\{resource="pods",why="first"\} 1$/m);
});
