/** The monitor for the Prometheus operator. */
import { choice, defaulted, matching, optional, record, text } from '../schema/description.ts';
import { ownLabels } from '../schema/names.ts';

export const MONITORING = record("How the Prometheus operator finds the replicas' metrics.", {
  monitor: defaulted(
    choice(
      'The object that the operator creates for Prometheus. If its kind does not exist, the cluster works without it, and the condition MonitoringReady is False.',
      ['None', 'ServiceMonitor', 'PodMonitor'],
    ),
    'None',
  ),
  labels: optional(ownLabels('Labels of that object, which Prometheus uses to select it.')),
  interval: defaulted(
    text('How often Prometheus scrapes the metrics.', {
      charactersMax: 8,
      rules: [
        matching(/^[1-9][0-9]{0,4}(s|m)$/, 'must be a duration in seconds or minutes, such as 30s or 1m'),
      ],
    }),
    '30s',
  ),
});
