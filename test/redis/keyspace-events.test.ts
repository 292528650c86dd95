/**
 * Sends random commands to PaxosKV and to a real Redis, if one is installed. Both must publish the same
 * keyspace notifications.
 */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { StoreReplica } from '../../node/src/replica/testing/store-replica.ts';
import { REDIS, startRedis } from '../../node/src/servers/resp/testing/redis-server.ts';
import { runServer } from '../../node/src/servers/resp/testing/running-server.ts';
import * as fc from '../../node/lib/testing/fast-check.ts';
import { BITMAPS } from '../testing/families/bitmaps.ts';
import type { Family, Words } from '../testing/families/family.ts';
import { HASHES } from '../testing/families/hashes.ts';
import { HYPERLOGLOGS } from '../testing/families/hyperloglogs.ts';
import { LISTS } from '../testing/families/lists.ts';
import { PLACES } from '../testing/families/places.ts';
import { SETS } from '../testing/families/sets.ts';
import { SORTED_SETS } from '../testing/families/sorted-sets.ts';
import { STREAM_GROUPS } from '../testing/families/stream-groups.ts';
import { STREAMS } from '../testing/families/streams.ts';
import { PushClient } from '../testing/push-client.ts';
import { dataRequestArbitrary } from '../testing/requests.arbitrary.ts';

const STRINGS = { requests: dataRequestArbitrary };
const FAMILIES: Record<string, Pick<Family, 'requests' | 'prepare'>> = {
  STRINGS,
  BITMAPS,
  HASHES,
  HYPERLOGLOGS,
  LISTS,
  PLACES,
  SETS,
  SORTED_SETS,
  STREAMS,
  STREAM_GROUPS,
};
const REQUESTS = Number(process.env['PAXOSKV_TEST_RUNS'] ?? 600);
const ROUND_REQUESTS = 60;

/** Each round begins without keys. */
function* inRounds(requests: readonly Words[], prepare: Family['prepare']): Generator<Words> {
  for (let start = 0; start < requests.length; start += ROUND_REQUESTS) {
    const round = requests.slice(start, start + ROUND_REQUESTS);
    yield ['FLUSHALL'];
    yield* prepare?.(round) ?? round;
  }
}

/** Runs the command in a transaction, where it cannot block. */
async function eventsOf(
  [writer, client]: readonly [PushClient, PushClient],
  words: Words,
): Promise<string[]> {
  await writer.connection.pipeline([['MULTI'], words, ['EXEC']]);
  await client.ask('PING');
  const events = client.pushes.splice(0).map((push) => push.slice('pmessage * __keyevent@0__:'.length));
  // In PaxosKV, the events for a command's new keys come first, an overwritten key does not count as new, and
  // a key that is named twice has one event.
  const mayOverwrite = /^(rename|copy|sort)$/i.test(words[0] ?? '');
  return [...new Set(events)]
    .filter((event) => !(mayOverwrite && event.startsWith('new ')))
    .toSorted((one, other) => Number(other.startsWith('new ')) - Number(one.startsWith('new ')));
}

/**
 * PaxosKV publishes an event only for a change: `LTRIM` may change nothing, and a failed `BITFIELD` may still
 * lengthen its string.
 */
function mayDiffer(words: Words, ours: readonly string[]): boolean {
  return words[0] === 'LTRIM' ? ours.length === 0 : words[0] === 'BITFIELD' && words.includes('FAIL');
}

for (const [title, { requests, prepare }] of Object.entries(FAMILIES)) {
  test(
    `commands about ${title.toLowerCase().replace('_', ' ')} have the events of a real Redis`,
    { skip: !existsSync(REDIS) },
    async (t) => {
      const replica = new StoreReplica();
      replica.nowMs = Date.now();
      const ports = [(await runServer(t, replica)).port, await startRedis(t)];
      const clients = await Promise.all(
        ports.map((port) => Promise.all([PushClient.open(t, port), PushClient.open(t, port)])),
      );
      for (const [, client] of clients)
        await client.ask('CONFIG SET notify-keyspace-events EAn', 'PSUBSCRIBE *');
      let compared = 0;
      for (const words of inRounds(await fc.sample(requests, { numRuns: REQUESTS }), prepare)) {
        const [ours = [], redis = []] = await Promise.all(clients.map((client) => eventsOf(client, words)));
        compared += redis.length;
        if (!mayDiffer(words, ours)) assert.deepEqual(ours, redis, JSON.stringify(words));
      }
      assert.ok(compared > 50);
    },
  );
}
