/** Prometheus adds up all steps of each panel that counts events. The sum must be the number of events. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { complaintsOf, promtoolMissing, type RuleTest } from '../../monitoring/alerts/testing/promtool.ts';
import { dashboardFiles } from '../../monitoring/dashboards/dashboards.ts';
import type { DashboardDocument } from '../testing/dashboard-queries.ts';

const skip = promtoolMissing() ?? false;
const TICK_SECONDS = 5;
const END_SECONDS = 900;

/** The scrape interval, and the step that Grafana chooses. An annotation has the shortest step. */
const TIMINGS = [
  [30, 60],
  [30, 15],
  [30, 300],
  [15, 60],
  [60, 60],
] as const;

const COUNTING = dashboardFiles().flatMap(({ dashboard }) => {
  const { panels, annotations } = dashboard as unknown as DashboardDocument;
  const targets = panels
    .flatMap((panel) => panel.panels ?? [panel])
    .filter((panel) => panel.type === 'heatmap' || JSON.stringify(panel).includes('"drawStyle":"bars"'))
    .flatMap((panel) => panel.targets ?? []);
  return [...targets, ...(annotations.list ?? [])].map(({ expr }) => expr);
});
const OF_LEADERS = COUNTING.filter((expression) => expression.includes('leader_changes'));
const OF_PROCESSES = COUNTING.filter((expression) => !OF_LEADERS.includes(expression));

/** The value of a metric from each given second on. A failed scrape is `stale`. */
type History = Readonly<Record<number, number | 'stale'>>;
type Pod = Readonly<Record<string, History>>;

/** Each pod is scraped at another moment. */
function seriesOf(pod: Pod, index: number, scrapeSeconds: number): RuleTest['input_series'] {
  return Object.entries(pod).map(([metric, history]) => ({
    series: `${metric}{namespace="shop", paxoskv_dev_cluster="demo", pod="demo-${index}", controller="paxoscluster"}`,
    values: Array.from({ length: END_SECONDS / TICK_SECONDS }, (_, tick) => {
      const second = tick * TICK_SECONDS;
      if ((second + 10 * index) % scrapeSeconds !== 0) return '_';
      return Object.entries(history).findLast(([from]) => Number(from) <= second)?.[1] ?? '_';
    }).join(' '),
  }));
}

function assertTotal(expressions: readonly string[], pods: readonly Pod[], total: number): void {
  assert.ok(expressions.length > 0);
  const tests = TIMINGS.map(([scrape, step]): RuleTest => ({
    name: `a scrape every ${scrape} s, and a step of ${step} s`,
    interval: `${TICK_SECONDS}s`,
    input_series: pods.flatMap((pod, index) => seriesOf(pod, index, scrape)),
    alert_rule_test: [],
    promql_expr_test: expressions.map((expression) => ({
      expr: `sum(sum_over_time((${expression})[${END_SECONDS}s:${step}s])) or vector(0)`
        .replaceAll('$__interval', `${step}s`)
        .replaceAll('$__rate_interval', `${Math.max(4 * scrape, step + scrape)}s`)
        .replaceAll(/\$(?:namespace|cluster|pod)/g, '.*'),
      eval_time: `${END_SECONDS}s`,
      exp_samples: [{ labels: '{}', value: total }],
    })),
  }));
  assert.equal(complaintsOf([], tests), '');
}

const CASES: readonly (readonly [name: string, History, events: number])[] = [
  ['an event early in a step', { 0: 7, 365: 8 }, 1],
  ['an event late in a step', { 0: 7, 415: 8 }, 1],
  ['events during failed scrapes', { 0: 7, 270: 'stale', 400: 10 }, 3],
  ['events before and after a restart', { 0: 7, 310: 9, 400: 0, 410: 1, 700: 2 }, 4],
  ['the last events of a deleted pod', { 0: 7, 310: 9, 400: 'stale' }, 2],
  ['only the events since the first scrape', { 320: 500, 430: 501 }, 1],
];

for (const [name, history, events] of CASES) {
  test(`bars and heat maps count ${name} once`, { skip }, () => {
    const counters = OF_PROCESSES.join().match(/\w+_(?:total|bucket)\b/g) ?? [];
    const pod = Object.fromEntries(counters.map((counter) => [counter, history]));
    // The first of these pods is scraped exactly at the end of a step.
    assertTotal(OF_PROCESSES, [pod, pod], 2 * events);
  });
}

const STEADY: Pod = {
  paxoskv_leader_changes_total: { 0: 4 },
  paxoskv_ballot_round: { 0: 6 },
  paxoskv_has_leader: { 0: 1 },
};

test('a leader change counts once, although replicas report it in different steps', { skip }, () => {
  for (const electionSecond of [590, 200]) {
    const pod: Pod = {
      paxoskv_leader_changes_total: { 0: 4, 595: 5 },
      paxoskv_ballot_round: { 0: 6, [electionSecond]: 9 },
      paxoskv_has_leader: { 0: 1, [electionSecond]: 0, 595: 1 },
    };
    assertTotal(OF_LEADERS, [pod, pod, pod], 1);
  }
});

test('a follower that restarts and finds the same leader is no leader change', { skip }, () => {
  assertTotal(OF_LEADERS, [STEADY, STEADY, { ...STEADY, paxoskv_leader_changes_total: { 0: 4, 400: 1 } }], 0);
});
