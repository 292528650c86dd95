/** Reports why the pods do not get the TLS settings of the spec. */
import type { Step } from '../decision.ts';
import type { Observed } from '../observed.ts';

export function blockedTlsChange({ tls }: Observed): Step | undefined {
  if (tls?.obstacle === undefined) return undefined;
  const reason = 'TlsChangeBlocked';
  const { message, needsPerson } = tls.obstacle;
  const event = { type: needsPerson ? 'Warning' : 'Normal', reason, message } as const;
  return { reason, message, actions: [], needsPerson, event };
}
