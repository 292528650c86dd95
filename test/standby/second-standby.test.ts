/** A primary with two standbys switches over to one of them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { succeeded } from '../testing/paxosctl.ts';
import { StandbyPair, startStandby } from '../testing/standby.ts';
import { replyOf } from './testing/single-requests.ts';

test('the other standby follows the new primary without being seeded again', async (t) => {
  const pair = await StandbyPair.start(t);
  const { first, second } = pair;
  const other = await startStandby(t, first.argumentsAs('primary'));
  other.startReplicator();
  await replyOf(first.cluster, ['SET', 'before', '1']);
  await Promise.all([pair.caughtUp(), other.caughtUpWith(first)]);

  succeeded(await pair.switchover());
  assert.equal(await replyOf(second.cluster, ['SET', 'after', '2']), 'OK');
  const { cluster } = await second.replication();
  await other.until('it replays the switchover', ({ following }) => following?.primary === cluster);

  await other.killReplicator();
  other.startReplicator(second.argumentsAs('primary'));
  await other.assertSameContentAs(second);
});
