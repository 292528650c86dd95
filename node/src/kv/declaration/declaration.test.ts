import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { refuse } from './argument-reader.ts';
import { keysOfRequest } from './command-keys.ts';
import { command } from './declaration.ts';
import { countedKeys, keyAt, keysFrom } from './key-specs.ts';
import type { Arguments } from './syntax.ts';

const BASE = {
  summary: 'Do it',
  group: 'hash',
  code: 1000,
  flags: ['write'],
  run: () => 0,
} as const;

test('the arity follows from the syntax', () => {
  const arities = {
    X: 1,
    'X key value': 3,
    'X key [count]': -2,
    'X key ...': -2,
    'X key (field value) ...': -4,
    'X key (LEFT|RIGHT) pivot': 4,
    'X key FIELDS numfields field ...': -5,
    'X key (FROM member|AT longitude latitude) [ASC]': -4,
  };
  for (const [syntax, arity] of Object.entries(arities))
    assert.equal(command({ ...BASE, syntax }).arity, arity, syntax);
});

const run = (_keyspace: unknown, [key, value]: Arguments<2>) => key.length + value.length;

test('the compiler knows which arguments the syntax guarantees', () => {
  assert.equal(command({ ...BASE, syntax: 'X key (A|B) [more]', run }).arity, -3);
  // @ts-expect-error The second argument is optional.
  assert.equal(command({ ...BASE, syntax: 'X key [value]', run }).arity, -2);
});

test('ACL categories follow from the group and the flags', () => {
  const syntax = 'X key';
  assert.deepEqual(command({ ...BASE, syntax, flags: ['write', 'fast'] }).categories, [
    'write',
    'hash',
    'fast',
  ]);
  assert.deepEqual(command({ ...BASE, syntax, flags: ['readonly', 'blocking', 'admin'] }).categories, [
    'read',
    'hash',
    'admin',
    'slow',
    'blocking',
    'dangerous',
  ]);
  assert.deepEqual(command({ ...BASE, syntax, categories: ['list'] }).categories, ['write', 'list', 'slow']);
});

test('the key range and the flag movablekeys follow from the key specifications', () => {
  const fixed = command({
    ...BASE,
    syntax: 'X to key ...',
    keys: [keyAt(1, 'OW update'), keysFrom(2, 'RO access')],
  });
  assert.deepEqual([fixed.keys, fixed.flags], [{ first: 1, last: -1, step: 1 }, ['write']]);
  const counted = command({
    ...BASE,
    syntax: 'X to numkeys key ... [ALL]',
    keys: [keyAt(1, 'OW update'), countedKeys(2, 'RO access')],
  });
  assert.deepEqual([counted.keys, counted.flags], [{ first: 1, last: 1, step: 1 }, ['write', 'movablekeys']]);
  assert.deepEqual(
    keysOfRequest(counted, ['t', '2', 'a', 'b', 'ALL']).map(({ key, reads, writes }) => [key, reads, writes]),
    [
      ['t', false, true],
      ['a', true, false],
      ['b', true, false],
    ],
  );
});

test('a command that changes keys cannot be declared as a read', () => {
  assert.throws(
    () => command({ ...BASE, syntax: 'X key', flags: ['readonly'], keys: [keyAt(1, 'RW delete')] }),
    /command-is-declared: X changes keys, so it needs the flag write/,
  );
});

const events = (declared: { event?: string }) =>
  command({ ...BASE, syntax: 'HX key', ...declared }).notifications(['a'], 1, ['a']);

test('each changed key gets the name of the command as its event, unless another is declared', () => {
  assert.deepEqual(events({}), [['hx', 'a']]);
  assert.deepEqual(events({ event: 'hdel' }), [['hdel', 'a']]);
});

test('a refusal while a wait is planned becomes its reply', () => {
  const error = new ErrorReply('ERR no');
  assert.equal(
    command({ ...BASE, syntax: 'X key', blockingWrite: () => refuse(error) }).blockingWrite?.(['a']),
    error,
  );
});
