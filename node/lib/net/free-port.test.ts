import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { freePort } from './free-port.ts';

const RANGE = '/proc/sys/net/ipv4/ip_local_port_range';
const skip = !existsSync(RANGE) && `this system has no ${RANGE}`;

test(
  'freePort() gives no port twice, and none that an outgoing connection could take',
  { skip },
  async () => {
    const ports = await Promise.all(Array.from({ length: 300 }, freePort));
    assert.equal(new Set(ports).size, ports.length);
    const firstEphemeral = Number.parseInt(readFileSync(RANGE, 'utf8'), 10);
    assert.ok(Math.max(...ports) < firstEphemeral);
  },
);
