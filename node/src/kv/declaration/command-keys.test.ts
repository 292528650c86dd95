import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keysOfCommand, optionWithKeyPattern } from '../acl/catalog.ts';
import { commandByName } from '../execution/registry.ts';
import { rulesOf } from '../rules/selection.ts';
import { type Command, refuseArguments } from './command.ts';
import { COMMANDS } from '../commands/client-commands.ts';
import { type Argument, parseSyntax } from './syntax.ts';

function uses(request: string): string {
  const [name = '', ...args] = request.split(' ');
  return keysOfCommand(name, args)
    .map(({ key, reads, writes }) => `${key}:${reads ? 'r' : ''}${writes ? 'w' : ''}`)
    .join(' ');
}

test('keys are found wherever they stand, with what is done to each', () => {
  const expected = {
    'GET a': 'a:r',
    'STRLEN a': 'a:',
    'SET a get': 'a:w',
    'SET a 1 get': 'a:rw',
    'BITFIELD set GET u8 0': 'set:r',
    'BITFIELD a GET u8 0 incrby u8 0 1': 'a:rw',
    'MSET a 1 b 2': 'a:w b:w',
    'BLPOP a b 0': 'a:rw b:rw',
    'ZUNIONSTORE a 2 b c WEIGHTS 1 2': 'a:w b:r c:r',
    'BLMPOP 0 2 a b LEFT': 'a:rw b:rw',
    'EVAL script 1 a b': 'a:rw',
    'XGROUP create a group $': 'a:w',
    'XREAD COUNT 1 STREAMS a streams 0 0': 'a:r streams:r',
    'XREADGROUP COUNT 1 GROUP streams streams STREAMS a >': 'a:r',
    'SORT a STORE b STORE c GET store ALPHA': 'a:r c:w',
    'GEORADIUSBYMEMBER a store 1 km STOREDIST b': 'a:r b:w',
  };
  for (const [request, keys] of Object.entries(expected)) assert.equal(uses(request), keys, request);
});

test('a malformed request names no keys', () => {
  for (const request of ['EVAL s 2 a', 'EVAL s -3 a b', 'LMPOP x a', 'XREAD a 0', 'OBJECT', 'GET', 'NONE a'])
    assert.equal(uses(request), '', request);
});

test('SORT reads other keys only by a pattern with a star', () => {
  assert.equal(optionWithKeyPattern('sort', ['a', 'get', 'b*']), 'GET');
  assert.equal(optionWithKeyPattern('sort', ['a', 'BY', 'nosort', 'GET', '#', 'STORE', '*']), undefined);
});

test('every command whose syntax has a key declares where its keys are', () => {
  const hasKey = ({ type, arguments: parts = [] }: Argument): boolean => type === 'key' || parts.some(hasKey);
  const missing = COMMANDS.flatMap((command) => [command, ...command.subcommands])
    .filter(({ parameters, keySpecs }) => parseSyntax(parameters).some(hasKey) && keySpecs.length === 0)
    .map(({ name }) => name);
  assert.deepEqual(missing, []);
});

test('the log refuses too many keys after numkeys at version 4, and ignores them at version 3', () => {
  const args = ['2097153'].concat(
    Array.from({ length: 2_097_153 }, () => 'k'),
    'LEFT',
  );
  const command = commandByName('LMPOP') as Command;
  assert.match(refuseArguments(command, args, rulesOf(4))?.message ?? '', /^ERR too many keys/);
  assert.equal(refuseArguments(command, args, rulesOf(3)), undefined);
});
