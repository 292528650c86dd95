import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from '../schema/parse.ts';
import { cidr } from './address-ranges.ts';

for (const [stored, network] of Object.entries({
  '192.0.2.7/24': '192.0.2.0/24',
  '10.120.0.0/12': '10.112.0.0/12',
  '10.10.0.0/0': '0.0.0.0/0',
  '192.0.2.7/32': '192.0.2.7/32',
  '2001:db8::1/64': '2001:db8::/64',
  '2001:db8:abcd:12ff::/56': '2001:db8:abcd:1200::/56',
  '64:ff9b::192.0.2.7/120': '64:ff9b::c000:200/120',
  '::1/0': '::/0',
  '2001:db8::1/128': '2001:db8::1/128',
  'fd00:0:0::/8': 'fd00:0:0::/8',
})) {
  test(`the stored range ${stored} means ${network}`, () => {
    assert.deepEqual(parse(cidr('A range.'), stored, 'range'), { kind: 'parsed', value: network });
  });
}
