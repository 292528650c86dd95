/** `paxosctl switchover` and the replicators, with kills at each step. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { THOROUGH } from '../../node/lib/testing/thorough.ts';
import { type Call, whyNotLinearizable } from '../testing/linearizability.ts';
import { Load } from '../testing/load.ts';
import { jsonOf, succeeded } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { type Site, StandbyPair } from '../testing/standby.ts';
import { assertFails } from './testing/replicator-checks.ts';
import { assertRefusesWrites, replyOf } from './testing/single-requests.ts';
import { assertNotRebuilt, markIndex, run as send, writeDocuments } from '../testing/indexed-documents.ts';
import { connectTo } from '../testing/redis-contents.ts';

/** `anywhere` kills the command and the replicators while they are at work. */
const STEPS = ['open', 'give', 'take', 'drop', 'anywhere'] as const;
/** Twenty rounds combine each step with each of these. */
const VICTIMS = [['primary', 'standby'], ['primary'], ['standby'], []] as const;
const ROUNDS = THOROUGH ? 20 : 5;

type Roles = Awaited<ReturnType<StandbyPair['roles']>>;

/** Leaves the clusters just after the step. The primary's replicator is stopped, so that it cannot go on. */
async function advanceTo(
  step: 'open' | 'give' | 'take' | 'drop',
  { primary, standby }: Roles,
): Promise<void> {
  await primary.killReplicator();
  const { cluster: to } = await standby.until('it follows', ({ problem }) => problem === null);
  const number = ((await primary.replication()).handover?.number ?? 0) + 1;
  await primary.step({
    step: 'open',
    number,
    to,
    endpoints: standby.endpoints.split(',').map((each) => `http://${each}`),
  });
  if (step === 'open') return;
  if (step === 'give') await standby.killReplicator();
  assert.equal((await primary.step({ step: 'give', number, to })).status.role, 'giving');
  if (step === 'give') return;
  const { taken } = await standby.until('it takes over', ({ role }) => role === 'primary');
  if (step === 'drop') await primary.step({ step: 'drop', number, to, receipt: taken?.receipt ?? '' });
}

async function interruptCommand(pair: StandbyPair, primary: Site): Promise<void> {
  const before = (await primary.replication()).handover?.number;
  let kill: (() => void) | undefined;
  let hasEnded = false;
  const said = pair
    .switchover([], { onStart: (child) => (kill = () => child.kill('SIGKILL')) })
    .finally(() => (hasEnded = true));
  await primary.until('it has begun', ({ handover }) => hasEnded || handover?.number !== before);
  kill?.();
  await said;
}

/** On a busy machine, the standby may lag too much, which leaves the roles as they are. */
async function switchOver({ primary, standby }: Roles): Promise<string> {
  return await poll('the switchover succeeds', async () => {
    const said = await primary.paxosctl(['switchover', ...standby.argumentsAs('to')]);
    return (
      !(said.code === 4 && /lags|too long|not connected|unreachable/.test(said.error)) && succeeded(said).out
    );
  });
}

/** Clients that stay only with a replica that serves. */
function roamingLoad(t: TestContext, { first, second }: StandbyPair): Load {
  const addresses = [...first.cluster.addresses, ...second.cluster.addresses];
  const load = new Load(
    t,
    { addresses, indexes: [], address: (index) => addresses[index] ?? assert.fail() },
    3,
  );
  load.refusal = /^-(?:CLUSTERDOWN|READONLY|EXECABORT) /;
  load.open = async (port) => {
    const connection = await RespConnection.open(port);
    if ((await connection.ask('EXISTS', 'absent')) === ':0\r\n') return connection;
    connection.close();
    throw new Error('this replica does not serve');
  };
  return load;
}

/** Increments a counter in one cluster, whatever its role. Two writers would return a number twice. */
async function keepIncrementing({ cluster }: Site, signal: AbortSignal): Promise<Call[]> {
  const calls: Call[] = [];
  let connection: RespConnection | undefined;
  for (let turn = 0; !signal.aborted; turn += 1) {
    await pause(10);
    if (connection?.isClosed !== false)
      connection = await RespConnection.open(cluster.address(turn % 3).redisPort).catch(() => undefined);
    if (connection === undefined) continue;
    const calledAt = performance.now();
    const reply = (await connection.ask('INCR', 'writers')) ?? '';
    if (/^-(?:READONLY|CLUSTERDOWN) /.test(reply)) continue;
    const seen = reply.startsWith(':') ? Number(reply.slice(1)) : undefined;
    calls.push({
      operation: { kind: 'increment', seen },
      calledAt,
      returnedAt: seen === undefined ? Infinity : performance.now(),
    });
  }
  connection?.close();
  return calls;
}

