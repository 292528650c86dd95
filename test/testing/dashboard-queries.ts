/** The queries of a dashboard's file, with its variables filled in as Grafana would. */
import type { FieldConfigSource } from '@grafana/grafana-foundation-sdk/dashboard';
import { SCRAPE_INTERVAL_SECONDS } from './prometheus.ts';

export interface DashboardVariable {
  readonly name: string;
  readonly type: 'datasource' | 'query';
  readonly definition?: string;
  readonly allValue?: string;
  readonly includeAll?: boolean;
}

export interface DashboardTarget {
  readonly expr: string;
  readonly instant?: boolean;
  readonly legendFormat?: string;
}

export interface DashboardPanel {
  readonly id: number;
  readonly type: string;
  readonly title: string;
  readonly description?: string;
  readonly targets?: readonly DashboardTarget[];
  readonly gridPos: { readonly x: number; readonly y: number; readonly w: number; readonly h: number };
  readonly fieldConfig?: FieldConfigSource;
  readonly options?: { readonly textMode?: string };
  /** The panels of a collapsed row. */
  readonly panels?: readonly DashboardPanel[];
}

export interface DashboardDocument {
  readonly uid: string;
  readonly title: string;
  readonly panels: readonly DashboardPanel[];
  readonly templating: { readonly list: readonly DashboardVariable[] };
  readonly annotations: { readonly list: readonly { readonly name: string; readonly expr: string }[] };
}

export interface PanelQuery {
  readonly panel: string;
  readonly expression: string;
  /** Evaluated only for the current time. */
  readonly isInstant: boolean;
}

/**
 * The selected values of each variable. Undefined means "All", or the first value if "All" is not offered.
 */
export type Choices = Readonly<Record<string, readonly string[] | undefined>>;

export function queriesOf({ panels }: DashboardDocument): PanelQuery[] {
  return panels
    .flatMap((panel) => panel.panels ?? [panel])
    .flatMap(({ title, targets = [] }) =>
      targets.map(({ expr, instant = false }) => ({ panel: title, expression: expr, isInstant: instant })),
    );
}

/** The first query of the panel with this title. */
export function queryOf(dashboard: DashboardDocument, title: string): PanelQuery {
  const found = queriesOf(dashboard).find(({ panel }) => panel === title);
  if (found === undefined) throw new Error(`${dashboard.title} has no panel "${title}"`);
  return found;
}

/** `label_values(selector, label)`. */
export function labelValuesOf(definition: string): { readonly selector: string; readonly label: string } {
  const [, selector = '', label = ''] = /^label_values\((.*), (\w+)\)$/.exec(definition) ?? [];
  if (label === '') throw new Error(`not what lists values: ${definition}`);
  return { selector, label };
}

/**
 * For `$__rate_interval`, Grafana uses four scrape intervals, or one step plus one interval if that is
 * larger.
 */
const BUILT_IN: Readonly<Record<string, string>> = {
  __rate_interval: `${4 * SCRAPE_INTERVAL_SECONDS}s`,
  __interval: `${3 * SCRAPE_INTERVAL_SECONDS}s`,
  __range: '1m',
};

/**
 * `listed` has all values of each variable. It is used for variables whose "All" means only the listed
 * values.
 */
export function filledIn(
  expression: string,
  { templating }: DashboardDocument,
  choices: Choices,
  listed: Readonly<Record<string, readonly string[]>>,
): string {
  return expression.replaceAll(/\$(\w*[A-Za-z]\w*)/g, (_, name: string) => {
    const variable = templating.list.find((each) => each.name === name);
    const value = BUILT_IN[name] ?? (variable && valueOf(variable, choices[name], listed[name] ?? []));
    if (value === undefined) throw new Error(`nobody knows the variable ${name}: ${expression}`);
    return value;
  });
}

function valueOf(
  { allValue, includeAll }: DashboardVariable,
  chosen: readonly string[] | undefined,
  all: readonly string[],
): string {
  if (chosen === undefined && allValue !== undefined) return allValue;
  const values = (chosen ?? (includeAll === true ? all : all.slice(0, 1))).map((value) =>
    value.replaceAll(/[.*+?^${}()|[\]\\]/g, String.raw`\\$&`),
  );
  return values.length === 1 ? (values[0] ?? '') : `(${values.join('|')})`;
}
