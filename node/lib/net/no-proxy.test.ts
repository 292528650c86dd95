import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bypassesProxy } from './no-proxy.ts';

function check(host: string, { direct, proxied }: Record<'direct' | 'proxied', readonly string[]>): void {
  const url = new URL(`https://${host}`);
  for (const list of direct) assert.ok(bypassesProxy(url, list), list);
  for (const list of proxied) assert.ok(!bypassesProxy(url, list), list);
}

test('a domain covers itself and its subdomains, at any port or at the given one', () => {
  check('shop.s3.test', {
    direct: ['*', 'a, S3.test', 'a s3.test', '.s3.test', '*.test', '.shop.s3.test', 'shop.s3.test:443'],
    proxied: ['', ',', '3.test', 'shop', 's3.test:9000', '10.0.0.0/8'],
  });
});

test('an address is covered by itself and by its blocks, but not by a suffix', () => {
  check('10.1.2.3:9000', {
    direct: [' 10.1.2.3 , example.com', '.svc,10.0.0.0/8', '10.1.2.3:9000'],
    proxied: ['2.3', '10.1.2.4', '10.1.2.3:443', '10.2.0.0/16', '10.0.0.0/99', '10.0.0.0/', '::/0'],
  });
  check('[fd00::1]', {
    direct: ['fd00::1', 'fd00:0::1', 'fd00::/8', '[fd00::1]', '[fd00::1]:443'],
    proxied: ['fd00::2', '[fd00::1]:6443', '0.0.0.0/0'],
  });
});
