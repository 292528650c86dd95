/** Controls the program of `prober-pod.ts`. */
import type { Namespace } from './kube.ts';
import { CONTROL_PORT } from './load-protocol.ts';
import { type ProgramPod, startProgramPod } from './program-pod.ts';

/** Returns `connected`, `hangs` or an error code for each `HOST:PORT`. */
export type Prober = (...addresses: string[]) => Promise<string[]>;

export async function startProber(
  namespace: Namespace,
  pod: Pick<ProgramPod, 'name' | 'labels' | 'spec'>,
): Promise<Prober> {
  await startProgramPod(namespace, {
    ...pod,
    files: ['test/e2e/testing/prober-pod.ts', 'test/e2e/testing/load-protocol.ts'],
    readiness: { path: '/', port: CONTROL_PORT },
  });
  return (...addresses) => namespace.askPod(pod.name, CONTROL_PORT, `/${addresses.join()}`);
}
