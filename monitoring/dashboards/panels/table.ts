/** A table: one row for each set of labels, one column for each query, and a link in each row. */
import * as common from '@grafana/grafana-foundation-sdk/common';
import type { DynamicConfigValue } from '@grafana/grafana-foundation-sdk/dashboard';
import { PanelBuilder } from '@grafana/grafana-foundation-sdk/table';
import { DATA_SOURCE, descriptionOf, type PanelText, refId, type Size, tableQuery } from './panel.ts';
import { MIN_INTERVAL } from './promql.ts';
import { NO_DATA, type Thresholds, thresholdsConfig, valueMappings, type ValueText } from './thresholds.ts';

/** A label that all queries have: results with the same labels form one row. */
export interface KeyColumn {
  readonly label: string;
  readonly title: string;
}

export interface ValueColumn {
  readonly title: string;
  readonly expression: string;
  readonly unit: string;
  readonly thresholds?: Thresholds;
  readonly valueTexts?: readonly ValueText[];
}

export interface Table extends PanelText, Size {
  readonly keys: readonly KeyColumn[];
  readonly columns: readonly ValueColumn[];
  /** Link of each row; `\${__data.fields.Title}` stands for its value in the column `Title`. */
  readonly link: { readonly title: string; readonly url: string };
}

export function table({ keys, columns, link, width, height, ...told }: Table): PanelBuilder {
  const panel = new PanelBuilder()
    .interval(MIN_INTERVAL)
    .title(told.title)
    .description(descriptionOf(told))
    .datasource(DATA_SOURCE)
    .targets(columns.map(({ expression }, index) => tableQuery(expression, index)))
    .span(width)
    .height(height)
    .filterable(true)
    .withTransformation({ id: 'merge', options: {} })
    .withTransformation({ id: 'organize', options: columnNames(keys, columns) });
  for (const each of columns) panel.overrideByName(each.title, columnOverrides(each));
  for (const { title } of keys) panel.overrideByName(title, [{ id: 'links', value: [link] }]);
  return panel;
}

/** The name that Grafana gives the value of a query after it has merged several. */
function valueOf(index: number): string {
  return `Value #${refId(index)}`;
}

function columnNames(keys: readonly KeyColumn[], columns: readonly ValueColumn[]): object {
  const titles = [
    ...keys.map(({ label, title }) => [label, title] as const),
    ...columns.map(({ title }, index) => [valueOf(index), title] as const),
  ];
  return {
    excludeByName: { Time: true },
    renameByName: Object.fromEntries(titles),
    indexByName: Object.fromEntries(titles.map(([name], index) => [name, index])),
  };
}

function columnOverrides({ unit, thresholds, valueTexts }: ValueColumn): DynamicConfigValue[] {
  const properties: DynamicConfigValue[] = [{ id: 'unit', value: unit }];
  if (thresholds !== undefined)
    properties.push({ id: 'thresholds', value: thresholdsConfig(thresholds).build() });
  properties.push({ id: 'mappings', value: [...valueMappings(valueTexts ?? []), NO_DATA] });
  if (thresholds !== undefined || valueTexts !== undefined)
    properties.push({
      id: 'custom.cellOptions',
      value: {
        type: common.TableCellDisplayMode.ColorBackground,
        mode: common.TableCellBackgroundDisplayMode.Basic,
      },
    });
  return properties;
}
