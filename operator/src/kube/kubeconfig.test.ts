import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { RequestOptions } from 'node:https';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { KubeConfig } from '@kubernetes/client-node';
import { apiServerOf } from './kubeconfig.ts';

async function optionsOf(config: KubeConfig): Promise<RequestOptions> {
  return (await apiServerOf(config).credentials()).options;
}

test('reads the service account of a pod', async (t) => {
  const root = mkdtempSync(path.join(tmpdir(), 'paxoskv-pod-'));
  t.after(() => rmSync(root, { recursive: true }));
  const folder = path.join(root, 'var/run/secrets/kubernetes.io/serviceaccount');
  mkdirSync(folder, { recursive: true });
  for (const name of ['token', 'ca.crt']) writeFileSync(path.join(folder, name), `the ${name}`);
  const before = process.env;
  t.after(() => (process.env = before));
  process.env = { KUBERNETES_SERVICE_HOST: 'api.test', KUBERNETES_SERVICE_PORT: '443' };
  const config = new KubeConfig();
  config.loadFromCluster(root);
  assert.partialDeepStrictEqual(await optionsOf(config), {
    headers: { Authorization: 'Bearer the token' },
    ca: Buffer.from('the ca.crt'),
  });
});

test('reads a kubeconfig with an OIDC token', async () => {
  const parts = [{ alg: 'none' }, { exp: Date.now() / 1_000 + 3_600 }, 'signature'];
  const token = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  const config = new KubeConfig();
  config.loadFromString(`
    clusters: [{ name: c, cluster: { server: 'https://api.test' } }]
    users: [{ name: u, user: { auth-provider: { name: oidc, config: { id-token: ${token} } } } }]
    contexts: [{ name: x, context: { cluster: c, user: u } }]
    current-context: x
  `);
  assert.deepEqual((await optionsOf(config)).headers, { Authorization: `Bearer ${token}` });
});
