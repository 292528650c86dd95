/**
 * Provides a Kubernetes cluster for one stage, through the program in `PAXOSKV_TEST_KUBERNETES`, whose
 * interface `CONTRIBUTING.md` describes. An idle cluster would take processor time from the other stages.
 */
import { execSync, spawnSync } from 'node:child_process';
import { runCommand } from './shell.ts';
import type { Environment, Stage } from './stage.ts';

const PROVIDER = '"$PAXOSKV_TEST_KUBERNETES"';

/** Without a provider, `body` uses the cluster in `KUBECONFIG`, which must already have the images. */
export async function withKubernetes(
  images: NonNullable<Stage['images']>,
  interruption: AbortSignal,
  body: (environment: Environment) => Promise<void>,
): Promise<void> {
  if (!process.env['PAXOSKV_TEST_KUBERNETES']) return await body({});
  // A cluster that is already running is reused and left running.
  const isOurs = spawnSync(`${PROVIDER} status`, { shell: true, stdio: 'ignore' }).status !== 0;
  try {
    if (isOurs) await runCommand(`${PROVIDER} up`, {}, interruption);
    if (images !== 'none') {
      const option = images === 'all releases' ? ' --all-releases' : '';
      await runCommand(`node test/e2e/build-images.ts ${PROVIDER}${option}`, {}, interruption);
    }
    const printKubeconfig = `unset KUBECONFIG; eval "$(${PROVIDER} env)" && printenv KUBECONFIG`;
    await body({ KUBECONFIG: execSync(printKubeconfig, { encoding: 'utf8' }).trim() });
  } finally {
    if (isOurs) await runCommand(`${PROVIDER} down`, {});
  }
}
