import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { OwnedObject } from '../desired/owned-object.ts';
import { serviceBinding } from '../desired/service-binding.ts';
import { inputExample } from '../desired/testing/input-example.ts';
import { boundPassword } from './bound-password.ts';

test('the binding takes a new password after two minutes, or at once if the old one is gone', () => {
  let secret: OwnedObject | undefined;
  const passwordAt = (seconds: number, passwords: string): string | undefined => {
    const binding = { ...boundPassword(passwords, secret, seconds * 1_000), authority: undefined };
    secret = serviceBinding(inputExample({}, { binding }));
    return binding.password;
  };
  assert.equal(passwordAt(0, '# comment\nold\n'), 'old');
  assert.equal(passwordAt(10, 'new\nold'), 'old');
  assert.equal(passwordAt(129, 'new\nold'), 'old');
  assert.equal(passwordAt(130, 'new\nold'), 'new');
  assert.equal(passwordAt(131, 'newer\nnew'), 'new');
  assert.equal(passwordAt(132, 'newer'), 'newer');
  assert.equal(passwordAt(133, ''), undefined);
});
