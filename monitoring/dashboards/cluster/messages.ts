/** Pub/sub and client-side caching. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { graph } from '../panels/graph.ts';
import { ofPods } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { increase, rate } from '../panels/promql.ts';
import { warnIfAny } from '../panels/thresholds.ts';

export const messages: PanelRow = {
  title: 'Messages and client-side caching',
  panels: [
    graph({
      title: 'Subscriptions and tracked keys',
      shows: 'Subscriptions on each selected pod, and keys that its clients may have in their caches.',
      normal: 'Constant.',
      ifNot:
        "If subscriptions keep rising, a client is not unsubscribing. If tracked keys drop to 0, the pod fell behind and invalidated its clients' caches.",
      queries: [
        { expression: ofPods('paxoskv_pubsub_subscriptions'), legend: '{{pod}} subscriptions' },
        { expression: ofPods('paxoskv_tracking_keys'), legend: '{{pod}} tracked keys' },
      ],
      unit: units.count,
      width: 8,
    }),
    graph({
      title: 'Messages and invalidations',
      shows:
        'Pub/sub messages and invalidations per second that each selected pod sends, counted once per client.',
      normal: 'The number of published messages, multiplied by the number of their subscribers.',
      ifNot:
        'If the rate drops while clients are publishing, see "Closed or refused connections" and "Lag by replica".',
      queries: [
        { expression: rate(ofPods('paxoskv_pubsub_deliveries_total')), legend: '{{pod}} messages' },
        { expression: rate(ofPods('paxoskv_tracking_invalidations_total')), legend: '{{pod}} invalidations' },
      ],
      unit: units.perSecond,
      width: 8,
    }),
    graph({
      title: 'Unconfirmed messages',
      shows: 'Messages published on each selected pod that the leader never confirmed per interval.',
      normal: 'None, except when a leader fails.',
      ifNot: 'These messages may be lost. Check "Leader", and the network between the pods.',
      queries: [{ expression: increase(ofPods('paxoskv_pubsub_unconfirmed_total')), legend: '{{pod}}' }],
      unit: units.count,
      thresholds: warnIfAny(),
      width: 8,
      form: 'bars',
    }),
  ],
};
