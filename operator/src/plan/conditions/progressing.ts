import type { Condition } from '../decision.ts';
import type { Plan, ClusterState } from '../cluster-state.ts';

/** Whether the operator is changing something or waiting to continue. */
export function progress(
  { observed, cluster }: ClusterState,
  { step, waiting }: Plan,
  goals: readonly Condition[],
): Condition {
  const type = 'Progressing';
  if (observed.faults.length > 0) {
    return {
      type,
      status: 'False',
      reason: 'SpecInvalid',
      message: 'the spec is invalid: the operator makes no changes',
    };
  }
  if (observed.spec.paused) {
    return {
      type,
      status: 'False',
      reason: 'Paused',
      message: 'spec.paused is true: the operator makes no changes',
    };
  }
  if (cluster.kind === 'conflict') {
    return {
      type,
      status: 'False',
      reason: 'ClusterIdMismatch',
      message: 'the pods and volumes belong to different clusters: the operator makes no changes',
    };
  }
  const current = step ?? waiting[0];
  if (current !== undefined)
    return { type, status: 'True', reason: current.reason, message: current.message };
  const open = goals.find(({ status }) => status === 'False');
  if (open !== undefined) return { type, status: 'True', reason: open.reason, message: open.message };
  const unknown = goals.find(({ status }) => status === 'Unknown');
  if (unknown !== undefined)
    return { type, status: 'Unknown', reason: unknown.reason, message: unknown.message };
  return { type, status: 'False', reason: 'AsAskedFor', message: 'the cluster matches its spec' };
}