test('switchovers in alternating directions, with kills at each step, yield a linearizable history', async (t) => {
  const pair = await StandbyPair.start(t, { replicas: 3 });
  const sites = [pair.first, pair.second];
  const load = roamingLoad(t, pair);
  const stop = new AbortController();
  t.after(() => stop.abort());
  const writers = Promise.all(sites.map((site) => keepIncrementing(site, stop.signal)));
  for (let round = 0; round < ROUNDS; round += 1) {
    await load.progress(100);
    await pair.caughtUp();
    const roles = await pair.roles();
    assert.equal(roles.primary, sites[round % 2]);
    const step = STEPS[round % STEPS.length] ?? assert.fail();
    const victims = await Promise.all(
      (VICTIMS[round % VICTIMS.length] ?? []).map(
        async (role) => [roles[role].cluster, await roles[role].cluster.leader()] as const,
      ),
    );
    await (step === 'anywhere' ? interruptCommand(pair, roles.primary) : advanceTo(step, roles));
    await Promise.all([
      ...sites.map((site) => site.killReplicator()),
      ...victims.map(([cluster, leader]) => cluster.kill(leader)),
    ]);
    for (const [cluster, leader] of victims) cluster.restart(leader);
    // Either the command or the replicators finish it on their own.
    if (round % 3 === 1) await switchOver(roles);
    for (const site of sites) site.startReplicator();
    const { role } = await roles.primary.until(
      'it has ended',
      ({ handover }) => !/open|given/.test(handover?.phase ?? ''),
    );
    if (role === 'primary') await switchOver(roles);
    for (const { cluster } of sites) await cluster.allReady();
    await assertRefusesWrites(roles.primary.cluster);
  }
  await load.progress(100);
  stop.abort();
  await load.stop();
  const calls = await writers;
  t.diagnostic(`${load.summary}; ${calls.map(({ length }) => length).join(' and ')} increments`);
  assert.ok(calls.every((each) => each.some(({ returnedAt }) => Number.isFinite(returnedAt))));
  assert.equal(whyNotLinearizable(calls.flat()), undefined, 'OnePrimary');
  await load.assertNothingLost(ROUNDS % 2 === 0 ? [0, 1, 2] : [3, 4, 5]);
  await pair.assertSameContent();
});

test('paxosctl switchover', async (t) => {
  const pair = await StandbyPair.start(t, { standbyReplicas: 3 });
  const { first, second } = pair;
  const roles = { primary: first, standby: second };
  const run = (...args: string[]) => first.paxosctl(['switchover', '--to', second.endpoints, ...args]);
  await pair.caughtUp();

  await t.test('refuses clusters that are not a primary and its standby', async () => {
    assertFails(await first.paxosctl(['switchover']), 2, /--to is missing/);
    assertFails(await first.paxosctl(['switchover', '--to', first.endpoints]), 4, /--to must name a standby/);
    assertFails(await second.paxosctl(['switchover', '--to', second.endpoints]), 4, /must name the primary/);
  });

  await t.test('does not begin while the standby lacks a voter', async () => {
    const follower = ((await second.cluster.leader()) + 1) % 3;
    await second.cluster.kill(follower);
    assertFails(await run('--wait', '500ms'), 4, /has not begun, because a voter of the standby/);
    assert.equal((await first.replication()).handover, null);
    second.cluster.restart(follower);
    await second.cluster.allReady();
  });

  await t.test('can be cancelled before and after the primary has stopped its writes', async () => {
    for (const [step, phase] of [
      ['open', 'aborted'],
      ['give', 'reclaimed'],
    ] as const) {
      await advanceTo(step, roles);
      assert.match(succeeded(await run('--cancel')).out, /is cancelled/);
      assert.equal((await first.replication()).handover?.phase, phase);
      assert.equal(await replyOf(first.cluster, ['SET', 'key', step]), 'OK');
      await assertRefusesWrites(second.cluster);
    }
  });

  await t.test('copies the log itself if the standby has no replicator, and prints the pause', async () => {
    // This replicator learns its peer from the switchover.
    first.startReplicator([]);
    const out = await switchOver(roles);
    t.diagnostic(out);
    assert.match(out, /is now the primary.* Writes paused for at most \d+ ms/);
    assert.equal(await replyOf(second.cluster, ['GETSET', 'key', 'new']), 'give');
    await pair.assertSameContent();
  });

  await t.test('changes nothing when it is repeated', async () => {
    assert.partialDeepStrictEqual(jsonOf(succeeded(await run('--output=json'))), { switched: false });
  });

  await t.test('never takes the data back from a standby that does not respond', async () => {
    await advanceTo('take', { primary: second, standby: first });
    await first.cluster.kill(0);
    const cancel = ['switchover', '--to', first.endpoints, '--cancel'];
    assertFails(await second.paxosctl([...cancel, '--wait', '500ms']), 5, /has not finished/);
    await assertRefusesWrites(second.cluster);
    first.cluster.restart(0);
    assertFails(await second.paxosctl(cancel), 4, /too late to cancel/);
    assert.equal((await second.replication()).role, 'standby');
  });
});

test('documents and indexes from the seed and from the log survive a switchover', async (t) => {
  const pair = await StandbyPair.start(t, {
    beforeSeed: async (cluster) => await writeDocuments(await connectTo(t, cluster.address(0).redisPort)),
  });
  const before = await connectTo(t, pair.first.cluster.address(0).redisPort);
  await markIndex(before);
  await send(before, 'FT.CREATE later ON JSON SCHEMA $.text TEXT');
  await switchOver(await pair.roles());
  const after = await connectTo(t, pair.second.cluster.address(0).redisPort);
  await assertNotRebuilt(after);
  assert.deepEqual(await send(after, 'JSON.SET new $ {"text":"w99"}', 'FT.SEARCH later w99 LIMIT 0 0'), [2]);
  await pair.assertSameContent();
});
