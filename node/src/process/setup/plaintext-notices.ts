/** The log messages of `--tls-allow-plaintext`: a warning at startup, and who still uses plaintext. */
import { LogThrottle, scheduleInBackground } from '../../../lib/logging/log-throttle.ts';
import type { PlaintextConnection, PlaintextConnections } from '../../../lib/tls/plaintext-connections.ts';

/** Each address is named at most once in this time for each port. */
const REPEAT_MS = 10 * 60_000;
/** A connection may outlive the log file that has its first message, so open ones are named again. */
const REVIEW_MS = 60_000;

export function plaintextWarning(requiresClientCertificates: boolean): string {
  const unchecked = requiresClientCertificates ? 'clients and replicas' : 'replicas';
  return (
    `all ports also accept connections without TLS, on which ${unchecked} need no certificate. ` +
    'Restart without --tls-allow-plaintext when the metric paxoskv_plaintext_connections stays at 0'
  );
}

export function logPlaintextConnections(
  connections: PlaintextConnections,
  report: (text: string) => void,
): void {
  const throttle = new LogThrottle({ intervalMs: REPEAT_MS });
  const log = ({ port, address }: PlaintextConnection): void => {
    if (throttle.admits(`${port} ${address}`)) report(`${address} uses the ${port} port without TLS`);
  };
  const review = (): void => {
    for (const connection of connections.open) log(connection);
    scheduleInBackground(review, REVIEW_MS);
  };
  connections.onOpened(log);
  scheduleInBackground(review, REVIEW_MS);
}
