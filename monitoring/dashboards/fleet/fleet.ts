/** The dashboard of all clusters. */
import type { DashboardLayout } from '../panels/dashboard-layout.ts';
import { dataSourceVariable, queryVariable } from '../panels/variables.ts';
import { clusters } from './clusters.ts';
import { comparison } from './comparison.ts';
import { overview } from './overview.ts';

/** Uses an operator metric, so that it also lists clusters that Prometheus does not scrape. */
const ANY_STATUS = 'paxoskv_operator_cluster_replicas_ready';

export const fleet: DashboardLayout = {
  uid: 'paxoskv-fleet',
  title: 'PaxosKV / Fleet',
  description:
    'All PaxosKV clusters, and which of them need attention. The name of a cluster links to its dashboard.',
  variables: [
    dataSourceVariable(),
    queryVariable({
      name: 'namespace',
      label: 'Namespace',
      values: `label_values(${ANY_STATUS}, namespace)`,
      all: 'any-value',
    }),
    queryVariable({
      name: 'cluster',
      label: 'Cluster',
      values: `label_values(${ANY_STATUS}{namespace=~"$namespace"}, name)`,
      all: 'any-value',
    }),
  ],
  rows: [overview, clusters, comparison],
};
