/** Reports why the pods do not get the TLS settings of the spec. */
import type { Step } from '../decision.ts';
import type { Observed } from '../observed.ts';
import type { QuorumFinding } from '../quorum.ts';

export function blockedTlsChange({ tls }: Observed, quorum: QuorumFinding): Step | undefined {
  // If the pods answer, or are known to be down, the rolling update replaces them.
  const stranded = quorum.kind === 'unknown' ? tls?.unverifiable : undefined;
  const obstacle = stranded === undefined ? tls?.obstacle : { message: stranded, needsPerson: true };
  if (obstacle === undefined) return undefined;
  const reason = 'TlsChangeBlocked';
  const { message, needsPerson } = obstacle;
  const event = { type: needsPerson ? 'Warning' : 'Normal', reason, message } as const;
  return { reason, message, actions: [], needsPerson, event };
}
