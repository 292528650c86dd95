/** Controls the program of `careless-pod.ts`. */
import assert from 'node:assert/strict';
import { fromGatewayBinding } from './application.ts';
import type { CarelessReport } from './careless-pod.ts';
import type { Namespace } from './kube.ts';
import { CONTROL_PORT } from './load-protocol.ts';
import { startProgramPod } from './program-pod.ts';
import { until } from './waiting.ts';

const NAME = 'careless';
const PROGRESS_MS = 30_000;

export interface CarelessClients {
  /** Uses the whole pool, and asserts that the clients have made progress and have had no wrong reply. */
  assertExact(): Promise<CarelessReport>;
}

/** Uses the gateway of its node. */
export async function startCarelessClients(namespace: Namespace): Promise<CarelessClients> {
  await startProgramPod(namespace, {
    name: NAME,
    files: [
      'test/e2e/testing/careless-pod.ts',
      'test/e2e/testing/load-protocol.ts',
      'test/testing/resp-connection.ts',
      'node/lib/testing/eventually.ts',
    ],
    env: [fromGatewayBinding('REDIS_URL', 'uri')],
    readiness: { path: '/report', port: CONTROL_PORT },
  });
  return {
    async assertExact() {
      const report: CarelessReport = await namespace.askPod(NAME, CONTROL_PORT, '/use');
      assert.deepEqual(report.faults, [], 'no job is lost to an abandoned pop, and no write is repeated');
      await until('the careless clients make progress', PROGRESS_MS, async () => {
        const now: CarelessReport = await namespace.askPod(NAME, CONTROL_PORT, '/report');
        const hasProgressed = now.pages > report.pages && now.abandonedPops > report.abandonedPops;
        return hasProgressed ? { done: now } : { yet: JSON.stringify(now) };
      });
      return report;
    },
  };
}
