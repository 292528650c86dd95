/** One current value, large and in colour. */
import * as common from '@grafana/grafana-foundation-sdk/common';
import { PanelBuilder } from '@grafana/grafana-foundation-sdk/stat';
import { DATA_SOURCE, descriptionOf, instantQuery, type PanelText, type Query, type Size } from './panel.ts';
import { MIN_INTERVAL } from './promql.ts';
import {
  NO_DATA,
  NO_THRESHOLDS,
  type Thresholds,
  thresholdsConfig,
  valueMappings,
  type ValueText,
} from './thresholds.ts';

const HEIGHT = 4;

export interface Stat extends PanelText {
  readonly query: Query;
  readonly unit: string;
  readonly thresholds?: Thresholds;
  /** Words instead of numbers. */
  readonly valueTexts?: readonly ValueText[];
  readonly width: Size['width'];
  /**
   * The names of the series instead of their numbers. The query must always have a result, or the tile is
   * blank.
   */
  readonly showsNames?: boolean;
}

export function stat(options: Stat): PanelBuilder {
  const {
    title,
    query,
    unit,
    thresholds = NO_THRESHOLDS,
    valueTexts = [],
    width,
    showsNames = false,
  } = options;
  return new PanelBuilder()
    .interval(MIN_INTERVAL)
    .title(title)
    .description(descriptionOf(options))
    .datasource(DATA_SOURCE)
    .withTarget(instantQuery(query, 0))
    .unit(unit)
    .thresholds(thresholdsConfig(thresholds))
    .span(width)
    .height(HEIGHT)
    .graphMode(common.BigValueGraphMode.None)
    .colorMode(common.BigValueColorMode.Background)
    .textMode(showsNames ? common.BigValueTextMode.Name : common.BigValueTextMode.Value)
    .reduceOptions(new common.ReduceDataOptionsBuilder().calcs(['lastNotNull']).values(false))
    .mappings([...valueMappings(valueTexts), NO_DATA]);
}
