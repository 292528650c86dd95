/** `npm run test:api-servers`: tests the installation on the supported versions of Kubernetes. */
import path from 'node:path';
import {
  CommandLine,
  HELP_OPTIONS,
  optionsOrExit,
  type OptionSpec,
} from '../../node/lib/cli/command-line.ts';
import { refuseOptionsOfNpm } from '../../node/lib/cli/npm-options.ts';
import { InvalidInput } from '../../node/lib/errors.ts';
import { interruptionSignal, runCommand, shellWords, StageFailure } from '../../scripts/stages/shell.ts';
import type { Environment } from '../../scripts/stages/stage.ts';
import { HELM_VERSIONS, installHelm, installKubernetes, KUBERNETES_VERSIONS } from './programs.ts';
import { withControlPlane } from './testing/control-plane.ts';

const ABOUT = 'Installs the charts and manifests on the API server of the oldest supported Kubernetes.';
const SPECS: readonly OptionSpec[] = [
  { name: 'all', help: 'test each version of Kubernetes and Helm, upgrades, and the running operator' },
  { name: 'test-cluster', help: 'use the disposable cluster in E2E_KUBECONFIG, and delete its PaxosKV CRD' },
  { name: 'install-only', help: 'install the programs, and run no test' },
  ...HELP_OPTIONS,
];

const line = optionsOrExit(() => {
  refuseOptionsOfNpm('test:api-servers', SPECS, process.env);
  const given = new CommandLine(SPECS, process.argv.slice(2));
  if (given.has('test-cluster') && !process.env['E2E_KUBECONFIG'])
    throw new InvalidInput('E2E_KUBECONFIG', '', 'must name a disposable cluster for --test-cluster');
  return given.helpOrVersion('paxoskv', ABOUT) ?? given;
});
const testsAll = line.has('all');
const chosen = (versions: readonly string[]) => (testsAll ? versions : versions.slice(0, 1));
const helms = chosen(HELM_VERSIONS).map((version) => ({ version, folder: installHelm(version) }));
const servers = chosen(line.has('test-cluster') ? [] : KUBERNETES_VERSIONS).map((version) => ({
  version,
  folders: installKubernetes(version),
}));
if (line.has('install-only')) process.exit(0);

process.chdir(path.join(import.meta.dirname, '../..'));
const interruption = interruptionSignal();

function withPrograms(environment: Environment, ...folders: readonly string[]): Environment {
  return {
    ...environment,
    PATH: [...folders, environment['PATH'] ?? process.env['PATH']].join(path.delimiter),
  };
}

/** The files run one at a time, because they share the CRD. */
async function runTests(environment: Environment, ...names: readonly string[]): Promise<void> {
  const files = names.map((name) => `test/${name}.test.ts`);
  const command = shellWords(
    process.execPath,
    '--test',
    '--test-reporter=spec',
    '--test-concurrency=1',
    ...files,
  );
  await runCommand(command, environment, interruption);
}

async function testInstallation(server: string, environment: Environment, isNewest: boolean): Promise<void> {
  for (const [index, { version, folder }] of helms.entries()) {
    console.log(`Testing ${server} with Helm ${version}.`);
    await runTests(
      withPrograms(environment, folder),
      ...(index === 0 ? ['api-servers/apply', 'api-servers/cel-cost'] : []),
      'api-servers/helm',
      'api-servers/monitoring',
      ...(testsAll && isNewest ? ['api-servers/upgrade'] : []),
    );
  }
}

try {
  if (line.has('test-cluster')) await testInstallation('the test cluster', {}, true);
  for (const [index, { version, folders }] of servers.entries()) {
    await withControlPlane(withPrograms({}, ...folders), async (environment) => {
      await testInstallation(`Kubernetes ${version}`, environment, index === servers.length - 1);
      if (!testsAll || index > 0) return;
      await runTests(environment, 'crd/*', 'kubernetes/runtime/runtime');
      await runTests(environment, 'api-servers/operator');
    });
  }
} catch (error) {
  if (!(error instanceof StageFailure)) throw error;
  console.error(error.message);
  process.exitCode = 1;
}
