import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fitsArity } from '../declaration/command.ts';
import { commandByCode, commandByName, growsData } from './registry.ts';
import { COMMANDS } from '../commands/client-commands.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';

test('commands are found by name and code, internal ones by code only', () => {
  for (const command of COMMANDS) {
    assert.equal(commandByName(command.name), command);
    assert.equal(commandByCode(command.code), command);
  }
  assert.equal(commandByCode(INTERNAL.put)?.name, 'kv.put');
  assert.equal(commandByName('kv.put'), undefined);
  assert.equal(commandByName('KV.PUT'), undefined);
});

test('fitsArity follows the convention of Redis', () => {
  const get = commandByName('GET');
  const set = commandByName('SET');
  assert.ok(get !== undefined && set !== undefined);
  assert.deepEqual(
    [0, 1, 2].map((count) => fitsArity(get.arity, count)),
    [false, true, false],
  );
  assert.deepEqual(
    [1, 2, 5].map((count) => fitsArity(set.arity, count)),
    [false, true, true],
  );
});

test('whether a command grows the data is known before its arity is checked', () => {
  const xgroup = commandByName('XGROUP');
  assert.ok(xgroup !== undefined);
  const requests = [[], ['create', 's', 'g', '$'], ['DESTROY', 's', 'g']];
  assert.deepEqual(
    requests.map((args) => growsData(xgroup, args)),
    [false, true, false],
  );
});
