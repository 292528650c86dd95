import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandLabel } from './command-label.ts';
import { commandByName } from './registry.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';

test('the label of a wrapped command has names only', () => {
  const set = String(commandByName('SET')?.code);
  assert.equal(commandLabel(INTERNAL.asUser, ['alice', 'proof', set, 'key', 'value']), 'kv.as(SET)');
  assert.equal(commandLabel(INTERNAL.setUser, ['SETUSER', 'alice', '>password']), 'kv.acl.setuser');
});

test('unknown codes and malformed wrappers get a label, too', () => {
  assert.equal(commandLabel(65_000, []), 'unknown command 65000');
  assert.match(commandLabel(INTERNAL.exec, ['nonsense', 'more']), /^EXEC/);
});
