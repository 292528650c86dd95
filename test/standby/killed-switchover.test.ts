/** After `give`, the replicators end a switchover whose command was killed, and never on a timeout. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { poll } from '../testing/poll.ts';
import { DistantLink } from '../testing/standby-link.ts';
import { StandbyPair } from '../testing/standby.ts';
import { assertRefusesWrites, replyOf } from './testing/single-requests.ts';

/** The command needs a round trip to the standby after `give`, which leaves time to kill it. */
const ROUND_TRIP_MS = 60;

/** Returns a pair without replicators, whose primary has given its data. */
async function killedAfterGive(t: TestContext): Promise<StandbyPair> {
  const pair = await StandbyPair.start(t, { replicators: false });
  const { first, second } = pair;
  const link = await DistantLink.open([second.cluster.address(0).adminPort], ROUND_TRIP_MS);
  t.after(() => link.close());
  assert.equal(await replyOf(first.cluster, ['SET', 'key', 'kept']), 'OK');
  let kill: (() => void) | undefined;
  let hasEnded = false;
  const said = first
    .paxosctl(['switchover', '--to', link.endpoints], {
      onStart: (child) => (kill = () => child.kill('SIGKILL')),
    })
    .finally(() => (hasEnded = true));
  while ((await first.replication()).role === 'primary') if (hasEnded) assert.fail((await said).error);
  link.cut();
  kill?.();
  await said;
  assert.equal((await first.replication()).role, 'giving');
  await assertRefusesWrites(first.cluster);
  return pair;
}

test('the replicators finish the switchover', async (t) => {
  const pair = await killedAfterGive(t);
  const { first, second } = pair;
  for (const site of [first, second]) site.startReplicator();
  await first.until('it follows', ({ role }) => role === 'standby');
  assert.equal(await replyOf(second.cluster, ['GETSET', 'key', 'new']), 'kept');
  await pair.assertSameContent();
});

test('the primary waits for a standby that is down, and reclaims its data if that cannot take over', async (t) => {
  const { first, second } = await killedAfterGive(t);
  await second.cluster.kill(0);
  first.startReplicator();
  await poll('the replicator misses the standby', () =>
    Promise.resolve(
      first.replicatorLines.some((line) => line.includes('reaching the other cluster has failed')),
    ),
  );
  assert.equal((await first.replication()).role, 'giving');
  second.cluster.restart(0);
  const { term } = await second.replication();
  await second.step({ step: 'report', term, problem: { cause: 'digest', detail: 'the data differs' } });
  second.startReplicator();
  await first.until('it serves again', ({ handover }) => handover?.phase === 'reclaimed');
  assert.equal(await replyOf(first.cluster, ['GETSET', 'key', 'new']), 'kept');
  await assertRefusesWrites(second.cluster);
});
