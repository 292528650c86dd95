/** The versions of Kubernetes and Helm that the tests cover, and their programs from conda-forge. */
import { execFileSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';

/** One release of each supported minor version before that of the kind cluster, oldest first. */
export const KUBERNETES_VERSIONS = ['1.31.4', '1.32.3', '1.33.4', '1.34.3'] as const;
/** Newest first. */
export const HELM_VERSIONS = ['4.2.0', '3.19.0'] as const;
const ETCD_VERSION = '3.4.16';

const CACHE = path.join(process.env['XDG_CACHE_HOME'] || path.join(homedir(), '.cache'), 'paxoskv');
/** The largest package unpacks to 600 MB. */
const INSTALLATION_TIMEOUT_MS = 600_000;

/** Returns the folders that contain etcd, the servers of Kubernetes and kubectl. */
export function installKubernetes(version: string): string[] {
  return [
    install('etcd', ETCD_VERSION),
    install('kubernetes-server', version),
    install('kubernetes-client', version),
  ];
}

/** Returns the folder that contains Helm. */
export function installHelm(version: string): string {
  return install('kubernetes-helm', version);
}

function install(name: string, version: string): string {
  const prefix = path.join(CACHE, `${name}-${version}`);
  // An interrupted installation leaves a folder without this file.
  const complete = path.join(prefix, 'complete');
  if (!existsSync(complete)) {
    console.log(`Installing ${name} ${version} into ${prefix} with micromamba.`);
    const args = ['create', '--yes', '--quiet', '--prefix', prefix, '--channel', 'conda-forge'];
    execFileSync('micromamba', [...args, `${name}=${version}`], {
      stdio: 'inherit',
      timeout: INSTALLATION_TIMEOUT_MS,
    });
    writeFileSync(complete, '');
  }
  return path.join(prefix, 'bin');
}
