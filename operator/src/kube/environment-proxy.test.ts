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

test('the servers in NO_PROXY and on this machine are reached directly', () => {
  for (const host of ['10.96.0.1', 'api.example.com', 'localhost:6443', '127.0.0.2', '[::1]'])
    assert.equal(isProxied(`https://${host}`, '.example.com,10.96.0.0/12'), false, host);
  assert.equal(isProxied('https://10.96.0.1', '.example.com'), true);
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
