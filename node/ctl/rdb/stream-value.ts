/** Converts a stream in the RDB format into the commands that build it. */
import { idText, type StreamId } from '../../src/kv/collections/stream/stream-id.ts';
import { decodeEntries, decodeStream, type RdbGroup, type RdbStream } from '../../lib/redis/rdb/stream.ts';
import type { ByteInput } from '../redis/byte-input.ts';
import { claimStep, EMPTY_STREAM, type Step } from '../records/collection-line.ts';
import { decodeInBatches, decodeWhole } from './decoding.ts';

/**
 * The groups come after the entries but determine which entries to add, so the packed stream is held in
 * memory.
 */
export async function* streamSteps(input: ByteInput, layout: number): AsyncGenerator<Step[]> {
  const stream = await decodeWhole(input, decodeStream(layout));
  const { length, groups } = stream;
  const pending = new Set(groups.flatMap((group) => group.pending.map(({ id }) => id)));

  if (length === 0 && pending.size === 0) yield [EMPTY_STREAM];
  // Only existing entries can be claimed, so pending entries that were deleted are added temporarily.
  const unseen = [...pending].toSorted().toReversed();
  const deletions: Step[] = [];
  let hasEntries = false;
  const standIn = (id: StreamId): Step => {
    // Temporary entries before the first real one are trimmed, which does not count as a deletion.
    if (hasEntries) deletions.push(['XDEL', idText(id)]);
    return ['XADD', idText(id), '', ''];
  };
  for await (const entries of decodeInBatches(input, decodeEntries(stream))) {
    const steps: Step[] = [];
    for (const { id, fields } of entries) {
      while ((unseen.at(-1) ?? id) < id) steps.push(standIn(unseen.pop() as StreamId));
      if (unseen.at(-1) === id) unseen.pop();
      steps.push(['XADD', idText(id), ...fields]);
      hasEntries = true;
    }
    yield steps;
  }
  yield unseen.toReversed().map(standIn);
  yield* groups.map(groupSteps);
  yield [...deletions, ['XTRIM', 'MAXLEN', String(length)], historyStep(stream)];
}

function historyStep({ lastId, length, counters }: RdbStream): Step {
  if (counters === undefined) return ['XSETID', lastId, 'ENTRIESADDED', String(length)];
  return ['XSETID', lastId, 'MAXDELETEDID', counters.highestDeletedId, 'ENTRIESADDED', counters.added];
}

/**
 * No command sets when a consumer was last seen and active. Entries that `XNACK` has released go to a
 * consumer without a name, from which any other can claim them.
 */
function groupSteps({ name: group, lastId, entriesRead, consumers, pending }: RdbGroup): Step[] {
  return [
    ['XGROUP CREATE', group, lastId, 'ENTRIESREAD', entriesRead ?? '-1'],
    ...consumers.map(({ name }): Step => ['XGROUP CREATECONSUMER', group, name]),
    ...pending.map(({ id, owner, deliveredAtMs, deliveries }) =>
      claimStep(idText(id), { group, consumer: owner?.name ?? '', deliveredAtMs, deliveries }),
    ),
  ];
}
