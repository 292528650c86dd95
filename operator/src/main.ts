/** Starts the operator. */
import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { optionsOrExit } from '../../node/lib/cli/command-line.ts';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { processLogger } from '../../node/lib/logging/process-logger.ts';
import { PaxosClusterController } from './controller/paxos-cluster-controller.ts';
import { FleetServer } from './fleet/fleet-server.ts';
import { HealthServer, informerCheck } from './health.ts';
import { apiServerFromEnvironment, type ApiServerAccess } from './kube/kubeconfig.ts';
import { InvalidAccess } from './kube/errors.ts';
import { HttpTransport } from './kube/http-transport.ts';
import { KubeApi } from './kube/kube-api.ts';
import { LEASE_REQUEST_TIMEOUT_MS, LeaderElection } from './kube/leader-election.ts';
import type { RuntimeEvent } from './kube/runtime-event.ts';
import { runtimeLogLines } from './log-lines.ts';
import { OperatorMetrics } from './metrics.ts';
import { parseOptions } from './options.ts';
import { VERSION } from './resource/release.ts';
import { detectNetwork, readResolverFiles } from './detect-network.ts';

const FIELD_MANAGER = 'paxoskv-operator';
const EXIT_LEASE_LOST = 1;

function accessOrExit(): ApiServerAccess {
  try {
    return apiServerFromEnvironment();
  } catch (error) {
    if (!(error instanceof InvalidAccess)) throw error;
    console.error(error.message);
    process.exit(EXIT.usage);
  }
}

const options = optionsOrExit(() => parseOptions(process.argv.slice(2), process));
const network = optionsOrExit(() => detectNetwork(process.env, readResolverFiles()));
const logger = processLogger(options.log);
const writeLine = runtimeLogLines(logger);
let metrics: OperatorMetrics | undefined;
const observer = (event: RuntimeEvent): void => {
  writeLine(event);
  metrics?.observe(event);
};

const access = accessOrExit();
const proxy = access.proxy === undefined ? '' : ` through the proxy ${access.proxy.origin}`;
const message = `starting PaxosKV operator ${VERSION} with the API server ${access.server.origin}${proxy}`;
logger.log('info', 'started', message, { release: VERSION });

const newTransport = (): HttpTransport =>
  new HttpTransport({ access, userAgent: `paxoskv-operator/${VERSION}`, observer });
const election = new LeaderElection({
  // The Lease has its own connection, so that a renewal never waits behind the requests of reconciles.
  api: new KubeApi({
    transport: newTransport(),
    fieldManager: FIELD_MANAGER,
    requestTimeoutMs: LEASE_REQUEST_TIMEOUT_MS,
  }),
  lease: { namespace: options.leaseNamespace ?? access.namespace, name: options.leaseName },
  identity: `${hostname()}_${randomUUID()}`,
  onLost: (reason) => {
    logger.log('error', 'lease-lost', `lost leadership, exiting: ${reason}`);
    process.exit(EXIT_LEASE_LOST);
  },
  observer,
});
const leads = (): boolean => election.leads;
const api = new KubeApi({ transport: newTransport(), fieldManager: FIELD_MANAGER, mayWrite: leads });
const isInCluster = process.env['KUBERNETES_SERVICE_HOST'] !== undefined;
const controller = new PaxosClusterController({
  api,
  mayAct: leads,
  namespaces: options.namespaces,
  operator: isInCluster ? { namespace: access.namespace, labels: options.podLabels } : undefined,
  observer,
  network,
  documentation: options.documentation,
  reporter: 'paxoskv.dev/operator',
});
metrics = new OperatorMetrics({
  loops: [controller.loop, controller.refusingSlices.loop],
  informers: () => controller.informers,
  clusters: () => controller.clusters(),
});
const health = new HealthServer({
  host: options.healthHost,
  port: options.healthPort,
  // Any response proves that the event loop is running.
  live: {},
  // A standby process is always ready.
  ready: Object.fromEntries(
    controller.informers.map((informer, index) => {
      const check = informerCheck(informer);
      return [`${informer.resource}-${index}`, () => (election.leads ? check() : undefined)];
    }),
  ),
  registry: metrics.registry,
});

const fleet =
  options.consolePort === undefined
    ? undefined
    : new FleetServer({ port: options.consolePort, api, cached: controller.cached });

let isStopping = false;
async function stop(): Promise<void> {
  if (isStopping) return;
  isStopping = true;
  await fleet?.stop();
  await controller.stop();
  // Stop the election after the controller, because another process becomes active at this point.
  await election.stop();
  await health.stop();
  process.exit(0);
}
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => void stop());

await health.start();
election.start();
// A standby process serves the console too, because `kubectl port-forward` may choose any pod.
await controller.watch();
await fleet?.start();
await election.acquired();
await controller.start();
