/** Controls the client of `connector-pod.ts`, which uses all three Services of a cluster. */
import type { Cluster } from './cluster.ts';
import type { Attempts } from './connector-pod.ts';
import { CONTROL_PORT } from './load-protocol.ts';
import { startProgramPod } from './program-pod.ts';
import { until } from './waiting.ts';

const POD = 'connector';
/** In this time, each Service gets 30 connections, which are practically certain to reach all of its pods. */
const QUIET_MS = 3_000;
const DEADLINE_MS = 45_000;

export interface Connector {
  /** Forgets the attempts so far, and counts the time from now. */
  mark(): Promise<void>;
  /** Waits until no new connection has failed for a while. */
  quiet(): Promise<Attempts & { readonly lastFailureMs: number }>;
}

export async function startConnector({ namespace, name }: Cluster): Promise<Connector> {
  await startProgramPod(namespace, {
    name: POD,
    files: [
      'test/e2e/testing/connector-pod.ts',
      'test/e2e/testing/load-protocol.ts',
      'test/testing/resp-connection.ts',
      'node/lib/testing/eventually.ts',
    ],
    env: [
      { name: 'CONNECTOR_SERVICES', value: `${name},${name}-leader,${name}-read` },
      { name: 'CONNECTOR_PASSWORD', valueFrom: { secretKeyRef: { name: `${name}-auth`, key: 'password' } } },
    ],
    readiness: { path: '/attempts', port: CONTROL_PORT },
  });
  return {
    mark: () => namespace.askPod(POD, CONTROL_PORT, '/mark'),
    quiet: () =>
      until('all new connections work', DEADLINE_MS, async () => {
        const attempts = await namespace.askPod<Attempts>(POD, CONTROL_PORT, '/attempts');
        const lastFailureMs = Math.max(0, ...attempts.failures.map(({ atMs }) => atMs));
        return attempts.succeeded > 0 && attempts.settledMs >= lastFailureMs + QUIET_MS
          ? { done: { ...attempts, lastFailureMs } }
          : { yet: JSON.stringify(attempts.failures.slice(-5)) };
      }),
  };
}
