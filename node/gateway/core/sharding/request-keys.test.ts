import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keysOfCommand } from '../../../src/kv/acl/catalog.ts';
import { COMMAND_TABLE } from '../../../src/servers/resp/commands/command-table.ts';
import { LAST_SHARD_CHANNEL } from '../../../src/servers/resp/commands/command-docs/routing.ts';
import { describeRequest } from './request-keys.ts';

const ARGUMENTS: Readonly<Record<string, string>> = {
  memory: 'usage k',
  object: 'encoding k',
  xgroup: 'destroy k g',
  xinfo: 'stream k',
  xread: 'count 1 STREAMS k 0',
  xreadgroup: 'group streams c count 1 streams k >',
  'pxkv.once': 'session 1 exec',
};

test('the gateway finds the same first key as the command table, also within PXKV.ONCE', () => {
  for (const name of COMMAND_TABLE.keys()) {
    const args = (ARGUMENTS[name] ?? '1 2 3 4 5').split(' ');
    const expected = LAST_SHARD_CHANNEL.has(name) ? args[0] : keysOfCommand(name, args)[0]?.key;
    assert.equal(describeRequest([name.toUpperCase(), ...args]).key, expected, name);
    assert.equal(describeRequest(['pxkv.once', 'session', '1', name, ...args]).key, expected, name);
  }
  assert.equal(describeRequest(['EVAL', 'return 1', '0', 'argument']).key, undefined);
});
