import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isUnreachableAddress } from './reachable-host.ts';

test('isUnreachableAddress() finds what can only be listened on, however it is spelt', () => {
  const nobodys = [
    '0.0.0.0',
    '0',
    '0x0',
    '::',
    '0:0::0',
    '::0.0.0.0',
    '::ffff:0.0.0.0',
    '255.255.255.255',
    '224.0.0.1',
    'ff02::1',
    '300.1.1.1',
    '1:2',
  ];
  assert.deepEqual(
    nobodys.filter((host) => !isUnreachableAddress(host)),
    [],
  );
  const somebodys = [
    '127.0.0.1',
    '::1',
    'fe80::1',
    '::ffff:10.0.0.1',
    '10.0.0.0',
    'db-0',
    'DB.example.com.',
    'a_b',
    '0.pool',
    'rack.12',
    'fe80::1%eth0',
  ];
  assert.deepEqual(somebodys.filter(isUnreachableAddress), []);
});
