/** Leader changes and their usual cause, the links between replicas. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { POD_RESPONDS } from '../panels/evidence.ts';
import { graph } from '../panels/graph.ts';
import { CLUSTER_LABEL, ofPods, PER_CLUSTER, PER_POD } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { increase, orNone, orZero, quantile, rate, sum } from '../panels/promql.ts';
import { warnAbove, warnIfAny } from '../panels/thresholds.ts';
import { WITH_ADDRESS, leaderChangesPerStep } from './shared-queries.ts';

export const leadership: PanelRow = {
  title: 'Leader and peer links',
  panels: [
    graph({
      title: 'Leader changes over time',
      shows: 'Leader changes of each cluster per interval.',
      normal: 'None, except for rolling restarts, node drains and crashes.',
      ifNot:
        'Check "Log sync latency, p99", "Event loop delay" and "Replicas" for the same period. If the leader changes repeatedly while all replicas are up, the network is losing packets, or a disk is stalling for half a second or longer.',
      queries: [
        {
          expression: leaderChangesPerStep(),
          legend: `{{${CLUSTER_LABEL}}}`,
        },
      ],
      unit: units.count,
      thresholds: warnIfAny(),
      width: 8,
      form: 'bars',
    }),
    graph({
      title: 'Ballot round',
      shows: 'The ballot round that each selected pod follows, and the highest round that it has promised.',
      normal: 'Constant, and the same on all pods. Each election raises it.',
      ifNot:
        'If the round keeps rising, elections are failing repeatedly. If the promised round is far above the followed round, a replica is requesting votes without reaching a quorum, because its log is behind or its links are down.',
      queries: [
        { expression: ofPods('paxoskv_ballot_round'), legend: '{{pod}} followed' },
        { expression: ofPods('paxoskv_promised_ballot_round'), legend: '{{pod}} promised' },
      ],
      unit: units.count,
      width: 8,
    }),
    graph({
      title: 'Peer round trip, p99',
      shows: 'Round-trip time from each selected pod to each peer, including event loop delays.',
      normal: '1 to 2 ms within a zone, a few milliseconds more between zones.',
      ifNot:
        "If one peer is slow from all pods, check that peer's CPU and event loop. If all peers are slow from one pod, check that pod. If only one pair is slow, check the network. Followers start an election after 0.6 s without a message from the leader.",
      queries: [
        {
          expression: orNone(
            `${quantile(0.99, ofPods, 'paxoskv_peer_round_trip_seconds', `${PER_CLUSTER}, pod, peer`)} ${WITH_ADDRESS}`,
            'pod',
            POD_RESPONDS,
          ),
          legend: '{{pod}} to {{address}}',
        },
      ],
      unit: units.seconds,
      thresholds: warnAbove(0.1, 0.5),
      width: 8,
    }),
    graph({
      title: 'Traffic to peers',
      shows: 'Bytes per second that each selected pod sends to its peers.',
      normal: 'The leader sends each write once to every follower. Followers send little.',
      ifNot:
        "A follower that sends a lot of data is transferring a snapshot or part of its log to a replica that is catching up. If traffic approaches the network's capacity, there are too many writes, or the values are too large.",
      queries: [
        {
          expression: orZero(sum(rate(ofPods('paxoskv_peer_sent_bytes_total')), PER_POD), POD_RESPONDS),
          legend: '{{pod}}',
        },
      ],
      unit: units.bytesPerSecond,
      width: 8,
    }),
    graph({
      title: 'Link failures',
      shows: 'Links that the selected pods lost per interval, by the id of the peer.',
      normal: 'None, except when the peer restarts.',
      ifNot:
        'Repeated failures without restarts point to the network, or to a device between the pods that closes idle or long-lived connections.',
      queries: [
        {
          expression: orNone(
            `${sum(increase(ofPods('paxoskv_peer_link_failures_total')), `${PER_POD}, peer`)} > 0`,
            'pod',
            POD_RESPONDS,
          ),
          legend: '{{pod}} {{peer}}',
        },
      ],
      unit: units.count,
      thresholds: warnIfAny(),
      width: 8,
      form: 'bars',
    }),
    graph({
      title: 'Refused links',
      shows:
        "Links that the selected pods refused because the peer belongs to another cluster, lacks the cluster's secret, or has been removed.",
      normal: 'None.',
      ifNot:
        "The pod's log names the peer and the reason. After the cluster's secret is rotated, a pod may not have loaded the new secret yet.",
      queries: [
        { expression: sum(increase(ofPods('paxoskv_links_refused_total')), PER_POD), legend: '{{pod}}' },
      ],
      unit: units.count,
      thresholds: warnIfAny(),
      width: 8,
      form: 'bars',
    }),
  ],
};
