/** Runs `testing/dns/scenes.ts` with a network and a resolv.conf of its own. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { withoutOpenssl } from '../../node/lib/tls/testing/certificates.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { RESOLV_CONF, SILENT_IP } from './testing/dns/name-server.ts';

const resolvConf = path.join(scratchDirectory(), 'resolv.conf');
writeFileSync(resolvConf, RESOLV_CONF);
const SETUP = `ip link set lo up && ip route add ${SILENT_IP} dev lo && mount --bind "$0" /etc/resolv.conf && exec "$@"`;
const ISOLATED = ['--map-root-user', '--net', '--mount', 'sh', '-c', SETUP, resolvConf];
const canIsolate = spawnSync('unshare', [...ISOLATED, 'true']).status === 0;
const skip = canIsolate ? withoutOpenssl : 'this test needs ip and user namespaces';

test('a cluster works behind a name server that caches its answers', { skip }, () => {
  const program = path.join(import.meta.dirname, 'testing/dns/scenes.ts');
  const { status } = spawnSync('unshare', [...ISOLATED, process.execPath, program], {
    stdio: 'inherit',
    // With this variable, the program would report in the test runner's binary format.
    env: { ...process.env, NODE_TEST_CONTEXT: undefined },
  });
  assert.equal(status, 0, 'every scene passes');
});
