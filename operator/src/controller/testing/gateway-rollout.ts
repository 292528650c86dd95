/** The gateways of a `ControlledCluster`. */
import { eventually } from '../../../../node/lib/testing/eventually.ts';
import { DAEMON_SET } from '../../kube/builtin-kinds.ts';
import type { ControlledCluster } from './controlled-cluster.ts';

export const GATEWAY = { namespace: 'shop', name: 'demo-gateway' };

export async function reports(cluster: ControlledCluster, expected: RegExp): Promise<void> {
  const text = (): string => {
    const { status, reason, message } = cluster.condition('GatewaysReady') ?? {};
    return `${status} ${reason}: ${message}`;
  };
  await eventually(
    () => `${expected} matches ${text()}`,
    () => expected.test(text()),
  );
}

/** Does the work of the DaemonSet controller. */
export async function schedule(
  { server }: ControlledCluster,
  nodes: number,
  ready: number,
  updated: number,
): Promise<void> {
  const { metadata } = await eventually('the DaemonSet exists', () => server.find(DAEMON_SET, GATEWAY));
  server.setStatus(DAEMON_SET, GATEWAY, {
    observedGeneration: metadata.generation,
    desiredNumberScheduled: nodes,
    numberReady: ready,
    updatedNumberScheduled: updated,
  });
}
