/** Who can connect to which port of the replicas, the gateways and the operator. */
import type { Namespace, Pod } from './testing/kube.ts';
import { type Prober, startProber } from './testing/prober.ts';
import { CREATION_TIMEOUT_MS, inNewNamespace, story, UNBOUND } from './testing/story.ts';
import { until } from './testing/waiting.ts';

const ENFORCED_MS = 45_000;
const PORTS = { replica: [6379, 8379, 5379, 7379, 9379], gateway: [6379, 9379], operator: [8081] };
const FOR_CLIENTS = ['replica:6379', 'replica:8379', 'replica:5379', 'gateway:6379'];
const FOR_MONITORS = ['replica:9379', 'gateway:9379', 'operator:8081'];
const APPLICATION = { app: 'orders' };

story(
  'NetworkPolicies refuse strangers, and admit clients and monitors to their ports only',
  async (world) => {
    const { context, namespace, log } = world;
    if (process.env['E2E_WITHOUT_NETWORK_POLICIES']) {
      context.skip('E2E_WITHOUT_NETWORK_POLICIES says that the cluster does not enforce them');
      return;
    }
    const cluster = await world.createCluster(3, { gateway: UNBOUND });
    const [gateway] = await cluster.gatewaysReady(CREATION_TIMEOUT_MS);
    const [replica] = await cluster.pods();
    const [operator] = await world.operator.pods();
    const reaches = reachability({ replica, gateway, operator });
    await inNewNamespace({}, async (elsewhere) => {
      const [application, neighbour, monitor, stranger] = await Promise.all([
        labelled(namespace, 'application', APPLICATION),
        labelled(namespace, 'neighbour', {}),
        labelled(elsewhere, 'monitor', { 'app.kubernetes.io/name': 'prometheus' }),
        // Another team may well have a cluster and an application of the same names.
        labelled(elsewhere, 'stranger', { ...replica?.metadata.labels, ...APPLICATION }),
      ]);
      await Promise.all([reaches(neighbour, FOR_CLIENTS), reaches(stranger, FOR_CLIENTS)]);
      log('by default, strangers reach only the ports for clients');

      await cluster.patch({ networkPolicy: { clients: [{ podSelector: { matchLabels: APPLICATION } }] } });
      await Promise.all([reaches(neighbour, []), reaches(stranger, [])]);
      await Promise.all([reaches(application, FOR_CLIENTS), reaches(monitor, FOR_MONITORS)]);
      log('with networkPolicy.clients, they reach nothing');

      const put = ['--container=node', '--', 'paxosctl', 'put', 'key', 'value'];
      for (const { metadata } of await cluster.pods()) await namespace.must('exec', metadata.name, ...put);
      log('paxosctl reaches the leader from every replica');

      // A policy may spare existing connections, so the cluster must make new ones.
      await cluster.patch({
        pod: { annotations: { restarted: 'once' } },
        gateway: { quorumTimeoutSeconds: 40 },
      });
      await cluster.healthy(2 * CREATION_TIMEOUT_MS);
      await cluster.gatewaysReady(CREATION_TIMEOUT_MS);
      log('new replicas and gateways reach each other');
    });
  },
);

function labelled(
  namespace: Namespace,
  name: string,
  labels: Readonly<Record<string, string>>,
): Promise<Prober> {
  return startProber(namespace, { name, labels });
}

/** The result waits until a prober can connect to exactly the expected ports. */
function reachability(pods: Readonly<Record<string, Pod | undefined>>) {
  const targets = Object.entries(PORTS).flatMap(([role, ports]) =>
    ports.map((port) => ({ name: `${role}:${port}`, address: `${pods[role]?.status.podIP}:${port}` })),
  );
  return (probe: Prober, expected: readonly string[]): Promise<unknown> =>
    until(`a pod reaches exactly [${expected.join()}]`, ENFORCED_MS, async () => {
      const outcomes = await probe(...targets.map(({ address }) => address));
      const reached = targets.filter((_, index) => outcomes[index] === 'connected').map(({ name }) => name);
      return reached.join() === expected.join() ? { done: true } : { yet: `it reaches [${reached.join()}]` };
    });
}
