/** Submits a step for a replicator, and writes the outcome to its log. */
import type { SubmittedStep } from '../../lib/admin-api/replication.ts';
import type { Logger } from '../../lib/logging/logger.ts';
import type { ReplicationClient } from './replication-client.ts';

/** Returns whether the step had an effect. */
export async function logStep(
  client: ReplicationClient,
  cluster: string,
  step: SubmittedStep,
  logger: Logger,
): Promise<boolean> {
  const { refusal } = await client.submit(cluster, step);
  const fields = { step: step.step };
  const reason = 'reason' in step ? `, because ${step.reason}` : '';
  if (refusal === null) logger.log('info', 'step-logged', `logged the step ${step.step}${reason}`, fields);
  else logger.log('debug', 'step-refused', `the step ${step.step} had no effect: ${refusal}`, fields);
  return refusal === null;
}
