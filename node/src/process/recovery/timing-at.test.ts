import assert from 'node:assert/strict';
import { test } from 'node:test';
import { timingAt } from './timing-at.ts';

test('only a copy with a domain name waits for DNS caches to expire', () => {
  for (const host of ['demo-0.demo-peers.shop.svc', 'kv.example.com.'])
    assert.equal(timingAt(host).peerWaitMs, 40_000, host);
  for (const host of ['10.0.0.1', 'fd00::1', '::ffff:10.0.0.1', 'localhost', 'replica-0'])
    assert.equal(timingAt(host).peerWaitMs, 4_000, host);
});
