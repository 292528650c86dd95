import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test, type TestContext } from 'node:test';
import { CommandLine } from '../../lib/cli/command-line.ts';
import { status } from '../../src/servers/admin/testing/console-world.ts';
import { initialState } from '../../src/replication/state.ts';
import { CONNECTION_OPTIONS, Connections } from './connections.ts';
import { survey } from './cluster-status.ts';

/** Serves the status of a shard's leader. A higher shard has the higher ballot. */
async function leaderOfShard(t: TestContext, shard: number): Promise<string> {
  const [id, cluster] = [`00000000000${shard + 1}`, String(shard).repeat(32)];
  const slots = { first: 8_192 * shard, last: 8_192 * shard + 8_191 };
  const ownership = { shard, slots, shards: [], isSweeping: false, needsJoin: false };
  const replication = {
    ...initialState('0'.repeat(32)),
    following: null,
    cluster,
    version: 5,
    timeMs: 0,
    ownership,
  };
  const own = {
    cluster,
    role: 'leader',
    leader: id,
    ballot: `1.${id}`,
    members: [],
    changeUnderWay: false,
    replication,
  };
  const server = createServer((_, response) => response.end(JSON.stringify({ ...status(id), ...own })));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('a survey of the endpoints of several shards describes only the shard that is named first', async (t) => {
  const endpoints = [await leaderOfShard(t, 0), await leaderOfShard(t, 1)];
  for (const list of [endpoints, endpoints.toReversed()]) {
    const connections = new Connections(
      new CommandLine(CONNECTION_OPTIONS, [`--endpoints=${list.join()}`]),
      {},
    );
    const { reached, leader, answers } = await survey(connections).finally(() => connections.close());
    assert.equal(leader?.endpoint, `http://${list[0]}`);
    assert.deepEqual(reached, [leader]);
    assert.equal(answers.size, 2);
  }
});
