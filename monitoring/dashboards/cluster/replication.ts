/** The position of each replica in the log, and how replicas catch up. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { LEADER_RESPONDS } from '../panels/evidence.ts';
import { graph } from '../panels/graph.ts';
import { ofPods, PER_POD } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { derivative, increase, orNone, rate, sum } from '../panels/promql.ts';
import { warnAbove } from '../panels/thresholds.ts';
import { LAG_BY_LEADER, LAG_BY_POSITION, WITH_ADDRESS } from './shared-queries.ts';

export const replication: PanelRow = {
  title: 'Replication',
  panels: [
    graph({
      title: 'Lag by replica',
      shows:
        'How many slots each selected pod is behind the most advanced replica of its cluster. Prometheus scrapes the pods one after the other, so writes between two scrapes appear as lag.',
      normal: '0 when idle. Under load, any pod may appear to lag by up to one scrape interval of writes.',
      ifNot:
        "If the lag grows for minutes, the pod's disk, CPU or network is too slow. If it is falling, the pod is catching up and no action is needed. If it stays constant above 0, the pod's link to the leader is down.",
      queries: [{ expression: LAG_BY_POSITION, legend: '{{pod}}' }],
      unit: units.count,
      thresholds: warnAbove(10_000, 100_000),
      width: 8,
    }),
    graph({
      title: 'Lag measured by the leader',
      shows: "Slots between the leader's last proposal and the last slot on the disk of each peer.",
      normal: '0 when idle, and a few hundred under load.',
      ifNot:
        'Interpret this like "Lag by replica", except that this value is exact. For a replica that is down, it shows how much the replica has missed.',
      queries: [
        {
          expression: orNone(`${LAG_BY_LEADER} ${WITH_ADDRESS}`, 'address', LEADER_RESPONDS),
          legend: '{{address}}',
        },
      ],
      unit: units.count,
      thresholds: warnAbove(1_000, 10_000),
      width: 8,
    }),
    graph({
      title: 'Chosen but not applied',
      shows: 'Chosen slots that each selected pod has not applied to its store yet.',
      normal: '0 or a few.',
      ifNot:
        "If the value stays high, the pod's event loop is busy. After a restart, it falls as the pod replays its log.",
      queries: [
        {
          expression: `${ofPods('paxoskv_chosen_slot')} - ${ofPods('paxoskv_applied_slot')}`,
          legend: '{{pod}}',
        },
      ],
      unit: units.count,
      thresholds: warnAbove(1_000, 10_000),
      width: 8,
    }),
    graph({
      title: 'Applied slots',
      shows: 'Slots per second that each selected pod applies.',
      normal: 'The same on all pods, and almost 0 when idle.',
      ifNot:
        'A pod that is faster than the others is catching up. A pod that is slower under load is falling behind.',
      queries: [{ expression: derivative(ofPods('paxoskv_applied_slot')), legend: '{{pod}}' }],
      unit: units.perSecond,
      width: 8,
    }),
    graph({
      title: 'Catch-up',
      shows: 'Slots per second that the selected pods fetch from peers because they missed them.',
      normal: '0, with a peak after each restart.',
      ifNot:
        'If this continues for hours, the pod cannot keep up with the writes. Give it a faster disk or CPU, or reduce the load.',
      queries: [
        { expression: sum(rate(ofPods('paxoskv_caught_up_slots_total')), PER_POD), legend: '{{pod}}' },
      ],
      unit: units.perSecond,
      width: 8,
    }),
    graph({
      title: 'Snapshots',
      shows:
        "Snapshots per interval. `taken` means that the pod saved its own state so that it can trim its log. `installed` means that the pod received a peer's state, because no peer's log reached back far enough.",
      normal:
        'Snapshots are taken periodically while there are writes. They are installed only on new replicas and after long outages.',
      ifNot:
        'A pod that installs snapshots repeatedly is falling behind faster than it can catch up. If no snapshot is taken for hours despite writes, the log keeps growing ("Log size"), and the pod\'s log messages explain why.',
      queries: [
        {
          expression: sum(increase(ofPods('paxoskv_snapshots_taken_total')), PER_POD),
          legend: '{{pod}} taken',
        },
        {
          expression: sum(increase(ofPods('paxoskv_snapshots_installed_total')), PER_POD),
          legend: '{{pod}} installed',
        },
      ],
      unit: units.count,
      width: 8,
      form: 'bars',
    }),
  ],
};
