import assert from 'node:assert/strict';
import { test } from 'node:test';
import { descriptorsMax } from '../../../lib/net/descriptor-limit.ts';
import { DESCRIPTORS_MIN, shareDescriptors } from './descriptors.ts';
import { InvalidInput } from '../../../lib/errors.ts';

test('clients get what the log, the other replicas and the admin port leave', () => {
  for (const limit of [DESCRIPTORS_MIN, 512, 1_024, 4_096, 20_000, 1_048_576]) {
    const { clients, admin, unauthenticated } = shareDescriptors(limit);
    assert.ok(clients >= 32 && admin >= 32 && unauthenticated >= 32, `${limit}`);
    assert.ok(clients + admin + unauthenticated <= limit - 128, `${limit}`);
  }
  assert.equal(shareDescriptors(Number.POSITIVE_INFINITY).clients, Number.POSITIVE_INFINITY);
});

test('a limit that leaves no clients is refused with the number that is needed', () => {
  assert.throws(() => shareDescriptors(DESCRIPTORS_MIN - 1), InvalidInput);
  assert.throws(() => shareDescriptors(64), new RegExp(`must be at least ${DESCRIPTORS_MIN} .*: it is 64$`));
});

test('the limit of this process is known', () => {
  assert.ok(descriptorsMax() > 0);
});
