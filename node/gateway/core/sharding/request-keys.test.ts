import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keysOfCommand } from '../../../src/kv/acl/catalog.ts';
import { COMMAND_TABLE } from '../../../src/servers/resp/commands/command-table.ts';
import { describeRequest } from './request-keys.ts';

const ARGUMENTS: Readonly<Record<string, string>> = {
  'json.debug': 'memory k',
  memory: 'usage k',
  object: 'encoding k',
  xgroup: 'destroy k g',
  xinfo: 'stream k',
  xread: 'count 1 STREAMS k 0',
  xreadgroup: 'group streams c count 1 streams k >',
  'pxkv.once': 'session 1 exec',
};

test('the gateway finds the same first key as the command table, also within PXKV.ONCE', () => {
  for (const [name, { facts }] of COMMAND_TABLE) {
    const args = (ARGUMENTS[name] ?? '1 2 3 4 5').split(' ');
    const expected = facts.routing.shardChannels === undefined ? keysOfCommand(name, args)[0]?.key : args[0];
    assert.equal(describeRequest([name.toUpperCase(), ...args]).key, expected, name);
    assert.equal(describeRequest(['pxkv.once', 'session', '1', name, ...args]).key, expected, name);
  }
  assert.equal(describeRequest(['EVAL', 'return 1', '0', 'argument']).key, undefined);
});

test('a command without keys goes where it is declared to go, and a subcommand may differ from its command', () => {
  const destinations = {
    PING: 'anyShard',
    MULTI: 'anyShard',
    INFO: 'server',
    'PUBLISH channel message': 'firstShard',
    'SPUBLISH channel message': 'channel',
    'CLIENT LIST': 'server',
    'CLIENT REPLY OFF': 'anyShard',
    'PUBSUB SHARDNUMSUB channel': 'channel',
  };
  for (const [request, to] of Object.entries(destinations))
    assert.equal(describeRequest(request.split(' ')).to, to, request);
});
