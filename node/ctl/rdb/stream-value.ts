/** A stream in the RDB format, as the commands that build it. */
import { idText, type StreamId } from '../../src/kv/collections/stream/stream-id.ts';
import type { ByteInput, Cursor } from '../redis/byte-input.ts';
import { claimStep, EMPTY_STREAM, type Step } from '../import/collection-line.ts';
import { damaged, listpackItems, readBytes, readLength, readString, readUnsigned } from './encodings.ts';

/** The layout that added each part. */
const SINCE = { counters: 2, activeTime: 3, producers: 4, released: 5 } as const;

const ID_BYTES = 16;
/** Flags of an entry. */
const DELETED = 1;
const SAME_FIELDS = 2;

interface Block {
  readonly firstId: Buffer;
  readonly listpack: Buffer;
}

/** The groups follow the entries but decide which to add, so the packed stream is held in memory. */
export async function* streamSteps(input: ByteInput, layout: number): AsyncGenerator<Step[]> {
  const blocks = await readList(input, (cursor) => ({
    firstId: readBytes(cursor),
    listpack: readBytes(cursor),
  }));
  const length = await input.read(readLength);
  const history = await input.read((cursor) => readHistory(cursor, layout, length));
  const pending = new Set<StreamId>();
  const groups: Step[][] = [];
  for (let left = await input.read(readLength); left > 0; left -= 1)
    groups.push(await readGroup(input, layout, pending));
  if (layout >= SINCE.producers) await skipProducers(input);

  if (length === 0 && pending.size === 0) yield [EMPTY_STREAM];
  // Only an entry that exists can be claimed: pending ones that were deleted are added for the time being.
  const unseen = [...pending].toSorted().toReversed();
  const deletions: Step[] = [];
  let hasEntries = false;
  const standIn = (id: StreamId): Step => {
    // Those before the first entry are trimmed, which does not count as a deletion.
    if (hasEntries) deletions.push(['XDEL', idText(id)]);
    return ['XADD', idText(id), '', ''];
  };
  for (const block of blocks) {
    const steps: Step[] = [];
    for (const { id, fields } of entriesOf(block)) {
      while ((unseen.at(-1) ?? id) < id) steps.push(standIn(unseen.pop() as StreamId));
      if (unseen.at(-1) === id) unseen.pop();
      steps.push(['XADD', idText(id), ...fields]);
      hasEntries = true;
    }
    yield steps;
  }
  yield unseen.toReversed().map(standIn);
  yield* groups;
  yield [...deletions, ['XTRIM', 'MAXLEN', String(length)], history];
}

async function readList<Item>(input: ByteInput, parse: (cursor: Cursor) => Item): Promise<Item[]> {
  return await input.list(await input.read(readLength), parse);
}

function readIdText(cursor: Cursor): string {
  return `${readUnsigned(cursor)}-${readUnsigned(cursor)}`;
}

function readId(cursor: Cursor): StreamId {
  return cursor.text(ID_BYTES);
}

function readHistory(cursor: Cursor, layout: number, length: number): Step {
  const lastId = readIdText(cursor);
  if (layout < SINCE.counters) return ['XSETID', lastId, 'ENTRIESADDED', String(length)];
  // The id of the first entry.
  readIdText(cursor);
  const [deletedId, added] = [readIdText(cursor), String(readUnsigned(cursor))];
  return ['XSETID', lastId, 'MAXDELETEDID', deletedId, 'ENTRIESADDED', added];
}

/** Adds the ids of its pending entries to `allPending`. */
async function readGroup(input: ByteInput, layout: number, allPending: Set<StreamId>): Promise<Step[]> {
  const group = await input.read(readString);
  const lastId = await input.read(readIdText);
  const read = layout < SINCE.counters ? -1 : BigInt.asIntN(64, BigInt(await input.read(readUnsigned)));
  const steps: Step[] = [['XGROUP CREATE', group, lastId, 'ENTRIESREAD', String(read)]];
  const pending = await readList(input, (cursor) => ({
    id: readId(cursor),
    deliveredAtMs: cursor.integer(8),
    deliveries: String(readUnsigned(cursor)),
  }));
  const owners = new Map<StreamId, string>();
  for (let left = await input.read(readLength); left > 0; left -= 1) {
    const consumer = await input.read(readString);
    // When it was last seen and active: no command sets that.
    await input.read((cursor) => cursor.skip(layout < SINCE.activeTime ? 8 : 16));
    steps.push(['XGROUP CREATECONSUMER', group, consumer]);
    for (const id of await readList(input, readId)) owners.set(id, consumer);
  }
  // Entries that XNACK has released: they go to a consumer without a name, from which any other can claim
  // them.
  if (layout >= SINCE.released) await readList(input, readId);
  for (const { id, ...delivery } of pending) {
    allPending.add(id);
    steps.push(claimStep(idText(id), { group, consumer: owners.get(id) ?? '', ...delivery }));
  }
  return steps;
}

/** What `XADD … IDMP` remembers: two settings, the recent ids of each producer, two counters. */
async function skipProducers(input: ByteInput): Promise<void> {
  await input.list(2, readUnsigned);
  for (let left = await input.read(readLength); left > 0; left -= 1) {
    await input.read(readBytes);
    await readList(input, (cursor) => [readBytes(cursor), readIdText(cursor)]);
  }
  await input.list(2, readUnsigned);
}

/**
 * A block begins with two counts and the names of its first entry's fields. Ids are differences from
 * `firstId`.
 */
function* entriesOf({ firstId, listpack }: Block): Generator<{ id: StreamId; fields: string[] }> {
  if (firstId.length !== ID_BYTES) throw damaged('an id of a stream has a wrong length');
  const items = listpackItems(listpack);
  let at = 2;
  const take = (count: number): string[] => {
    if (count < 0 || at + count > items.length) throw damaged('an entry of a stream is incomplete');
    at += count;
    return items.slice(at - count, at);
  };
  const integer = (): bigint => {
    const [text = ''] = take(1);
    if (!/^-?\d+$/.test(text)) throw damaged('an entry of a stream lacks a number');
    return BigInt(text);
  };
  const names = take(Number(integer()));
  const id = Buffer.alloc(ID_BYTES);
  // A count for reading backwards follows the names and each entry.
  for (at += 1; at < items.length; at += 1) {
    const flags = Number(integer());
    for (const half of [0, 8])
      id.writeBigUInt64BE(BigInt.asUintN(64, firstId.readBigUInt64BE(half) + integer()), half);
    const fields =
      (flags & SAME_FIELDS) === 0
        ? take(2 * Number(integer()))
        : take(names.length).flatMap((value, index) => [names[index] as string, value]);
    if ((flags & DELETED) === 0) yield { id: id.latin1Slice(), fields };
  }
}
