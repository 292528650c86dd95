/** Does the work of a kubelet for one replica's pod: runs a real replica, and reports the pod as running. */
import { randomInt } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { mustKubectl } from '../../testing/api-server.ts';
import { scratchDirectory } from '../../testing/scratch-directory.ts';
import { BackgroundProgram } from './background-program.ts';

const REPLICA = path.join(import.meta.dirname, '../../../node/src/main.ts');

/** The cluster must have one replica, no password and no TLS. */
export async function runFirstPod(namespace: string, cluster: string): Promise<BackgroundProgram> {
  const run = (...args: readonly string[]) => mustKubectl(['--namespace', namespace, ...args]);
  const setStatus = (object: string, status: object) =>
    run('patch', object, '--subresource=status', '--type=merge', '--patch', JSON.stringify({ status }));
  const pod = `${cluster}-0`;
  await run('wait', '--for=create', '--timeout=1m', `pod/${pod}`);
  const directory = scratchDirectory();
  const secret = await run('get', `secret/${cluster}-cluster-secret`, '--output=jsonpath={.data.secret}');
  writeFileSync(path.join(directory, 'secret'), secret, 'base64');
  // The operator expects the standard ports, so the replica gets a loopback address of its own.
  const podIP = `127.${randomInt(1, 255)}.${randomInt(0, 255)}.1`;
  await setStatus(`pvc/data-${pod}`, { phase: 'Bound', capacity: { storage: '10Gi' } });
  await setStatus(`pod/${pod}`, {
    phase: 'Running',
    podIP,
    conditions: [{ type: 'Ready', status: 'True' }],
    containerStatuses: [{ name: 'node', ready: true, started: true, state: { running: {} } }],
  });
  return new BackgroundProgram(process.execPath, [
    REPLICA,
    '--join',
    `--dir=${path.join(directory, 'replica')}`,
    `--host=${pod}.${cluster}-peers.${namespace}.svc`,
    `--listen-host=${podIP}`,
    `--cluster-secret-file=${path.join(directory, 'secret')}`,
  ]);
}
