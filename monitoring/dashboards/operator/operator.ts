/** The dashboard of the operator. */
import type { DashboardLayout } from '../panels/dashboard-layout.ts';
import { ofOperator } from '../panels/label-selectors.ts';
import { dataSourceVariable, queryVariable } from '../panels/variables.ts';
import { processPanels } from '../process-panels.ts';
import { apiRequests } from './api-requests.ts';
import { overview } from './overview.ts';
import { reconciles } from './reconciles.ts';

/**
 * A metric that every pod of our operator exports, whether it leads or not; the label excludes other
 * operators.
 */
const ANY_OPERATOR = 'controller_runtime_max_concurrent_reconciles';
const OURS = 'controller="paxoscluster"';

export const operator: DashboardLayout = {
  uid: 'paxoskv-operator',
  title: 'PaxosKV / Operator',
  description:
    'The PaxosKV operator: reconciles, requests to the API server, and processes. Clusters serve clients without the operator.',
  variables: [
    dataSourceVariable(),
    queryVariable({
      name: 'namespace',
      label: 'Namespace of the operator',
      values: `label_values(${ANY_OPERATOR}{${OURS}}, namespace)`,
      all: 'listed-values',
    }),
    queryVariable({
      name: 'pod',
      label: 'Pod',
      values: `label_values(${ANY_OPERATOR}{${OURS}, namespace=~"$namespace"}, pod)`,
      all: 'listed-values',
    }),
  ],
  rows: [overview, reconciles, apiRequests, { title: 'Processes', panels: processPanels(ofOperator) }],
};
