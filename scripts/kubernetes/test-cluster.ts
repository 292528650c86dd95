/**
 * Provides a Kubernetes cluster for the duration of some tests. An exported `KUBECONFIG` is ignored, because
 * it may name a cluster in production, and the tests replace the CRD.
 */
import { spawnSync } from 'node:child_process';
import { StageFailure } from '../stages/shell.ts';
import type { Environment, Stage } from '../stages/stage.ts';
import { IMAGE_BUILDERS } from './build-images.ts';
import { KIND, Provider } from './provider.ts';

/** Throws `StageFailure`. */
export async function withKubernetes(
  { images = [], workers = 0 }: Pick<Stage, 'images' | 'workers'>,
  interruption: AbortSignal,
  body: (environment: Environment) => Promise<void>,
): Promise<void> {
  const kubeconfig = process.env['E2E_KUBECONFIG'];
  if (kubeconfig) {
    checkAccess(kubeconfig);
    return await body({});
  }
  const provider = new Provider(process.env['PAXOSKV_TEST_KUBERNETES'] || KIND, interruption);
  const isOurs = !provider.isRunning();
  try {
    if (isOurs) await provider.up(workers);
    else
      console.log(
        `The cluster is already running, and will be kept. To remove it: ${provider.command('down')}`,
      );
    for (const name of images) await IMAGE_BUILDERS[name](provider);
    await body(provider.environment());
  } finally {
    if (isOurs) await provider.down();
  }
}

function checkAccess(kubeconfig: string): void {
  const probes = { kubectl: ['--kubeconfig', kubeconfig, '--request-timeout=10s'], helm: [] };
  for (const [program, options] of Object.entries(probes)) {
    const { status, stderr, error } = spawnSync(program, ['version', ...options], { encoding: 'utf8' });
    if (status === 0) continue;
    const reason = error === undefined ? stderr.trim() : `${program} is not installed.`;
    throw new StageFailure(`Cannot use the cluster in E2E_KUBECONFIG=${kubeconfig}: ${reason}`);
  }
}
