import assert from 'node:assert/strict';
import { test } from 'node:test';
import { environmentProxy } from './environment-proxy.ts';
import { InvalidAccess } from './errors.ts';

const PROXY = 'http://proxy.example.com:3128';

function isProxied(server: string, list: string): boolean {
  return environmentProxy(new URL(server), { HTTPS_PROXY: PROXY, NO_PROXY: list }) !== undefined;
}

test('the proxy comes from HTTPS_PROXY or HTTP_PROXY, in upper or lower case, with or without http://', () => {
  const secure = new URL('https://10.96.0.1:443');
  assert.equal(environmentProxy(secure, {}), undefined);
  assert.equal(environmentProxy(secure, { HTTP_PROXY: PROXY }), undefined);
  assert.equal(
    environmentProxy(secure, { HTTPS_PROXY: '', https_proxy: 'proxy:3128' })?.href,
    'http://proxy:3128/',
  );
  assert.equal(environmentProxy(new URL('http://10.96.0.1'), { HTTP_PROXY: PROXY })?.href, `${PROXY}/`);
  assert.throws(
    () => environmentProxy(secure, { HTTPS_PROXY: 'ftp://proxy' }),
    new InvalidAccess(
      'HTTPS_PROXY must be a URL such as http://proxy.example.com:3128, but is "ftp://proxy"',
    ),
  );
});

test('NO_PROXY excludes addresses, ranges, domains and ports, as for kubectl', () => {
  const spared: readonly (readonly [string, string])[] = [
    ['https://10.96.0.1', '.svc,10.96.0.0/12'],
    ['https://10.96.0.1', ' 10.96.0.1 , example.com'],
    ['https://10.96.0.1:6443', '10.96.0.1:6443'],
    ['https://[fd00::1]', 'fd00::/8'],
    ['https://[fd00::1]', 'fd00::1'],
    ['https://[fd00::1]:6443', '[fd00::1]:6443'],
    ['https://api.example.com', 'example.com'],
    ['https://api.example.com', '.EXAMPLE.com'],
    ['https://api.example.com', '*.example.com'],
    ['https://api.example.com', '*'],
    ['https://localhost:6443', ''],
    ['https://127.0.0.1:6443', ''],
  ];
  for (const [server, list] of spared) assert.equal(isProxied(server, list), false, `${server} ${list}`);
  const proxied: readonly (readonly [string, string])[] = [
    ['https://10.96.0.1', ''],
    ['https://10.96.0.1', '10.97.0.0/16,10.96.0.0/99,10.96.0.0/,fd00::/8,96.0.1'],
    ['https://10.96.0.1', '10.96.0.1:6443'],
    ['https://example.com', '.example.com'],
    ['https://myexample.com', 'example.com'],
  ];
  for (const [server, list] of proxied) assert.equal(isProxied(server, list), true, `${server} ${list}`);
});

function isAsked(server: string, given: string, proxy = PROXY): boolean {
  return (
    environmentProxy(new URL(server), { HTTPS_PROXY: proxy, KUBERNETES_SERVICE_HOST: given }) === undefined
  );
}

test('the cluster-internal address of the API server needs no proxy, but a name does', () => {
  assert.ok(isAsked('https://10.96.0.1:443', '10.96.0.1'));
  assert.ok(isAsked('https://10.96.0.1:443', '10.96.0.1', 'ftp://proxy'));
  assert.ok(isAsked('https://[fd00::1]:443', 'fd00:0::1'));
  assert.ok(!isAsked('https://10.96.0.1:443', '10.96.0.2'));
  assert.ok(!isAsked('https://api.example.com', 'api.example.com'));
});
