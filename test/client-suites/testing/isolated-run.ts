/**
 * Starts one server, runs a suite against it, and writes `outcomes.json`. `../main.ts` starts this program in
 * a new network namespace. There the default port of Redis is free, and the many addresses that the suites
 * contain lead to nothing but this server.
 *
 *     isolated-run.ts SUITE redis-server|PaxosKV|gateway DIRECTORY [ONLY]
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { REDIS, startRedisProgram } from '../../../node/src/servers/resp/testing/redis-server.ts';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { RealCluster } from '../../testing/real-cluster.ts';
import { RealGateway } from '../../testing/real-gateway.ts';
import { SUITES } from './suite-list.ts';
import { SUITE_PORT } from './suite.ts';

/** The last replica has the suite's port, because the suites expect other servers at the ports above it. */
const TESTED_REPLICA = 2;

const [name = '', server, directory = '', only] = process.argv.slice(2);
const suite = SUITES.get(name);
assert(suite !== undefined, `there is no suite "${name}"`);
assert.deepEqual(
  Object.keys(networkInterfaces()),
  ['lo'],
  'the suites need a network namespace of their own',
);

/** A follower has more to do than the leader: it forwards writes, and confirms reads with the leader. */
async function makeFollower(cluster: RealCluster): Promise<void> {
  await eventually('the tested replica follows', async () => {
    if ((await cluster.leader()) !== TESTED_REPLICA) return true;
    const { adminPort } = cluster.address(TESTED_REPLICA);
    await fetch(`http://127.0.0.1:${adminPort}/v1/transfer`, { method: 'POST' });
    return false;
  });
  await cluster.allReady();
}

await test(`${name} on ${server}`, async (t) => {
  let cluster: RealCluster | undefined;
  if (server === 'PaxosKV') {
    cluster = await RealCluster.start(t, 3, { portBase: SUITE_PORT - TESTED_REPLICA });
    await makeFollower(cluster);
  } else if (server === 'gateway') {
    cluster = await RealCluster.start(t);
    await RealGateway.start(cluster, { t, port: SUITE_PORT });
  } else await startRedisProgram(t, REDIS, [], SUITE_PORT);
  writeFileSync(path.join(directory, 'outcomes.json'), JSON.stringify(await suite.run(directory, only)));
  await cluster?.assertSameState();
});
