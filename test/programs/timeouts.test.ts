/** Runs the examples of docs/develop/timeouts.md against a replica whose packets are dropped. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { test } from 'node:test';
import { installAll } from './testing/languages.ts';
import { EXAMPLES } from './testing/timeout-examples.ts';

const NEW_NETWORK = ['--map-root-user', '--net'];
const hasFirewall =
  spawnSync('unshare', [...NEW_NETWORK, 'sh', '-c', 'ip link && iptables -t nat -S']).status === 0;
const skip = hasFirewall ? false : 'this test needs ip, iptables and user namespaces';

test('clients with the settings of the manual survive a silently dead node', { skip }, async (t) => {
  // The installation needs the network of the machine.
  const skipped = await installAll(Object.values(EXAMPLES).map(({ language }) => language));
  const installed: string[] = [];
  for (const [language, reason] of skipped) {
    if (reason === undefined) installed.push(language);
    else await t.test(language, { skip: reason });
  }
  const program = path.join(import.meta.dirname, 'testing/silent-replica.ts');
  const { status } = spawnSync('unshare', [...NEW_NETWORK, process.execPath, program, ...installed], {
    stdio: 'inherit',
    // With this variable, the program would report in the test runner's binary format.
    env: { ...process.env, NODE_TEST_CONTEXT: undefined },
  });
  assert.equal(status, 0, 'every client writes again');
});
