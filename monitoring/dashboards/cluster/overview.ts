/** The first row: whether anything is wrong, and which row has the details. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { LEADER_IS_KNOWN, LEADER_RESPONDS, POD_KNOWS_LEADER, POD_RESPONDS } from '../panels/evidence.ts';
import { graph } from '../panels/graph.ts';
import { ONLY_REPLICAS, ofClusters, ofPods } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { max, min, onlyWhile, orZero, quantile, rate, sum, totalIncrease } from '../panels/promql.ts';
import { stat } from '../panels/stat.ts';
import { CRITICAL, NEUTRAL, OK, warnAbove, warnBelow, warnIfAny, WARNING } from '../panels/thresholds.ts';
import { timeline } from '../panels/timeline.ts';
import { LAG_BY_LEADER, spareVoters } from './shared-queries.ts';
import { STATUS_OR_NO_RESPONSE, STATUS_TEXTS } from './status.ts';

const FAILED = 'outcome=~"not-done|unknown"';
const WIDTH = 4;
/** The first line has fewer and larger tiles. */
const WIDE = 6;

function roundLatency(share: number): string {
  return quantile(share, ofClusters, 'paxoskv_round_duration_seconds');
}

export const overview: PanelRow = {
  title: 'Overview',
  panels: [
    stat({
      title: 'Status',
      shows: 'Whether the cluster works, according to the replicas that Prometheus can scrape.',
      normal:
        '`serving` or `standby`. During a rolling restart, the cluster is `degraded`: it has a leader, but a voter is not ready or does not respond.',
      ifNot:
        'With `no response`, the replicas are down or hibernated, or Prometheus cannot reach them. With `no leader`, reads and writes fail. In both cases, see "Replicas". With `writes stalled`, disks or the network hang. With `disk full` or `quota reached`, writes that add data are refused until you delete keys or add capacity. For the other states, see "Standby".',
      query: { expression: STATUS_OR_NO_RESPONSE, legend: 'status' },
      unit: units.count,
      valueTexts: STATUS_TEXTS,
      width: WIDE,
    }),
    stat({
      title: 'Spare voters',
      shows: 'How many more voters the cluster can lose before it loses its quorum.',
      normal:
        '1 with three replicas, 2 with five, and 0 with one. The value drops briefly while a pod restarts.',
      ifNot:
        'At 0, use "Replicas" to find the replica that is down or not ready, then run `kubectl describe pod` and `kubectl logs --previous`. Below 0, reads and writes fail. Bring the pods back with their volumes. Recovering without the volumes can lose writes and is a last resort. See docs/kubernetes/operator.md, "When the quorum is lost".',
      query: { expression: `clamp_min(${spareVoters()}, -1)`, legend: 'spare voters' },
      unit: units.count,
      thresholds: warnBelow(0, 1),
      valueTexts: [
        { value: -1, text: 'quorum lost', color: CRITICAL },
        { value: 0, text: 'none', color: WARNING },
      ],
      width: WIDE,
    }),
    stat({
      title: 'Leader',
      shows:
        'The pod that is the leader. After a leader change, two pods may appear briefly until the old leader notices.',
      normal: 'One pod.',
      ifNot:
        'If there is no leader despite spare voters, an election is in progress, which takes about a second. If it takes longer, the replicas cannot reach each other\'s peer port 7379. Check the network policies, "Links down" and "Refused links".',
      query: {
        expression: `${LEADER_RESPONDS} or on() label_replace(vector(0), "pod", "none", "", "")`,
        legend: '{{pod}}',
      },
      unit: units.count,
      thresholds: [
        { value: null, color: CRITICAL },
        { value: 1, color: OK },
      ],
      showsNames: true,
      width: WIDE,
    }),
    stat({
      title: 'Round latency, p99',
      shows:
        'The 99th percentile of the time from the proposal of a slot until a quorum has accepted it. There is no data without writes or without a leader.',
      normal: 'A few milliseconds, for one disk sync and one round trip.',
      ifNot:
        'Every write waits at least this long. Compare "Log sync latency, p99" and "Peer round trip, p99".',
      query: { expression: onlyWhile(roundLatency(0.99), LEADER_RESPONDS), legend: 'p99' },
      unit: units.seconds,
      thresholds: warnAbove(0.1, 1),
      width: WIDE,
    }),
    stat({
      title: 'Failed commands',
      shows:
        'Percentage of the commands on the selected pods that were rejected (`not-done`) or whose outcome is unknown. Client errors, such as a wrong type, do not count.',
      normal: '0, except briefly during an election.',
      ifNot:
        'Check "Leader" and "Spare voters". If both are healthy, check "Free disk space", "Queues" and the limits in docs/reference/limits.md.',
      query: {
        expression: orZero(
          onlyWhile(
            `${sum(rate(ofPods('paxoskv_commands_total', FAILED)))} / ${sum(rate(ofPods('paxoskv_commands_total')))} > 0`,
            POD_RESPONDS,
          ),
          POD_KNOWS_LEADER,
        ),
        legend: 'share',
      },
      unit: units.share,
      thresholds: warnAbove(0.001, 0.01),
      width: WIDTH,
    }),
    stat({
      title: 'Commands',
      shows: 'Commands per second on the selected pods.',
      normal: 'The usual load of your clients at this time of day.',
      ifNot:
        'If the rate is 0 while clients are connected, check "Leader". If it is much higher than usual, see "Commands by name" and "Connections".',
      query: {
        expression: orZero(
          onlyWhile(sum(rate(ofPods('paxoskv_commands_total'))), POD_RESPONDS),
          POD_RESPONDS,
        ),
        legend: 'commands',
      },
      unit: units.perSecond,
      width: WIDTH,
    }),
    stat({
      title: 'Command latency, p99',
      shows:
        'The 99th percentile of command latency on the selected pods, from request to reply. There is no data without commands or without a leader.',
      normal:
        'A few milliseconds, for a round trip to another replica and a disk sync on both. With thousands of clients, tens of milliseconds are normal.',
      ifNot:
        '"Latency by phase" shows which phase is slow. `durable` points to this pod\'s disk, and `chosen` to the network or another replica\'s disk. If only `answered` is slow, the event loop is busy.',
      query: {
        expression: onlyWhile(quantile(0.99, ofPods, 'paxoskv_command_duration_seconds'), POD_KNOWS_LEADER),
        legend: 'p99',
      },
      unit: units.seconds,
      thresholds: warnAbove(0.1, 1),
      width: WIDTH,
    }),
    stat({
      title: 'Replica lag',
      shows: 'How many slots the slowest replica is behind the leader, as the leader measures it.',
      normal:
        '0 when idle, and a few hundred under load. The lag is higher while a replica catches up after a restart.',
      ifNot:
        'If the lag keeps growing, that replica\'s disk, CPU or network is too slow. See "Replication". Above 1,000 slots, the replica is not ready and receives no client traffic. If another replica fails, the cluster has to wait for this one.',
      query: { expression: orZero(max(LAG_BY_LEADER), LEADER_RESPONDS), legend: 'slots' },
      unit: units.count,
      thresholds: warnAbove(1_000, 10_000),
      width: WIDTH,
    }),
    stat({
      title: 'Free disk space',
      shows:
        'Percentage of free space on the file system that holds the data directory. If several pods are selected, this is the lowest value.',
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
        'A leader steps down when it cannot reach a quorum, or when its disk or event loop stalls. Compare "Log sync latency, p99", "Event loop delay" and "Peer round trip, p99" at these times.',
      query: {
        expression: onlyWhile(
          max(totalIncrease(ofClusters('paxoskv_leader_changes_total'))),
          LEADER_IS_KNOWN,
        ),
        legend: 'changes',
      },
      unit: units.count,
      thresholds: warnIfAny(),
      width: WIDTH,
    }),
    timeline({
      title: 'Replicas',
      shows: 'The state of each selected pod.',
      normal:
        'One pod is the leader, and the others are followers. A rolling restart shows one short gap for each pod, with the leader last.',
      ifNot:
        'If a pod does not respond, the process is down or Prometheus cannot reach port 9379. Run `kubectl get pods` and `kubectl logs --previous`. If a pod is not ready, `kubectl exec POD -- paxosctl status` shows the reason. A replica that is catching up becomes ready automatically.',
      query: {
        expression: `1 + ${ofPods('paxoskv_is_ready')} * (1 + ${ofPods('paxoskv_is_leader')}) or on(namespace, pod) 0 * ${ofPods('up', ONLY_REPLICAS)}`,
        legend: '{{pod}}',
      },
      valueTexts: [
        { value: 0, text: 'no response', color: CRITICAL },
        { value: 1, text: 'not ready', color: WARNING },
        { value: 2, text: 'follower', color: OK },
        { value: 3, text: 'leader', color: NEUTRAL },
      ],
      width: 12,
    }),
    graph({
      title: 'Round latency over time',
      shows: 'The time from the proposal of a slot until a quorum has accepted it.',
      normal: 'A few milliseconds, and steady.',
      ifNot:
        '"Latency by phase" shows which phase is slow. A gap means that there were no writes or no leader.',
      queries: [
        { expression: roundLatency(0.5), legend: 'median' },
        { expression: roundLatency(0.99), legend: 'p99' },
      ],
      unit: units.seconds,
      width: 12,
    }),
  ],
};
