/** The dashboard of a cluster. */
import { AnnotationQueryBuilder } from '@grafana/grafana-foundation-sdk/dashboard';
import type { DashboardLayout } from '../panels/dashboard-layout.ts';
import { graph } from '../panels/graph.ts';
import { ofPods } from '../panels/label-selectors.ts';
import { DATA_SOURCE, units } from '../panels/panel.ts';
import { warnAbove } from '../panels/thresholds.ts';
import { clusterVariable, dataSourceVariable, namespaceVariable, podVariable } from '../panels/variables.ts';
import { processPanels } from '../process-panels.ts';
import { availability } from './availability.ts';
import { backups } from './backups.ts';
import { clients } from './clients.ts';
import { commands } from './commands.ts';
import { commitLatency } from './commit-latency.ts';
import { data } from './data.ts';
import { disk } from './disk.ts';
import { gateways } from './gateways.ts';
import { leadership } from './leadership.ts';
import { messages } from './messages.ts';
import { overview } from './overview.ts';
import { replication } from './replication.ts';
import { search } from './search.ts';
import { shards } from './shards.ts';
import { standby } from './standby.ts';
import { leaderChangesPerStep } from './shared-queries.ts';

export const CLUSTER_UID = 'paxoskv-cluster';

/** Vertical lines in all graphs. */
const leaderChanges = new AnnotationQueryBuilder()
  .name('Leader changes')
  .datasource(DATA_SOURCE)
  .enable(true)
  .iconColor('purple')
  .expr(`${leaderChangesPerStep()} > 0`)
  .titleFormat('Leader changed')
  .step('15s');

/** A replica's heap holds requests, watches and recent changes. Keys and values are stored outside it. */
const heap = graph({
  title: 'Heap usage',
  shows: 'Heap usage of each selected pod, as a percentage of its heap limit.',
  normal: 'A sawtooth with low points below 70%.',
  ifNot:
    'Near 100%, the process exits with "heap out of memory". Look for clients that do not read their replies, and raise `spec.resources`.',
  queries: [
    {
      expression: `${ofPods('nodejs_heap_size_used_bytes')} / ${ofPods('paxoskv_heap_limit_bytes')}`,
      legend: '{{pod}}',
    },
  ],
  unit: units.share,
  thresholds: warnAbove(0.8, 0.9),
  width: 24,
});

export const cluster: DashboardLayout = {
  uid: CLUSTER_UID,
  title: 'PaxosKV / Cluster',
  description:
    'One PaxosKV cluster in detail. The first row shows whether it works. The description of each panel says what is normal, and what to do if it is not.',
  variables: [dataSourceVariable(), namespaceVariable(), clusterVariable(), podVariable()],
  annotations: [leaderChanges],
  rows: [
    overview,
    ...[
      availability,
      leadership,
      commitLatency,
      commands,
      replication,
      disk,
      clients,
      messages,
      data,
      search,
      backups,
      standby,
      shards,
      gateways,
      { title: 'Processes', panels: [...processPanels(ofPods, 'paxoskv_memory_limit_bytes'), heap] },
    ].map(({ title, panels }) => ({ title, panels, isCollapsed: true })),
  ],
};
