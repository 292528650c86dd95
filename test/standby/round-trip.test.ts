/** The shortest path through the life of a standby. The gate runs this file, so it must stay quick. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { jsonOf, succeeded } from '../testing/paxosctl.ts';
import { StandbyPair } from '../testing/standby.ts';
import { assertRefusesWrites, replyOf, staleValue } from './testing/single-requests.ts';

test('a standby is seeded, follows, takes over and hands back without losing a write', async (t) => {
  const pair = await StandbyPair.start(t, { beforeSeed: (primary) => replyOf(primary, ['INCR', 'count']) });
  const { first, second } = pair;
  assert.equal(await replyOf(first.cluster, ['INCR', 'count']), 2);
  await pair.caughtUp();
  assert.equal(await staleValue(second.cluster, 'count'), '2');
  await assertRefusesWrites(second.cluster);
  const { error: notes } = succeeded(await second.paxosctl(['status']));
  assert.match(
    notes,
    new RegExp(`standby of cluster ${(await first.replication()).cluster}.*\nLag: \\d+ m?s`),
  );

  succeeded(await pair.switchover());
  assert.equal(await replyOf(second.cluster, ['INCR', 'count']), 3);
  await assertRefusesWrites(first.cluster);
  const rows = jsonOf(succeeded(await first.paxosctl(['status', '--output=json'])));
  assert.partialDeepStrictEqual(rows, [{ replication: { role: 'standby' } }]);

  succeeded(await pair.switchover());
  assert.equal(await replyOf(first.cluster, ['INCR', 'count']), 4);
  await pair.assertSameContent();
});
