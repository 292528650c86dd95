import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeLocation, isDirect, nextRoute, parseLocation } from './location.ts';

test('a location has a replica id and an IP address, and any other pong is ignored', () => {
  assert.equal(encodeLocation({ replica: 255, ip: '::1' }), '0000000000ff at ::1');
  assert.deepEqual(parseLocation('0000000000ff at 10.0.0.1'), { replica: 255, ip: '10.0.0.1' });
  for (const text of ['', 'ff at 10.0.0.1', '0000000000ff at cafe.de', '0000000000ff at 10.0.0.256'])
    assert.equal(parseLocation(text), undefined);
});

test('the address of a peer counts behind a sidecar, but not behind NAT', () => {
  assert.deepEqual(
    ['10.0.0.1', '127.0.0.6', '192.0.2.1'].map((remoteIp) => isDirect('10.0.0.1', remoteIp)),
    [true, true, false],
  );
});

test('a reported address is tried again after a failure, and so is every address of the name', () => {
  const routes = [0, 1, 2, 3].map((failures) => nextRoute(failures, '10.0.0.1'));
  assert.deepEqual(
    routes.map(({ ip, attempt }) => ip ?? attempt),
    ['10.0.0.1', 0, '10.0.0.1', 1],
  );
});
