/** The first row: whether anything is wrong, and which row has the details. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { ofClusters, ofPods } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { increase, max, min, orZero, quantile, rate, SHOWN_RANGE, sum } from '../panels/promql.ts';
import { stat } from '../panels/stat.ts';
import { CRITICAL, OK, warnAbove, warnBelow, warnIfAny, WARNING } from '../panels/thresholds.ts';
import { LAG_BY_LEADER, spareVoters } from './shared-queries.ts';

const FAILED = 'outcome=~"not-done|unknown"';
const WIDTH = 3;

export const overview: PanelRow = {
  title: 'Overview',
  panels: [
    stat({
      title: 'Spare voters',
      shows:
        'How many more voters the cluster can lose before it loses its quorum. With several clusters selected, the lowest value. -1 also if no replica responds.',
      normal: '1 with three replicas, 2 with five, 0 with one. 0 for a moment while a pod restarts.',
      ifNot:
        '0: find the replica that is down or not ready under "Availability", then run `kubectl describe pod` and `kubectl logs --previous`. Below 0: reads and writes fail. Bring the pods back with their volumes. Recovery without them can lose writes and is the last resort: docs/kubernetes/operator.md, "When the quorum is lost".',
      query: { expression: `${min(spareVoters())} or on() vector(-1)`, legend: 'spare voters' },
      unit: units.count,
      thresholds: warnBelow(0, 1),
      valueTexts: [
        { value: -1, text: 'quorum lost', color: CRITICAL },
        { value: 0, text: 'none', color: WARNING },
      ],
      width: WIDTH,
    }),
    stat({
      title: 'Leader',
      shows:
        'The pod that leads. For a moment after a leader change there can be two, until the old leader notices.',
      normal: 'One pod for each cluster.',
      ifNot:
        'None, with spare voters: an election is in progress, which takes about a second. If it lasts, the replicas can\'t reach each other\'s peer port 7379: check network policies, "Links down" and "Refused links".',
      query: { expression: `${ofClusters('paxoskv_is_leader')} == 1`, legend: '{{pod}}' },
      unit: units.count,
      thresholds: [{ value: null, color: OK }],
      showsNames: true,
      textWhenEmpty: 'none',
      width: WIDTH,
    }),
    stat({
      title: 'Failed commands',
      shows:
        'Share of the commands at the selected pods that were refused (not-done) or whose outcome is unknown. Errors of the client, such as a wrong type, do not count.',
      normal: '0, except for the second of an election.',
      ifNot:
        'Check "Leader" and "Spare voters". If both are healthy, check "Free disk space", "Queues" and the limits in docs/reference/limits.md.',
      query: {
        expression: `(${orZero(sum(rate(ofPods('paxoskv_commands_total', FAILED))))}) / (${sum(rate(ofPods('paxoskv_commands_total')))} > 0) or on() vector(0)`,
        legend: 'share',
      },
      unit: units.share,
      thresholds: warnAbove(0.001, 0.01),
      width: WIDTH,
    }),
    stat({
      title: 'Commands',
      shows: 'Commands per second at the selected pods.',
      normal: 'The usual load of your clients at this time of day.',
      ifNot:
        '0 although clients are connected: check "Leader". Much more than usual: see "Commands by name" and "Connections".',
      query: {
        expression: orZero(sum(rate(ofPods('paxoskv_commands_total')))),
        legend: 'commands',
      },
      unit: units.perSecond,
      width: WIDTH,
    }),
    stat({
      title: 'Command latency, p99',
      shows:
        '99% of the commands at the selected pods take at most this long, from arrival to reply. 0 without commands.',
      normal:
        'A few milliseconds: a round trip to another replica and a disk sync on both. Tens of milliseconds with thousands of clients.',
      ifNot:
        '"Latency by phase" shows the slow phase. durable: this pod\'s disk. chosen: the network, or another replica\'s disk. Only answered: the event loop.',
      query: {
        expression: `${quantile(0.99, ofPods, 'paxoskv_command_duration_seconds')} >= 0 or on() vector(0)`,
        legend: 'p99',
      },
      unit: units.seconds,
      thresholds: warnAbove(0.1, 1),
      width: WIDTH,
    }),
    stat({
      title: 'Replica lag',
      shows: 'How many slots the slowest replica is behind the leader, as the leader measures it.',
      normal: '0 when idle, some hundreds under load. More while a replica catches up after a restart.',
      ifNot:
        'If it keeps growing, that replica\'s disk, CPU or network is too slow: see "Replication". Above 1,000 slots the replica is not ready and gets no clients. If another replica fails, the cluster waits for this one.',
      query: { expression: orZero(max(LAG_BY_LEADER)), legend: 'slots' },
      unit: units.count,
      thresholds: warnAbove(1_000, 10_000),
      width: WIDTH,
    }),
    stat({
      title: 'Free disk space',
      shows:
        'Free share of the file system that holds the data directory. With several pods selected, the lowest value.',
      normal: 'More than 25%.',
      ifNot:
        'Enlarge the volume: set a larger `spec.storage.size` in the PaxosCluster. When a disk is full, the cluster refuses writes that add data. Reads and deletes still work, no data is lost, and writes resume when there is space (docs/reference/limits.md).',
      query: {
        expression: min(`${ofPods('paxoskv_disk_free_bytes')} / ${ofPods('paxoskv_disk_size_bytes')}`),
        legend: 'free',
      },
      unit: units.share,
      thresholds: warnBelow(0.1, 0.25),
      width: WIDTH,
    }),
    stat({
      title: 'Leader changes',
      shows: 'Leader changes in the selected time range.',
      normal: '0, plus one for each rolling restart, node drain and crash of the leader.',
      ifNot:
        'A leader steps down when it can\'t reach a quorum, or when its disk or event loop stalls. Compare "Log sync latency, p99", "Event loop delay" and "Peer round trip, p99" at these times.',
      query: {
        expression: orZero(max(increase(ofClusters('paxoskv_leader_changes_total'), SHOWN_RANGE))),
        legend: 'changes',
      },
      unit: units.count,
      thresholds: warnIfAny(),
      width: WIDTH,
    }),
  ],
};
