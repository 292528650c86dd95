import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemberIps } from './member-ips.ts';

const HEADER = 'kv-0=10.0.0.1&KV-1=fd00%3A%3A2&kv-2=elsewhere&10.0.0.4=10.0.0.5';

test('a reported address is used for 30 s, or until a request to it fails', () => {
  const ips = new MemberIps();
  ips.learn({ host: 'kv-0' }, '10.0.0.1', HEADER, 0);
  ips.forget({ host: 'kv-0' }, '10.0.0.1');
  ips.forget({ host: 'kv-1' }, 'fd00::1');
  assert.deepEqual(
    ['kv-0', 'kv-1', 'kv-2', '10.0.0.4'].map((host) => ips.find({ host }, 29_999)),
    [undefined, 'fd00::2', undefined, undefined],
  );
  assert.equal(ips.find({ host: 'kv-1' }, 30_000), undefined);
});

test('a server behind NAT, at a reused address or without the secret redirects nothing', () => {
  const ips = new MemberIps();
  ips.learn({ host: 'kv-0', secret: 'ours' }, '192.0.2.1', HEADER, 0);
  ips.learn({ host: 'other-0', secret: 'ours' }, '10.0.0.1', HEADER, 0);
  ips.learn({ host: 'kv-0' }, '10.0.0.1', HEADER, 0);
  assert.equal(ips.find({ host: 'kv-1', secret: 'ours' }, 0), undefined);
});

test('a reported address is dropped when another server answers there', () => {
  for (const header of ['', 'other-0=fd00%3A%3A2']) {
    const ips = new MemberIps();
    ips.learn({ host: 'kv-0' }, '10.0.0.1', HEADER, 0);
    ips.learn({ host: 'kv-1' }, 'fd00::2', header, 1);
    assert.equal(ips.find({ host: 'kv-1' }, 2), undefined);
  }
});
