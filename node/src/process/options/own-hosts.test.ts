import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { ownHostsOf } from './own-hosts.ts';

test('a pod is also known by its name in the domain of its cluster', () => {
  using folder = mkdtempDisposableSync(path.join(tmpdir(), 'paxoskv-hosts-'));
  const file = path.join(folder.path, 'resolv.conf');
  const pod = 'kv-0.kv-peers.shop.svc';
  assert.deepEqual(ownHostsOf([pod, pod], file), [pod]);
  writeFileSync(file, 'search shop.svc.corp.example svc.corp.example corp.example\noptions ndots:5\n');
  assert.deepEqual(ownHostsOf([pod, 'kv.example'], file), [pod, 'kv.example', `${pod}.corp.example`]);
});
