/** Makes the demo's programs reachable on free ports of 127.0.0.1. */
import { setTimeout as pause } from 'node:timers/promises';
import { KubectlEnded, startForwarding } from '../../test/e2e/testing/kubectl-listening.ts';
import { REDIS_PORT } from '../../test/e2e/testing/load-protocol.ts';
import { GRAFANA_PORT } from './grafana.ts';
import { CLUSTER, CONSOLE_PORT, NAMESPACE } from './install.ts';
import { PROMETHEUS_PORT } from './prometheus.ts';

const RETRY_MS = 2_000;

/** Returns a table of the addresses. */
export async function openAddresses(interruption: AbortSignal): Promise<string> {
  const [grafana, prometheus, operator, redis, password] = await Promise.all([
    forward('deployment/grafana', GRAFANA_PORT, interruption),
    forward('deployment/prometheus', PROMETHEUS_PORT, interruption),
    forward('deployment/paxoskv-operator', CONSOLE_PORT, interruption),
    forward(`service/${CLUSTER.name}`, REDIS_PORT, interruption),
    NAMESPACE.must('get', 'secret', `${CLUSTER.name}-auth`, '--template={{.data.password | base64decode}}'),
  ]);
  return [
    `  Grafana      http://${grafana}/d/paxoskv-cluster?var-namespace=${NAMESPACE.name}&var-cluster=${CLUSTER.name}&from=now-15m&to=now`,
    `  Prometheus   http://${prometheus}/alerts`,
    `  Console      http://${operator}/`,
    `  Redis        redis://default:${encodeURIComponent(password.trim())}@${redis}`,
  ].join('\n');
}

/** kubectl ends with the pod that it has chosen, so it is started again on the same local port. */
async function forward(to: string, port: number, interruption: AbortSignal): Promise<string> {
  let listener = await startForwarding(NAMESPACE.name, to, port);
  const keepOpen = async (): Promise<void> => {
    for (;;) {
      await listener.closed;
      await pause(RETRY_MS);
      if (interruption.aborted) return;
      try {
        listener = await startForwarding(NAMESPACE.name, to, port, listener.port);
      } catch (error) {
        if (!(error instanceof KubectlEnded)) throw error;
        console.error(error.message);
      }
    }
  };
  void keepOpen();
  return `127.0.0.1:${listener.port}`;
}
