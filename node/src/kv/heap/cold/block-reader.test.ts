import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BLOCK_IS_MISSING } from './block-reader.ts';
import { ColdTier } from './cold-tier.ts';
import { Arrival, FETCHES_IN_FLIGHT_MAX } from './fetch-queue.ts';
import { RunWriter } from './run-writer.ts';
import type { Run } from './run.ts';
import { Runs } from './runs.ts';
import { MemoryRuns } from './testing/memory-runs.ts';

const BLOCK_BYTES = 1024;
const BLOCKS = 200;

interface Value {
  readonly run: Run;
  readonly place: number;
  readonly position: number;
  readonly text: string;
}

/** Each value has a block of its own. The cache holds 512 blocks. */
function setUp(runCount: number, valueBytes = BLOCK_BYTES, perRun = BLOCKS) {
  const files = new MemoryRuns();
  const memory = { dataBytes: 0 };
  const tier = new ColdTier(files, memory, BLOCK_BYTES);
  tier.reader.onFetched = () => undefined;
  const runs = new Runs(tier);
  const values = Array.from({ length: runCount }, (_run, number) => {
    const run = runs.create();
    const writer = new RunWriter(tier, run);
    const own = Array.from({ length: perRun }, (_value, index): Value => {
      const text = `${number}:${index}:`.padEnd(valueBytes, 'v');
      writer.add(1, Buffer.from(text));
      if (writer.commit()) runs.hold(writer.place, writer.position);
      return { run, place: writer.place, position: writer.position, text };
    });
    runs.seal(run);
    return own;
  });
  const read = ({ run, place, position, text }: Value): void => {
    const { bytes } = tier.locate(run, place, position, 0, text.length);
    assert.equal(bytes.latin1Slice(tier.start, tier.start + text.length), text);
  };
  const readInTurns = (order: readonly Value[]): void => {
    for (const value of order) {
      read(value);
      files.completeReads();
    }
  };
  const fetch = ({ run, place, position }: Value, arrival = new Arrival()): Arrival => {
    tier.fetch(run, place, position, arrival);
    return arrival;
  };
  const first = values[0]?.[0] as Value;
  return { files, memory, tier, runs, values, first, read, readInTurns, fetch };
}

/** A permutation in which neighbours are far apart. */
function scattered<Item>(items: readonly Item[]): Item[] {
  return items.map((_, index) => items[(index * 7_919) % items.length] as Item);
}

for (const direction of ['forwards', 'backwards']) {
  test(`a reader that goes ${direction} waits twice for each run, and takes long reads`, () => {
    const { files, tier, values, readInTurns } = setUp(5);
    readInTurns(direction === 'forwards' ? values.flat() : values.flat().toReversed());
    assert.equal(files.blockingReads, 2 * 5);
    assert(tier.figures.reads < (5 * BLOCKS) / 8, `it took ${tier.figures.reads} reads`);
  });
}

test('a reader that never pauses takes several blocks with each read', () => {
  const { files, values, read } = setUp(5);
  for (const value of values.flat()) read(value);
  assert(files.blockingReads < (5 * BLOCKS) / 8, `it took ${files.blockingReads} reads`);
  assert.equal(files.pendingReads.length, FETCHES_IN_FLIGHT_MAX);
});

test('a reader of many runs at once waits twice for each, and reads no block again', () => {
  const { files, tier, values, readInTurns } = setUp(150, BLOCK_BYTES, 20);
  readInTurns(Array.from({ length: 20 }, (_, index) => values.map((own) => own[index] as Value)).flat());
  assert.equal(files.blockingReads, 2 * 150);
  assert(tier.figures.reads <= 150 * 20);
});

test('a reader of one run at a time, in no order, gets the whole run', () => {
  const { files, values, readInTurns } = setUp(5);
  readInTurns(values.flatMap((own) => scattered(own)));
  assert.equal(files.blockingReads, 8 * 5);
});

test('hardly anything is read ahead of random reads', () => {
  const { tier, values, readInTurns } = setUp(50);
  readInTurns(scattered(values.flat()).slice(0, 1_000));
  assert(tier.figures.reads < 1_200, `it took ${tier.figures.reads} reads`);
});

test('all who wait for a block share one read, and only two reads are in flight', () => {
  const { files, tier, values, first, read, fetch } = setUp(10);
  const wanted = [first, ...values.map((own) => own[0] as Value)];
  const done: Value[] = [];
  for (const value of wanted) fetch(value).onDone = () => done.push(value);
  assert.equal(files.pendingReads.length, FETCHES_IN_FLIGHT_MAX);
  files.completeReads();
  assert.equal(done.length, wanted.length);
  for (const value of wanted) read(value);
  assert.deepEqual([files.blockingReads, tier.figures.reads], [0, 10]);
});

test('an interrupted read finds all blocks of a long value afterwards', () => {
  const { files, tier, first, read } = setUp(1, 100_000, 1);
  tier.reader.interrupting = new Arrival();
  assert.throws(() => read(first), BLOCK_IS_MISSING);
  files.completeReads();
  assert.equal(tier.reader.interrupting.pending, 0);
  read(first);
  assert.equal(files.blockingReads, 0);
});

test('a value that the cache would not keep is read at once', () => {
  const { files, tier, first, read } = setUp(1, 300_000, 1);
  tier.reader.interrupting = new Arrival();
  read(first);
  assert(files.blockingReads > 0);
});

test('a fetch ends although its run is removed, and the cache is freed', () => {
  const { files, tier, runs, values, fetch } = setUp(3);
  const arrival = new Arrival();
  for (const own of values) fetch(own[0] as Value, arrival);
  runs.removeAll();
  tier.tidy();
  files.completeReads();
  assert.equal(arrival.pending, 0);
});

test('a block that arrives after the cache was resized goes into the new one', () => {
  const { files, memory, tier, first, read, fetch } = setUp(1);
  fetch(first);
  memory.dataBytes = 2 ** 24;
  tier.tidy();
  files.completeReads();
  read(first);
  assert.equal(files.blockingReads, 0);
});

test('a damaged block that is fetched is reported when it is needed', () => {
  const { files, first, read, fetch } = setUp(1);
  [...files.files.values()][0]?.[0]?.fill('x', 100, 101);
  const arrival = fetch(first);
  files.completeReads();
  assert.equal(arrival.pending, 0);
  assert.throws(() => read(first), /does not match its checksum/);
});

test('nothing is read ahead into the blocks that a full disk has refused', () => {
  const { files, tier, runs, readInTurns } = setUp(0);
  const run = runs.create();
  const writer = new RunWriter(tier, run);
  const text = 'v'.repeat(BLOCK_BYTES);
  const written: Value[] = [];
  files.admits = () => written.length < 3;
  for (writer.add(1, Buffer.from(text)); writer.commit(); writer.add(1, Buffer.from(text))) {
    runs.hold(writer.place, writer.position);
    written.push({ run, place: writer.place, position: writer.position, text });
  }
  runs.seal(run);
  readInTurns(written);
  assert.deepEqual([run.ends.length, tier.figures.fileBytes], [3, 3 * (8 + BLOCK_BYTES)]);
});

test('work in the background resumes when everything that is read ahead has arrived', () => {
  const { files, tier, values, read } = setUp(1);
  for (const value of values.flat().slice(0, 10)) read(value);
  let resumed = 0;
  tier.reader.afterReadingAhead(() => (resumed += 1));
  assert.deepEqual([resumed, tier.reader.isReadingAhead], [0, true]);
  files.completeReads();
  assert.deepEqual([resumed, tier.reader.isReadingAhead], [1, false]);
});
