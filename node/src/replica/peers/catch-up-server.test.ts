/** Tests how much of a real log a peer receives in response to a `fetch`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeMessage } from '../../codec/message.ts';
import type { Slot } from '../../paxos/ballot.ts';
import { appended, closed, entry, opened } from '../../storage/log-under-test.ts';
import { MemoryFiles } from '../../storage/files/memory-files.ts';
import { CatchUpServer } from './catch-up-server.ts';
import { FETCH_BYTES, FETCH_BYTES_MAX, FETCH_ENTRIES_MAX } from '../limits.ts';
import { Outbox } from './outbox.ts';

const PEER = 2;
/** Including its record header, this is a little less than a quarter of a typical chunk. */
const VALUE = 'v'.repeat(FETCH_BYTES / 4 - 1_000);

const observe = (): void => undefined;

async function serving() {
  const { log } = await opened(new MemoryFiles(), { segmentBytes: 4 * FETCH_BYTES });
  let last: Slot = 0;
  const grow = async (entries: number, value = VALUE): Promise<void> => {
    await appended(
      log,
      Array.from({ length: entries }, (_, index) => entry(last + 1 + index, value)),
    );
    last += entries;
  };
  let answer = Promise.withResolvers<number>();
  const sendBulk = (_: number, frame: Uint8Array): boolean => {
    const message = decodeMessage(frame);
    answer.resolve(message.kind === 'chosen' ? message.entries.length : 0);
    return true;
  };
  const server = new CatchUpServer(
    log,
    new Outbox({ send: () => false, sendBulk }, observe),
    observe,
    () => false,
  );
  const fetched = (from: Slot): Promise<number> => {
    answer = Promise.withResolvers();
    server.serve(PEER, from, last);
    return answer.promise;
  };

  return { log, grow, fetched };
}

test('a peer gets a usual chunk and twice what the log has grown since its last one, up to a limit', async () => {
  const { log, grow, fetched } = await serving();
  await grow(50);
  assert.deepEqual([await fetched(1), await fetched(5)], [4, 4]);
  await grow(3);
  assert.equal(await fetched(9), 10);
  await grow(1);
  assert.deepEqual([await fetched(9), await fetched(19)], [4, 6], 'a repeated request changes nothing');
  await grow(50);
  assert.equal(await fetched(25), (4 * FETCH_BYTES_MAX) / FETCH_BYTES);
  await grow(5);
  assert.equal(await fetched(100), 4, 'what the peer had fetched earlier does not count');
  await closed(log);
});

test('a long chunk holds a limited number of short entries', async () => {
  const { log, grow, fetched } = await serving();
  await grow(4);
  await grow(3 * FETCH_ENTRIES_MAX, 'v'.repeat(70));
  const first = await fetched(1);
  await grow(8);
  assert.equal(await fetched(1 + first), FETCH_ENTRIES_MAX);
  await closed(log);
});
