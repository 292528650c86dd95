/** The variables at the top of a dashboard. */
import {
  DatasourceVariableBuilder,
  QueryVariableBuilder,
  VariableRefresh,
  VariableSort,
} from '@grafana/grafana-foundation-sdk/dashboard';
import { CLUSTER_LABEL, ONLY_REPLICAS } from './label-selectors.ts';
import { DATA_SOURCE } from './panel.ts';

export type Variable = DatasourceVariableBuilder | QueryVariableBuilder;

export function dataSourceVariable(): Variable {
  return new DatasourceVariableBuilder('datasource').label('Data source').type('prometheus');
}

export interface VariableOptions {
  readonly name: string;
  readonly label: string;
  /** The query that lists the values, such as `label_values(up, pod)`. */
  readonly values: string;
  /**
   * What "All" matches: any value, or only the listed ones, for metrics that other programs export as well.
   * With `not-offered`, exactly one value is selected, by default the first.
   */
  readonly all: 'any-value' | 'listed-values' | 'not-offered';
}

export function queryVariable({ name, label, values, all }: VariableOptions): Variable {
  const variable = new QueryVariableBuilder(name)
    .label(label)
    .datasource(DATA_SOURCE)
    .query({ query: values, refId: name })
    .definition(values)
    // Lists everything that existed in the selected time range, lost pods included.
    .refresh(VariableRefresh.OnTimeRangeChanged)
    // oxlint-disable-next-line unicorn/no-array-sort -- this is a builder method, not Array.sort
    .sort(VariableSort.AlphabeticalAsc);
  if (all === 'not-offered') return variable.multi(false).includeAll(false);
  variable.multi(true).includeAll(true).current({ selected: true, text: 'All', value: '$__all' });
  return all === 'any-value' ? variable.allValue('.+') : variable;
}

/** Selects the replicas among the series of `up`, which exist even if a replica never responds. */
const ANY_REPLICA = `${CLUSTER_LABEL}!="", ${ONLY_REPLICAS}`;

export function namespaceVariable(): Variable {
  const values = `label_values(up{${ANY_REPLICA}}, namespace)`;
  return queryVariable({ name: 'namespace', label: 'Namespace', values, all: 'not-offered' });
}

/** Selects one cluster, because the values of a healthy cluster would hide a dead one. */
export function clusterVariable(): Variable {
  const values = `label_values(up{${ANY_REPLICA}, namespace=~"$namespace"}, ${CLUSTER_LABEL})`;
  return queryVariable({ name: 'cluster', label: 'Cluster', values, all: 'not-offered' });
}

export function podVariable(): Variable {
  const values = `label_values(up{${ANY_REPLICA}, namespace=~"$namespace", ${CLUSTER_LABEL}=~"$cluster"}, pod)`;
  return queryVariable({ name: 'pod', label: 'Pod', values, all: 'any-value' });
}
