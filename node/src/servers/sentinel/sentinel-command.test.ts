import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { sentinelReply } from './sentinel-command.ts';

/** Asks replica 1 while the replica with this id is named and down. */
function askWhileDown(id: number, subcommand: string): unknown {
  const master = { id, host: 'kv', port: 6379, namedAtMs: 0, unhealthySinceMs: 0, isDown: true };
  const view = { id: 1, leader: undefined, ready: false, members: [] };
  const state = { name: 'm', portOffset: 0, sentinels: undefined, voters: 3, master, replicas: [], view };
  const reply = sentinelReply(state, [subcommand, 'm']);
  return reply instanceof ErrorReply ? reply.message.split(' ')[0] : reply;
}

test('during an election, the address of the lost master is still given out', () => {
  assert.deepEqual(askWhileDown(2, 'get-master-addr-by-name'), ['kv', '6379']);
  assert.equal(askWhileDown(2, 'master'), 'IDONTKNOW');
});

test('a replica that is down does not name itself', () => {
  assert.equal(askWhileDown(1, 'get-master-addr-by-name'), 'IDONTKNOW');
});
