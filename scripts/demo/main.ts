/** `npm run demo`: see docs/kubernetes/demo.md. */
import { once } from 'node:events';
import path from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  CommandLine,
  HELP_OPTIONS,
  type OptionSpec,
  optionsOrExit,
} from '../../node/lib/cli/command-line.ts';
import { refuseOptionsOfNpm } from '../../node/lib/cli/npm-options.ts';
import { InvalidInput } from '../../node/lib/errors.ts';
import { printEvidence } from '../../test/e2e/testing/evidence.ts';
import { interruptionSignal, StageFailure } from '../stages/shell.ts';
import { KIND, Provider } from '../kubernetes/provider.ts';
import { openAddresses } from './addresses.ts';
import { createCluster, IMAGES, installOperator, NAMESPACE, startWorkloads } from './install.ts';

const KIND_CLUSTER = 'paxoskv-demo';
const ABOUT = `Runs PaxosKV on a local Kubernetes: npm run demo -- [options]

It creates a kind cluster with the operator, three replicas, some load, Prometheus and Grafana, and prints
their addresses. Ctrl-C removes the cluster. This requires Docker. Your kubeconfig is not read or changed.`;
const SPECS: readonly OptionSpec[] = [
  { name: 'keep', help: 'keep the cluster after Ctrl-C or a failure; the next run continues with it' },
  { name: 'remove', help: 'remove a cluster that was kept, and exit' },
  {
    name: 'provider',
    value: 'PROGRAM',
    help: 'create and remove the cluster with this program instead of kind',
  },
  ...HELP_OPTIONS,
];

const options = optionsOrExit(() => {
  refuseOptionsOfNpm('demo', SPECS, process.env);
  const line = new CommandLine(SPECS, process.argv.slice(2));
  if (line.has('keep') && line.has('remove'))
    throw new InvalidInput('option', '--keep', 'must not be combined with --remove');
  return line.helpOrVersion('paxoskv', ABOUT) ?? line;
});

process.chdir(path.join(import.meta.dirname, '../..'));
process.env['PAXOSKV_KIND_CLUSTER'] = KIND_CLUSTER;
const interruption = interruptionSignal();
const interrupted = once(interruption, 'abort');
const provider = new Provider(options.text('provider') ?? path.relative('.', KIND), interruption);

const STEPS: readonly (readonly [title: string, run: () => Promise<unknown>])[] = [
  ['Creating a Kubernetes cluster with three workers', startKubernetes],
  ['Building the image of the replicas', () => provider.build(IMAGES.node, 'node', '.')],
  ['Building the image of the operator', () => provider.build(IMAGES.operator, 'operator', '.')],
  ['Installing the operator', () => inKubernetes(installOperator)],
  ['Creating a PaxosCluster with three replicas', () => inKubernetes(createCluster)],
  ['Starting the load, Prometheus and Grafana', () => inKubernetes(startWorkloads)],
  ['Forwarding ports', () => inKubernetes(printInstructions)],
];

async function startKubernetes(): Promise<void> {
  if (provider.isRunning()) console.log('The cluster is already running.');
  else await provider.up(3);
  Object.assign(process.env, provider.environment());
}

/** Stops waiting for the step at an interruption, and shows the state of the namespace after a failure. */
async function inKubernetes(step: () => Promise<void>): Promise<void> {
  try {
    await Promise.race([step(), interrupted]);
  } catch (error) {
    // Ctrl-C also ends kubectl and Helm, whose failure can arrive before the signal.
    await nextTurn();
    if (!interruption.aborted) await printEvidence(NAMESPACE.name);
    throw new StageFailure(String(error));
  }
}

async function printInstructions(): Promise<void> {
  const addresses = await openAddresses(interruption);
  const node = await NAMESPACE.must('get', 'pod', 'demo-0', '--output=jsonpath={.spec.nodeName}');
  console.log(`
The demo is running.

${addresses}

To see the cluster survive the loss of a node, run these commands in this folder in another terminal:

  export PAXOSKV_KIND_CLUSTER=${KIND_CLUSTER}; eval "$(${provider.command('env')})"
  ${provider.command('node', 'kill', node)}
  kubectl --namespace ${NAMESPACE.name} get paxoscluster --watch
  ${provider.command('node', 'start', node)}

Press Ctrl-C to ${options.has('keep') ? 'close the ports' : 'remove the cluster and its data'}.`);
}

async function runDemo(): Promise<void> {
  for (const [index, [title, run]] of STEPS.entries()) {
    if (interruption.aborted) return;
    console.log(`\n[${index + 1}/${STEPS.length}] ${title} (${process.uptime().toFixed(0)} s elapsed)`);
    await run();
  }
  await interrupted;
}

function reportFailure(error: unknown): void {
  if (!(error instanceof StageFailure)) throw error;
  console.error(error.message);
  process.exitCode = 1;
}

try {
  if (!options.has('remove')) await runDemo().catch(reportFailure);
} finally {
  if (options.has('keep')) console.log('\nTo remove the cluster, run "npm run demo -- --remove".');
  else await provider.down().catch(reportFailure);
}
// This also ends the port forwarding, and a step that was interrupted.
process.exit();
