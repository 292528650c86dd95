/** Runs etcd, an API server and its controllers on the loopback interface. There are no nodes. */
import { spawnSync } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { freePort } from '../../../node/lib/net/free-port.ts';
import type { Environment } from '../../../scripts/stages/stage.ts';
import { poll } from '../../testing/poll.ts';
import { scratchDirectory } from '../../testing/scratch-directory.ts';
import { AUDIT_POLICY } from './audit-log.ts';
import { BackgroundProgram } from './background-program.ts';

/** These create the default ServiceAccounts and the pods, and complete deletions. */
const CONTROLLERS =
  'serviceaccount,statefulset,deployment,replicaset,daemonset,namespace,garbagecollector,pvc-protection';

/** The `PATH` in `programs` selects the version. `use` gets the variables that lead tests to the server. */
export async function withControlPlane(
  programs: Environment,
  use: (environment: Environment) => Promise<void>,
): Promise<void> {
  const directory = scratchDirectory();
  const file = (name: string): string => path.join(directory, name);
  const [port, etcd, etcdPeer] = [await freePort(), await freeUrl(), await freeUrl()];
  writeConfiguration(file, port);
  const kubeconfig = `--kubeconfig=${file('kubeconfig')}`;
  const environment = {
    ...programs,
    E2E_KUBECONFIG: file('kubeconfig'),
    PAXOSKV_TEST_AUDIT_LOG: file('audit.log'),
    KUBECACHEDIR: file('cache'),
  };
  const running: BackgroundProgram[] = [];
  const start = (program: string, ...args: readonly string[]): void => {
    running.push(new BackgroundProgram(program, args, programs));
  };
  const untilServed = (url: string) =>
    poll(
      () => `the API server serves ${url}:\n${running.at(-1)?.output}`,
      async () => {
        for (const program of running) program.requireRunning();
        return spawnSync('kubectl', [kubeconfig, 'get', '--raw', url], { env: environment }).status === 0;
      },
    );
  try {
    start(
      'etcd',
      `--data-dir=${file('etcd')}`,
      `--listen-client-urls=${etcd}`,
      `--advertise-client-urls=${etcd}`,
      `--listen-peer-urls=${etcdPeer}`,
    );
    start(
      'kube-apiserver',
      `--etcd-servers=${etcd}`,
      '--bind-address=127.0.0.1',
      '--advertise-address=127.0.0.1',
      `--secure-port=${port}`,
      '--endpoint-reconciler-type=none',
      '--service-cluster-ip-range=10.96.0.0/16',
      `--cert-dir=${directory}`,
      `--token-auth-file=${file('tokens')}`,
      '--authorization-mode=RBAC',
      '--service-account-issuer=test',
      `--service-account-key-file=${file('key')}`,
      `--service-account-signing-key-file=${file('key')}`,
      `--audit-policy-file=${file('audit-policy')}`,
      `--audit-log-path=${file('audit.log')}`,
    );
    await untilServed('/readyz');
    start(
      'kube-controller-manager',
      kubeconfig,
      `--controllers=${CONTROLLERS}`,
      '--leader-elect=false',
      '--secure-port=0',
    );
    await untilServed('/api/v1/namespaces/default/serviceaccounts/default');
    await use(environment);
  } finally {
    await Promise.all(running.map((program) => program.kill()));
  }
}

async function freeUrl(): Promise<string> {
  return `http://127.0.0.1:${await freePort()}`;
}

function writeConfiguration(file: (name: string) => string, port: number): void {
  const token = randomUUID();
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  // The API server writes this certificate when it starts.
  const cluster = { server: `https://127.0.0.1:${port}`, 'certificate-authority': file('apiserver.crt') };
  const kubeconfig = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'test', cluster }],
    users: [{ name: 'test', user: { token } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
    'current-context': 'test',
  };
  writeFileSync(file('kubeconfig'), JSON.stringify(kubeconfig), { mode: 0o600 });
  writeFileSync(file('tokens'), `${token},admin,admin,system:masters\n`);
  writeFileSync(file('key'), privateKey.export({ type: 'pkcs1', format: 'pem' }));
  writeFileSync(file('audit-policy'), JSON.stringify(AUDIT_POLICY));
}
