/** The distribution of a histogram over time: it shows a second peak, which quantiles hide. */
import * as common from '@grafana/grafana-foundation-sdk/common';
import {
  HeatmapColorMode,
  HeatmapColorOptionsBuilder,
  HeatmapColorScale,
  HeatmapTooltipBuilder,
  PanelBuilder,
  YAxisConfigBuilder,
} from '@grafana/grafana-foundation-sdk/heatmap';
import { DATA_SOURCE, descriptionOf, heatmapQuery, type PanelText, type Size } from './panel.ts';
import { MIN_INTERVAL } from './promql.ts';

const HEIGHT = 8;

export interface HeatMap extends PanelText {
  /** Counts by `le`. */
  readonly expression: string;
  /** Unit of the bucket bounds. */
  readonly unit: string;
  readonly width: Size['width'];
}

export function heatMap({ expression, unit, width, ...told }: HeatMap): PanelBuilder {
  return new PanelBuilder()
    .interval(MIN_INTERVAL)
    .title(told.title)
    .description(descriptionOf(told))
    .datasource(DATA_SOURCE)
    .withTarget(heatmapQuery(expression))
    .unit(unit)
    .span(width)
    .height(HEIGHT)
    // The query returns buckets: Grafana need not compute them.
    .calculate(false)
    .yAxis(new YAxisConfigBuilder().unit(unit).axisPlacement(common.AxisPlacement.Left))
    .color(
      new HeatmapColorOptionsBuilder()
        .mode(HeatmapColorMode.Scheme)
        .scheme('Oranges')
        // A few slow observations must be visible among many fast ones.
        .scale(HeatmapColorScale.Exponential)
        .exponent(0.5)
        .steps(64),
    )
    .tooltip(new HeatmapTooltipBuilder().mode(common.TooltipDisplayMode.Single).yHistogram(true))
    .showLegend();
}
