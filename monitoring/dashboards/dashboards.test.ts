/**
 * Checks of the dashboards that need no Prometheus; `test/monitoring/dashboards.test.ts` runs the queries in
 * one.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import type { Dashboard, Panel, RowPanel } from '@grafana/grafana-foundation-sdk/dashboard';
import type { Dataquery } from '@grafana/grafana-foundation-sdk/prometheus';
import { dashboardFiles } from './dashboards.ts';

/** Limit of the annotation in which `kubectl apply` stores a whole ConfigMap. */
const FILE_BYTES_MAX = 256 * 1024;
const COLUMNS = 24;
/** Metrics that Prometheus itself adds for each target. */
const PROMETHEUS_METRICS = ['up'];

/** All metrics in docs/reference/metrics.md; another test compares that page with the programs. */
const METRICS = new Set(
  [
    ...readFileSync(path.join(import.meta.dirname, '../../docs/reference/metrics.md'), 'utf8').matchAll(
      /^\| `(\w+)`/gm,
    ),
  ].map(([, name = '']) => name),
);

function headingsOf(page: string): string[] {
  const text = readFileSync(path.join(import.meta.dirname, '../..', page), 'utf8');
  return [...text.matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) => heading);
}

function panelsOf({ panels = [] }: Dashboard): Panel[] {
  return panels.flatMap((panel) => ('panels' in panel ? panel.panels : [panel]));
}

function rowsOf({ panels = [] }: Dashboard): RowPanel[] {
  return panels.filter((panel) => 'panels' in panel);
}

function expressionsOf(panel: Panel): string[] {
  return (panel.targets ?? []).map((target) => (target as Dataquery).expr);
}

/** Names before a `{`. */
function metricsIn(expression: string): string[] {
  return [...expression.matchAll(/([a-z_]\w*)\{/gi)].map(([, name = '']) => name);
}

for (const { name, dashboard } of dashboardFiles()) {
  const panels = panelsOf(dashboard);

  test(`${name}: every panel says what it shows, what is normal, and what to do if it is not`, () => {
    for (const { title = '', description = '' } of panels)
      assert.match(description, /^\S.+\n\n\*\*Normal:\*\* \S.+\n\n\*\*If not:\*\* \S.+$/, title);
  });

  test(`${name}: every panel, row or chapter that a description refers to exists`, () => {
    const titles = [...rowsOf(dashboard), ...panels].map(({ title = '' }) => title);
    for (const { title: from = '', description = '' } of panels)
      for (const [, page, title = ''] of description.matchAll(/(?:(docs\/[\w/-]+\.md), )?"([A-Z][^"]*)"/g)) {
        const known = page === undefined ? titles : headingsOf(page);
        assert.ok(known.includes(title), `${from} refers to "${title}"`);
      }
  });

  test(`${name}: no two panels have the same title or id`, () => {
    const titles = panels.map(({ title }) => title);
    assert.deepEqual(titles, [...new Set(titles)]);
    const ids = [...rowsOf(dashboard), ...panels].map(({ id }) => id);
    assert.equal(new Set(ids).size, ids.length);
  });

  test(`${name}: every panel has a unit and queries the selected data source`, () => {
    for (const { title, type, fieldConfig, datasource, targets = [] } of panels) {
      const units = [
        fieldConfig?.defaults.unit,
        ...(fieldConfig?.overrides ?? []).flatMap(({ properties }) =>
          properties.filter(({ id }) => id === 'unit').map(({ value }) => value as string),
        ),
      ].filter((unit) => unit !== undefined);
      assert.ok(units.length >= (type === 'table' ? targets.length : 1), title);
      for (const source of [datasource, ...targets.map((target) => (target as Dataquery).datasource)])
        assert.deepEqual(source, { type: 'prometheus', uid: '${datasource}' }, title);
      assert.ok(targets.length > 0, title);
    }
  });

  test(`${name}: the panels fill each line and do not overlap`, () => {
    const taken = new Set<string>();
    for (const { title, gridPos } of panels) {
      assert.ok(gridPos !== undefined);
      const { x, y, w, h } = gridPos;
      assert.ok(x + w <= COLUMNS, title);
      for (let column = x; column < x + w; column += 1)
        for (let row = y; row < y + h; row += 1) {
          assert.ok(!taken.has(`${column} ${row}`), `${title} covers another panel`);
          taken.add(`${column} ${row}`);
        }
    }
    const rows = new Set([...taken].map((cell) => cell.split(' ')[1]));
    assert.equal(taken.size, rows.size * COLUMNS, 'no line has a gap');
  });

  test(`${name}: every metric in a query exists`, () => {
    const variables = (dashboard.templating.list ?? []).map(({ definition = '' }) => definition);
    const annotations = (dashboard.annotations.list ?? []).map(({ expr = '' }) => expr);
    const found = [...panels.flatMap(expressionsOf), ...variables, ...annotations].flatMap(metricsIn);
    assert.ok(found.length > 0);
    const unknown = found.filter(
      (metric) =>
        !METRICS.has(metric) &&
        !METRICS.has(metric.replace(/_(?:bucket|sum|count)$/, '')) &&
        !PROMETHEUS_METRICS.includes(metric),
    );
    assert.deepEqual(unknown, []);
  });

  test(`${name}: every query selects only the chosen clusters or pods`, () => {
    const variables = (dashboard.templating.list ?? []).map((variable) => variable.name);
    for (const expression of panels.flatMap(expressionsOf)) {
      for (const [selector] of expression.matchAll(/\{[^{}]*=~[^{}]*\}/g))
        assert.match(selector, /namespace=~"\$namespace"/, expression);
      for (const [, used = ''] of expression.matchAll(/\$([a-z]\w*)/g))
        assert.ok(variables.includes(used), `${used} in ${expression}`);
    }
  });

  test(`${name}: it fits into a ConfigMap`, () => {
    // The chart compacts the JSON, and the annotation holds it as a string.
    const bytes = Buffer.byteLength(JSON.stringify(JSON.stringify(dashboard)));
    assert.ok(bytes < 0.8 * FILE_BYTES_MAX, `${bytes} bytes`);
  });
}

test('each dashboard has its own uid, and links lead to existing dashboards', () => {
  const files = dashboardFiles();
  const uids = files.map(({ dashboard }) => dashboard.uid);
  assert.equal(new Set(uids).size, files.length);
  const linked = [...JSON.stringify(files).matchAll(/"\/d\/([\w-]+)/g)].map(([, uid]) => uid);
  assert.ok(linked.length > 0);
  for (const uid of linked) assert.ok(uids.includes(uid), uid);
});

test('the cluster dashboard opens one screen, which has the status and the round latency', () => {
  const { panels = [] } =
    dashboardFiles().find(({ name }) => name === 'paxoskv-cluster.json')?.dashboard ?? {};
  const open = panels.filter(({ type }) => type !== 'row');
  assert.equal(open[0]?.title, 'Status');
  assert.ok(open.some(({ title }) => title === 'Round latency, p99'));
  // A unit of the grid is 38 pixels high, so a laptop shows about 18 of them.
  for (const { title, gridPos } of open)
    assert.ok(gridPos !== undefined && gridPos.y + gridPos.h <= 18, title);
});
