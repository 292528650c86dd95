/** Conditions that follow from a single fact. */
import type { Condition } from '../decision.ts';
import type { ClusterState } from '../cluster-state.ts';

export function bootstrapped({ observed, clusterId }: ClusterState): Condition {
  const type = 'Bootstrapped';
  if (clusterId !== undefined) {
    return { type, status: 'True', reason: 'ClusterFounded', message: `the cluster id is ${clusterId}` };
  }
  const message =
    observed.status.bootstrap === undefined
      ? 'the cluster is not bootstrapped yet'
      : `replica ${observed.status.bootstrap.seed} is bootstrapping cluster ${observed.status.bootstrap.clusterId}`;
  return { type, status: 'False', reason: 'NotFounded', message };
}

export function specValid({ observed }: ClusterState): Condition {
  const type = 'SpecValid';
  return observed.faults.length === 0
    ? { type, status: 'True', reason: 'Understood', message: 'the spec is valid' }
    : { type, status: 'False', reason: 'SpecInvalid', message: observed.faults.join('; ') };
}

export function paused({ observed }: ClusterState): Condition {
  const type = 'Paused';
  return observed.spec.paused
    ? {
        type,
        status: 'True',
        reason: 'AskedFor',
        message: 'spec.paused is true: the operator makes no changes',
      }
    : { type, status: 'False', reason: 'NotAskedFor', message: 'the operator applies the spec' };
}

export function secretsReady({ observed }: ClusterState): Condition {
  const type = 'SecretsReady';
  return observed.missingSecrets.length === 0
    ? { type, status: 'True', reason: 'AllThere', message: 'all Secrets exist and are complete' }
    : { type, status: 'False', reason: 'SecretMissing', message: observed.missingSecrets.join('; ') };
}

export function monitoringReady({ observed }: ClusterState): Condition {
  const type = 'MonitoringReady';
  if (observed.spec.asksForMonitor !== true)
    return { type, status: 'False', reason: 'NotAskedFor', message: 'spec.monitoring.monitor is None' };
  return observed.missingMonitoring === undefined
    ? { type, status: 'True', reason: 'AsAskedFor', message: 'the requested monitor exists' }
    : { type, status: 'False', reason: 'MonitorMissing', message: observed.missingMonitoring };
}
