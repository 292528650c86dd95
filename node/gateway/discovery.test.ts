import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { eventually } from '../lib/testing/eventually.ts';
import { Discovery } from './discovery.ts';

/** The flags of a DNS response for a name that does not exist. */
const NO_SUCH_NAME = 0x81_83;

test('the targets follow the addresses of a name and the members, and survive a failed lookup', async (t) => {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-discovery-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const nameServer = createSocket('udp4', (query, { port, address }) => {
    query.writeUInt16BE(NO_SUCH_NAME, 2);
    nameServer.send(query, port, address);
  });
  await once(nameServer.bind(0, '127.0.0.1'), 'listening');
  t.after(() => nameServer.close());
  const hostsPath = path.join(directory, 'hosts');
  const failed: string[] = [];
  const discovery = new Discovery([{ host: 'kv.test', port: 1 }], (host) => failed.push(host), {
    hostsPath,
    resolvConfPath: path.join(directory, 'resolv.conf'),
    servers: [`127.0.0.1:${nameServer.address().port}`],
  });
  let nowMs = 0;
  const tick = (): void => discovery.tick((nowMs += 1_000), false, new Set());
  const resolve = (hosts: string): void => {
    writeFileSync(hostsPath, hosts);
    tick();
  };
  const finds = (targets: string): Promise<true> =>
    eventually(targets, () => [...discovery.targets.keys()].join(' ') === targets);

  resolve('127.0.0.2 kv.test\n127.0.0.3 kv.test');
  await finds('127.0.0.2:1 127.0.0.3:1');
  resolve('127.0.0.4 kv.test');
  await finds('127.0.0.4:1');
  resolve('');
  await eventually('the lookup fails', () => failed.length > 0);
  assert.equal(discovery.targets.get('127.0.0.4:1')?.isEndpoint, false);
  discovery.setMembers([{ host: '::1', port: 2 }]);
  discovery.setMembers([]);
  tick();
  await finds('127.0.0.4:1 [::1]:2');
  discovery.setMembers([{ host: '127.0.0.4', port: 1 }]);
  tick();
  await finds('127.0.0.4:1');
  assert.deepEqual(failed, ['kv.test']);
});

test('a location that no replica reports any longer is dropped after a minute', () => {
  const discovery = new Discovery([], (host) => assert.fail(host));
  discovery.setLocations([{ ip: '127.0.0.2', port: 1 }], 1_000);
  discovery.setLocations([], 60_999);
  assert.deepEqual([...discovery.targets.keys()], ['127.0.0.2:1']);
  discovery.setLocations([], 61_000);
  assert.equal(discovery.targets.size, 0);
});
