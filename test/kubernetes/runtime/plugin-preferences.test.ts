/**
 * `kubectl paxoskv` with the real kubectl, a kuberc and a credential plugin. The API server is a stand-in
 * that knows one PaxosCluster.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { Authority } from '../../../node/lib/tls/testing/certificates.ts';
import { succeeded } from '../../testing/paxosctl.ts';
import { scratchFolder, type Started, startIn } from '../../testing/plugin.ts';
import { demo } from '../../testing/stand-in-kubectl.ts';

const GROUP = { groupVersion: 'paxoskv.dev/v1alpha1', version: 'v1alpha1' };
const RESOURCE = { name: 'paxosclusters', kind: 'PaxosCluster', namespaced: true, verbs: ['get', 'patch'] };
const DEMO_PATH = '/apis/paxoskv.dev/v1alpha1/namespaces/shop/paxosclusters/demo';
const ANSWERS: Record<string, object> = {
  '/api': { kind: 'APIVersions', versions: [] },
  '/apis': { kind: 'APIGroupList', groups: [{ name: 'paxoskv.dev', versions: [GROUP] }] },
  '/apis/paxoskv.dev/v1alpha1': { kind: 'APIResourceList', ...GROUP, resources: [RESOURCE] },
  [DEMO_PATH]: { apiVersion: GROUP.groupVersion, kind: RESOURCE.kind, ...demo({ hibernated: true }) },
};
const EXEC_VERSION = 'client.authentication.k8s.io/v1';
const CREDENTIAL = { apiVersion: EXEC_VERSION, kind: 'ExecCredential', status: { token: 'secret' } };
const HIBERNATE = 'kubectl paxoskv hibernate on demo --no-wait';
const KUBERC = 'apiVersion: kubectl.config.k8s.io/v1beta1\nkind: Preference\n';
const DEFAULTS = `
- command: get
  options: [{ name: selector, default: team=other }]
- command: patch
  options: [{ name: dry-run, default: server }]
`;

const version = spawnSync('kubectl', ['version', '--client'], { encoding: 'utf8' }).stdout ?? '';
const skip = !(Number(/v1\.(\d+)/.exec(version)?.[1]) >= 35) && 'no kubectl 1.35 or newer';

interface User {
  readonly home: string;
  /** The method and the URL of each request that changes something. */
  readonly writes: readonly string[];
  start(command: string): Started;
}

/** `login` is the shell script of the credential plugin. */
async function userWith(t: TestContext, login: string, kuberc = KUBERC): Promise<User> {
  const authority = new Authority(t);
  const { certificate, key } = authority.issue('IP:127.0.0.1');
  const writes: string[] = [];
  const tls = { cert: readFileSync(certificate), key: readFileSync(key) };
  const server = createServer(tls, ({ method, url = '', headers }, response) => {
    if (method !== 'GET') writes.push(`${method} ${url}`);
    const answer = ANSWERS[url.replace(/\?.*/, '')];
    const status = headers.authorization !== 'Bearer secret' ? 401 : answer === undefined ? 403 : 200;
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(answer ?? {}));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());

  const home = scratchFolder(t);
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const exec = { apiVersion: EXEC_VERSION, command: `${home}/login`, interactiveMode: 'IfAvailable' };
  const kubeconfig = {
    clusters: [{ name: 'c', cluster: { server: url, 'certificate-authority': authority.file } }],
    users: [{ name: 'u', user: { exec } }],
    contexts: [{ name: 'x', context: { cluster: 'c', user: 'u', namespace: 'shop' } }],
    'current-context': 'x',
  };
  for (const folder of ['.kube', 'tmp']) mkdirSync(path.join(home, folder));
  writeFileSync(path.join(home, '.kube/config'), JSON.stringify(kubeconfig));
  writeFileSync(path.join(home, '.kube/kuberc'), kuberc);
  writeFileSync(exec.command, `#!/bin/sh\n${login}\necho '${JSON.stringify(CREDENTIAL)}'\n`, { mode: 0o755 });
  const settings = [`HOME=${home}`, `KUBECONFIG=${home}/.kube/config`, `TMPDIR=${home}/tmp`, 'KUBERC='];
  return { home, writes, start: (command) => startIn(t, home, ['env', ...settings, 'sh', '-c', command]) };
}

test('the defaults of a kuberc do not apply, in either of its versions', { skip }, async (t) => {
  const alpha = `${KUBERC.replace('beta', 'alpha')}overrides:${DEFAULTS.replaceAll('options', 'flags')}`;
  const aliases = 'aliases: [{ name: get, command: delete }]\n';
  const user = await userWith(t, '', `${KUBERC}${aliases}defaults:${DEFAULTS}`);
  writeFileSync(path.join(user.home, 'older'), `not: [a preference\n---\n${alpha}`);
  for (const prefix of ['', 'KUBERC=older ']) {
    assert.match((await user.start(`${prefix}kubectl get paxosclusters demo`).ended).error, /selector/);
    succeeded(await user.start(`${prefix}${HIBERNATE}`).ended);
  }
  assert.deepEqual(user.writes, Array(2).fill(`PATCH ${DEMO_PATH}?fieldManager=kubectl-patch`));
  assert.deepEqual(readdirSync(path.join(user.home, 'tmp')), []);
});

test('the policy of a kuberc for credential plugins stays in force', { skip }, async (t) => {
  const user = await userWith(
    t,
    'touch ran',
    `${KUBERC}credentialPluginPolicy: DenyAll\ndefaults:${DEFAULTS}`,
  );
  const { code, error } = await user.start(HIBERNATE).ended;
  assert.notEqual(code, 0);
  assert.match(error, /not allowed/);
  assert.ok(!existsSync(path.join(user.home, 'ran')));
});

test('a device code is shown while kubectl waits, and an error of kubectl only once', { skip }, async (t) => {
  const user = await userWith(
    t,
    `[ -f done ] || printf 'error: no browser\\nEnter the code ABCD-1234: ' >&2
     until [ -f done ] || [ ! -f login ]; do sleep 0.1; done`,
  );
  const plugin = user.start('kubectl paxoskv status other 2>&1');
  await plugin.prints(/ABCD-1234: $/);
  writeFileSync(path.join(user.home, 'done'), '');
  const { code, out } = await plugin.ended;
  assert.deepEqual(out.match(/ABCD-1234|kubectl get: |\(Forbidden\)/g), [
    'ABCD-1234',
    'kubectl get: ',
    '(Forbidden)',
  ]);
  assert.equal(code, 4);
});

test('a credential plugin can ask at the terminal, and leave a browser running', { skip }, async (t) => {
  const browser = '(while [ -f login ]; do sleep 0.1; done) >/dev/null &';
  const user = await userWith(t, `[ -f typed ] || { printf 'Password: ' >&2; head -n 1 >typed; ${browser} }`);
  const terminal = user.start(`script -qec '${HIBERNATE}' /dev/null`);
  await terminal.prints(/Password: /);
  terminal.input.write('sesame\r');
  succeeded(await terminal.ended);
  assert.equal(readFileSync(path.join(user.home, 'typed'), 'utf8'), 'sesame\n');
});
