/** Tests that configurations round-trip through JSON, and that errors name the invalid field. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Corruption, NewerData } from '../../lib/errors.ts';
import { VERSION } from '../paxos/cluster-version.ts';
import * as fc from '../../lib/testing/fast-check.ts';
import { someConfiguration } from './codec.arbitrary.ts';
import { decodeConfiguration, encodeConfiguration } from './configuration.ts';

const MEMBER = {
  id: 1,
  voter: true,
  addresses: { host: 'a', peerPort: 1, redisPort: 1, clusterPort: 1, httpPort: 1, adminPort: 1 },
};

test('a configuration comes back as it was written', async () => {
  await fc.assert(
    fc.property(someConfiguration, (configuration) => {
      assert.deepEqual(decodeConfiguration(encodeConfiguration(configuration)), configuration);
    }),
  );
});

test('anything that is not a configuration is refused, whatever JSON it is', async () => {
  await fc.assert(
    fc.property(fc.json(), (json) => {
      assert.throws(() => decodeConfiguration(Buffer.from(json)), Corruption);
    }),
  );
});

/** Returns IDs that do not belong to any member. */
function manyIds(count: number): number[] {
  return Array.from({ length: count }, (_, index) => 2 + index);
}

test('as many removed ids as are remembered come back, the oldest first', () => {
  const configuration = { version: 2, alpha: 1, members: [MEMBER], removed: manyIds(1_024) };
  assert.deepEqual(decodeConfiguration(encodeConfiguration(configuration)), configuration);
});

test('a configuration of the first release has version 1 and no removed ids', () => {
  const written = Buffer.from(JSON.stringify({ alpha: 1, members: [MEMBER] }));
  assert.deepEqual(decodeConfiguration(written), { version: 1, alpha: 1, members: [MEMBER], removed: [] });
});

test('a later version is refused before the other fields are read', () => {
  const written = Buffer.from(JSON.stringify({ version: VERSION + 1, members: 'in another form' }));
  assert.throws(() => decodeConfiguration(written), NewerData);
});

test('what is wrong is named', () => {
  const { addresses } = MEMBER;
  const member = MEMBER;
  const refusals: [unknown, RegExp][] = [
    [{ alpha: 0, members: [member], removed: [] }, /alpha must be an integer from 1 to 65536: it is 0/],
    [{ alpha: 1, members: [] }, /members must be 1 to 64/],
    [{ alpha: 1, members: Array.from({ length: 65 }, () => member) }, /members must be 1 to 64/],
    [{ alpha: 1, members: [{ ...member, id: 2 ** 48 }] }, /id must be an integer/],
    [{ alpha: 1, members: [{ ...member, voter: 1 }] }, /voter must be a boolean/],
    [{ alpha: 1, members: [{ ...member, addresses: { ...addresses, host: '' } }] }, /host must be/],
    [{ alpha: 1, members: [{ ...member, addresses: { ...addresses, httpPort: 70_000 } }] }, /httpPort must/],
    [{ alpha: 1, members: [member], removed: 'none' }, /removed must be at most 1024 ids/],
    [{ alpha: 1, members: [member], removed: manyIds(1_025) }, /removed must be at most 1024 ids/],
    [{ version: 0, alpha: 1, members: [member] }, /version must be an integer from 1 to 5000: it is 0/],
    [{ alpha: 1, members: [member], removed: [0] }, /removed must be an integer/],
    [{ alpha: 1, members: [member], removed: [2, 1] }, /as a member and as removed/],
  ];
  for (const [value, rule] of refusals) {
    assert.throws(() => decodeConfiguration(Buffer.from(JSON.stringify(value))), rule);
  }
  assert.throws(() => decodeConfiguration(Buffer.from('{')), /not JSON/);
});
