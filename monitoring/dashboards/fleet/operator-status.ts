/** The status of each cluster as the operator reports it: queries, and words and colours for conditions. */
import { CLUSTER_LABEL, ofStatuses, PER_CLUSTER } from '../panels/label-selectors.ts';
import { max } from '../panels/promql.ts';
import { CRITICAL, OK, type ValueText, WARNING } from '../panels/thresholds.ts';

/**
 * A metric `paxoskv_operator_cluster_*`, with the cluster's name under the label that the replicas' series
 * use. One series for each cluster, also while one operator pod takes over from another.
 */
export function perCluster(metric: string, matcher?: string): string {
  const renamed = `label_replace(${ofStatuses(metric, matcher)}, "${CLUSTER_LABEL}", "$1", "name", "(.+)")`;
  return max(renamed, PER_CLUSTER);
}

/** 1: True, 0: False, -1: Unknown. */
export function condition(type: string): string {
  return perCluster('condition', `type="${type}"`);
}

const UNKNOWN: ValueText = { value: -1, text: 'unknown', color: WARNING };

/** For a condition that should be True; `color` is the colour of False. */
export function shouldBeTrue(color: typeof WARNING | typeof CRITICAL): readonly ValueText[] {
  return [UNKNOWN, { value: 0, text: 'no', color }, { value: 1, text: 'yes', color: OK }];
}

/** For a condition that should be False; `color` is the colour of True. */
export function shouldBeFalse(color: string): readonly ValueText[] {
  return [UNKNOWN, { value: 0, text: 'no', color: OK }, { value: 1, text: 'yes', color }];
}
