/** Lines over time. */
import * as common from '@grafana/grafana-foundation-sdk/common';
import { PanelBuilder } from '@grafana/grafana-foundation-sdk/timeseries';
import { DATA_SOURCE, descriptionOf, type PanelText, type Query, rangeQuery, type Size } from './panel.ts';
import { MIN_INTERVAL } from './promql.ts';
import { type Thresholds, thresholdsConfig } from './thresholds.ts';

const HEIGHT = 8;

export interface Graph extends PanelText {
  readonly queries: readonly Query[];
  readonly unit: string;
  /** Drawn as dashed lines. */
  readonly thresholds?: Thresholds;
  readonly width: Size['width'];
  /** Bars for rare events, stacked areas for parts of a total; lines by default. */
  readonly form?: 'lines' | 'bars' | 'stacked';
}

export function graph({
  title,
  queries,
  unit,
  thresholds,
  width,
  form = 'lines',
  ...told
}: Graph): PanelBuilder {
  const panel = new PanelBuilder()
    .interval(MIN_INTERVAL)
    .title(title)
    .description(descriptionOf({ title, ...told }))
    .datasource(DATA_SOURCE)
    .targets(queries.map(rangeQuery))
    .unit(unit)
    // The axis starts at 0, so that small changes do not look large.
    .min(0)
    .span(width)
    .height(HEIGHT)
    .lineWidth(1)
    .fillOpacity(form === 'lines' ? 5 : 60)
    .drawStyle(form === 'bars' ? common.GraphDrawStyle.Bars : common.GraphDrawStyle.Line)
    .showPoints(common.VisibilityMode.Never)
    .tooltip(
      new common.VizTooltipOptionsBuilder()
        .mode(common.TooltipDisplayMode.Multi)
        // oxlint-disable-next-line unicorn/no-array-sort -- this is a builder method, not Array.sort
        .sort(common.SortOrder.Descending),
    )
    .legend(
      new common.VizLegendOptionsBuilder()
        .showLegend(true)
        .displayMode(common.LegendDisplayMode.Table)
        .placement(common.LegendPlacement.Bottom)
        .calcs(['lastNotNull', 'max']),
    );
  if (form === 'stacked') panel.stacking(new common.StackingConfigBuilder().mode(common.StackingMode.Normal));
  if (thresholds !== undefined)
    panel
      .thresholds(thresholdsConfig(thresholds))
      .thresholdsStyle(
        new common.GraphThresholdsStyleConfigBuilder().mode(common.GraphThresholdsStyleMode.Dashed),
      );
  return panel;
}
