import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Proxies } from './proxies.ts';

const proxyOf = (url: string, environment: Record<string, string>): string | undefined =>
  new Proxies(environment).proxyFor(new URL(url))?.origin;

const isDirect = (host: string, list: string): boolean =>
  proxyOf(`https://${host}`, { HTTPS_PROXY: 'http://proxy', NO_PROXY: list }) === undefined;

test('each scheme has its proxy, and the variable in lower case comes first', () => {
  const environment = { HTTPS_PROXY: 'http://upper:1', https_proxy: 'me:hush@lower:2\n' };
  assert.equal(proxyOf('https://s3.test', environment), 'http://lower:2');
  assert.equal(proxyOf('http://s3.test', environment), undefined);
  assert.equal(proxyOf('http://s3.test', { HTTP_PROXY: 'https://plain:3' }), 'https://plain:3');
});

test('only the hosts in NO_PROXY are reached directly', () => {
  assert.ok(isDirect('shop.s3.test', 's3.test'));
  assert.ok(!isDirect('127.0.0.1', 's3.test'));
});

test('a bad proxy is refused without showing its password', () => {
  for (const value of ['socks5://me:hush@proxy', 'http://me:hush@proxy:port', 'http://me:hush%@proxy'])
    assert.throws(() => new Proxies({ HTTPS_PROXY: value }), /^(?!.*hush).*\$HTTPS_PROXY must be the URL/);
});
