import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { RequestOptions } from 'node:https';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { emptyKubeConfig, type KubeConfig } from './client-library.ts';

/** Prints the URL of each module that the process loads. */
const LIST_MODULES = `
  import { registerHooks } from 'node:module';
  registerHooks({ load: (url, context, next) => (console.log(url), next(url, context)) });
`;

async function optionsOf(config: KubeConfig): Promise<RequestOptions> {
  const options: RequestOptions = {};
  await config.applyToHTTPSOptions(options);
  return options;
}

test('the operator loads neither the generated API clients nor their HTTP library', () => {
  const preload = `--import=data:text/javascript,${encodeURIComponent(LIST_MODULES)}`;
  const main = path.join(import.meta.dirname, '../main.ts');
  const loaded = execFileSync(process.execPath, [preload, main, '--version'], { encoding: 'utf8' });
  assert.match(loaded, /client-node\/dist\/config\.js$/m);
  assert.deepEqual(
    loaded.match(/.*(?:client-node\/dist\/(?:gen\/(?!rxjsStub)|index)|node_modules\/undici\/).*/g),
    null,
  );
});

test('reads the service account of a pod', async (t) => {
  const root = mkdtempSync(path.join(tmpdir(), 'paxoskv-pod-'));
  t.after(() => rmSync(root, { recursive: true }));
  const folder = path.join(root, 'var/run/secrets/kubernetes.io/serviceaccount');
  mkdirSync(folder, { recursive: true });
  for (const name of ['token', 'ca.crt']) writeFileSync(path.join(folder, name), `the ${name}`);
  const config = emptyKubeConfig();
  config.loadFromCluster(root);
  assert.partialDeepStrictEqual(await optionsOf(config), {
    headers: { Authorization: 'Bearer the token' },
    ca: Buffer.from('the ca.crt'),
  });
});

test('reads a kubeconfig with an OIDC token', async () => {
  const parts = [{ alg: 'none' }, { exp: Date.now() / 1_000 + 3_600 }, 'signature'];
  const token = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  const config = emptyKubeConfig();
  config.loadFromString(`
    clusters: [{ name: c, cluster: { server: 'https://api.test' } }]
    users: [{ name: u, user: { auth-provider: { name: oidc, config: { id-token: ${token} } } } }]
    contexts: [{ name: x, context: { cluster: c, user: u } }]
    current-context: x
  `);
  assert.deepEqual((await optionsOf(config)).headers, { Authorization: `Bearer ${token}` });
});
