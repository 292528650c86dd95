/**
 * The text and colour that Grafana gives to a query result, following its `getDisplayProcessor` and
 * `getFieldDisplayValues`. Value mappings take precedence over thresholds, and a missing value gets the
 * colour of the lowest threshold. Units are not formatted.
 */
import {
  type FieldConfig,
  MappingType,
  SpecialValueMatch,
  type ValueMapping,
  type ValueMappingResult,
} from '@grafana/grafana-foundation-sdk/dashboard';
import type { DashboardDocument, DashboardPanel } from './dashboard-queries.ts';
import type { Series } from './prometheus.ts';

/** For example `red: no leader`, by the title of a tile, or by `cluster / column` for a cell of a table. */
export type Tiles = Record<string, string>;

export async function tilesOf(
  { panels }: DashboardDocument,
  ask: (expression: string) => Promise<Series[]>,
): Promise<Tiles> {
  const tiles: Tiles = {};
  for (const panel of panels.filter(({ type }) => type === 'stat' || type === 'table')) {
    const results = await Promise.all((panel.targets ?? []).map(({ expr }) => ask(expr)));
    if (panel.type === 'stat') tiles[panel.title] = statOf(panel, results.flat());
    else Object.assign(tiles, cellsOf(panel, results));
  }
  return tiles;
}

function statOf({ fieldConfig, options }: DashboardPanel, result: readonly Series[]): string {
  const shown: readonly Series[] = result.length > 0 ? result : [{ metric: {}, values: [] }];
  return shown
    .map(({ metric, values }) =>
      displayed(
        fieldConfig?.defaults ?? {},
        values[0],
        options?.textMode === 'name' ? (metric['pod'] ?? '') : undefined,
      ),
    )
    .join(', ');
}

/** Only the coloured cells. The overrides of the columns are in the order of their queries. */
function cellsOf({ fieldConfig }: DashboardPanel, columns: readonly Series[][]): Tiles {
  const cells: Tiles = {};
  for (const [index, { matcher, properties }] of (fieldConfig?.overrides ?? []).entries()) {
    const config: FieldConfig = Object.fromEntries(properties.map(({ id, value }) => [id, value as unknown]));
    if (!('custom.cellOptions' in config)) continue;
    for (const cluster of new Set(columns.flat().map(clusterOf))) {
      const series = columns[index]?.find((each) => clusterOf(each) === cluster);
      cells[`${cluster} / ${String(matcher.options)}`] = displayed(config, series?.values[0]);
    }
  }
  return cells;
}

function clusterOf({ metric }: Series): string {
  return metric['paxoskv_dev_cluster'] ?? '';
}

function displayed({ mappings = [], thresholds }: FieldConfig, value = Number.NaN, name?: string): string {
  const mapped = mappings.map((mapping) => resultOf(mapping, value)).find((result) => result !== undefined);
  const step = thresholds?.steps.findLast((each) => each.value === null || value >= each.value);
  return `${mapped?.color ?? step?.color ?? 'green'}: ${name ?? mapped?.text ?? value}`;
}

function resultOf(mapping: ValueMapping, value: number): ValueMappingResult | undefined {
  if (mapping.type === MappingType.ValueToText) return mapping.options[String(value)];
  if (mapping.type === MappingType.SpecialValue && mapping.options.match === SpecialValueMatch.NullAndNan)
    return Number.isNaN(value) ? mapping.options.result : undefined;
  throw new Error(`this kind of mapping is not modelled: ${JSON.stringify(mapping)}`);
}
