/** The role of the cluster, and how well a standby follows its primary, according to the leader. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { LEADER_RESPONDS } from '../panels/evidence.ts';
import { graph } from '../panels/graph.ts';
import { ofClusters, PER_POD } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { max, onlyWhile, orNone } from '../panels/promql.ts';
import { warnAbove } from '../panels/thresholds.ts';

const atLeader = (expression: string, labels = ''): string =>
  max(onlyWhile(expression, LEADER_RESPONDS, PER_POD), labels);
const slotsBetween = (later: string, earlier: string): string =>
  atLeader(
    `${ofClusters(`paxoskv_standby_${later}_slot`)} - ${ofClusters(`paxoskv_standby_${earlier}_slot`)}`,
  );

export const standby: PanelRow = {
  title: 'Standby',
  panels: [
    graph({
      title: 'Cluster role',
      shows: 'The role of the cluster. Only a primary accepts writes.',
      normal: '`primary` or `standby`, and `giving` for a moment during a switchover.',
      ifNot: 'If `giving` lasts, run `paxosctl switchover` again. A `fenced` cluster must be seeded again.',
      queries: [{ expression: atLeader(ofClusters('paxoskv_replication_info'), 'role'), legend: '{{role}}' }],
      unit: units.count,
      width: 12,
      form: 'stacked',
    }),
    graph({
      title: 'Standby lag',
      shows: 'The period whose writes a forced promotion of this standby would lose. It is 0 on a primary.',
      normal: 'Below a second, or several seconds if the standby follows an archive.',
      ifNot: 'See "Replication problems". If there is none, check that the replicator is running.',
      queries: [{ expression: atLeader(ofClusters('paxoskv_standby_lag_seconds')), legend: 'lag' }],
      unit: units.seconds,
      thresholds: warnAbove(30, 60),
      width: 12,
    }),
    graph({
      title: 'Standby backlog',
      shows:
        'Slots of the primary that the standby has not replayed, and replayed slots that no digest has verified.',
      normal: 'Close to 0. A standby that follows only an archive verifies less often.',
      ifNot: 'If the backlog grows, give the standby as much CPU and disk throughput as the primary.',
      queries: [
        { expression: slotsBetween('primary', 'replayed'), legend: 'not replayed' },
        { expression: slotsBetween('replayed', 'verified'), legend: 'not verified' },
      ],
      unit: units.count,
      width: 12,
    }),
    graph({
      title: 'Replication problems',
      shows: 'The cause that has stopped replication between the clusters.',
      normal: 'None.',
      ifNot: '`paxosctl status` says what failed and what to do.',
      queries: [
        {
          expression: orNone(
            atLeader(`${ofClusters('paxoskv_replication_problem')} == 1`, 'cause'),
            'cause',
            LEADER_RESPONDS,
          ),
          legend: '{{cause}}',
        },
      ],
      unit: units.count,
      width: 12,
      form: 'stacked',
    }),
  ],
};
