import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { surplusUserSecrets } from '../desired/desired-objects.ts';
import { inputExample } from '../desired/testing/input-example.ts';
import { ReplicaFailure } from '../replica-client/replica-client.ts';
import { applyUsers } from './managed-users.ts';

const users = [
  { name: 'shop', rules: '+get' },
  { name: 'audit', rules: '+ttl', secretName: 'demo-user-old' },
];
const userPasswords = new Map([
  ['shop', { password: '\uFEFFnew\r\n# until May\nold\n' }],
  ['audit', { lacking: 'it does not exist' }],
]);
const input = { ...inputExample({ users }), userPasswords };
const hash = (text: string): string => createHash('sha256').update(text).digest('hex');

test('replicas get a hash of each password, and none for a user whose Secret is missing', async () => {
  const statuses = await applyUsers(input, [], (sent) => {
    assert.deepEqual(
      sent.map(({ rules }) => rules),
      [`on +get resetpass #${hash('new')} #${hash('old')}`, 'on +ttl resetpass'],
    );
    return Promise.resolve(new Map());
  });
  assert.deepEqual(statuses, [
    { name: 'shop', secretName: 'demo-user-shop', ready: true },
    { name: 'audit', secretName: 'demo-user-old', ready: false, message: 'it does not exist' },
  ]);
});

test('a user that has left the spec stays in the status until the cluster has deleted it', async () => {
  const before = [{ name: 'gone', secretName: 'demo-user-gone', ready: true }];
  const failed = await applyUsers(inputExample({}), before, () =>
    Promise.reject(new ReplicaFailure('no-answer', 'timeout')),
  );
  assert.deepEqual(
    failed.map(({ name, ready }) => [name, ready]),
    [['gone', false]],
  );
  assert.deepEqual(await applyUsers(inputExample({}), failed, () => Promise.resolve(new Map())), []);
});

test('a generated Secret is surplus once no user needs it and the spec does not name it', () => {
  const surplus = surplusUserSecrets(input, ['shop', 'audit', 'old', 'gone']);
  assert.deepEqual(
    surplus.map(({ name }) => name),
    ['demo-user-audit', 'demo-user-gone'],
  );
});
