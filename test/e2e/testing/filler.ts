/** Controls the client of `filler-pod.ts`. */
import type { Cluster } from './cluster.ts';
import type { Filled } from './filler-pod.ts';
import { CONTROL_PORT } from './load-protocol.ts';
import { startProgramPod } from './program-pod.ts';

const POD = 'filler';
/** One request to the pod must finish within the timeout of kubectl, also on a slow machine. */
const STEP_MEBIBYTES = 64;

export interface Filler {
  fill(kind: 'strings' | 'hash', mebibytesMax: number): Promise<Filled>;
  /** Returns the raw reply. */
  command(...words: readonly string[]): Promise<string>;
}

export async function startFiller({ namespace, name }: Cluster): Promise<Filler> {
  await startProgramPod(namespace, {
    name: POD,
    files: [
      'test/e2e/testing/filler-pod.ts',
      'test/e2e/testing/load-protocol.ts',
      'test/testing/resp-connection.ts',
      'node/lib/testing/eventually.ts',
    ],
    env: [
      { name: 'LOAD_HOST', value: name },
      { name: 'LOAD_PASSWORD', valueFrom: { secretKeyRef: { name: `${name}-auth`, key: 'password' } } },
    ],
    readiness: { path: '/ready', port: CONTROL_PORT },
  });
  return {
    async fill(kind, mebibytesMax) {
      for (let left = mebibytesMax; ; left -= STEP_MEBIBYTES) {
        const route = `/${kind}?mebibytes=${Math.min(left, STEP_MEBIBYTES)}`;
        const filled = await namespace.askPod<Filled>(POD, CONTROL_PORT, route);
        if (filled.errors.length > 0 || left <= STEP_MEBIBYTES) return filled;
      }
    },
    command: (...words) =>
      namespace.askPod(
        POD,
        CONTROL_PORT,
        `/ask?${new URLSearchParams(words.map((word): [string, string] => ['word', word])).toString()}`,
      ),
  };
}
