/**
 * Runs the contract suite of the operator's fake API server against the real one that `E2E_KUBECONFIG` names.
 * This confirms that the behaviour on which the operator's other tests rely is real.
 */
import { test } from 'node:test';
import { testApiServer } from '../../../operator/testing/api-server.contract.ts';
import { testTakeover } from '../../../operator/testing/takeover.contract.ts';
import { realServer } from './testing/real-server.ts';

const server = realServer();
if (server === undefined) {
  test('the runtime against a real API server', { skip: 'E2E_KUBECONFIG names none' });
} else {
  testApiServer('a real API server', async () => ({
    transport: server.transport,
    namespace: await server.namespace(),
  }));

  testTakeover('a leader that is paused or killed is replaced within 20 seconds', 15_000, async () => ({
    kubeconfig: server.kubeconfig,
    namespace: await server.namespace(),
  }));
}
