import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeBatch } from '../../src/codec/command-batch.ts';
import { ArchiverClock } from './archiver-clock.ts';
import type { LogSpan } from './catalog.ts';
import type { LogFile, LogNotes } from './format.ts';

const INTERVAL_MS = 5_000;
const AHEAD_MS = 600_000;
const BALLOT = { round: 1, replica: 1 };

type File = LogNotes & { readonly timeMs: number };

/** Each file has one entry, which was logged just before its end. */
function clockOf(files: readonly File[], onRead = (): void => undefined): ArchiverClock {
  const readLogFile = ({ first: slot, timeMs }: LogSpan): Promise<LogFile> => {
    onRead();
    const value = encodeBatch({ tag: BALLOT, stampMs: timeMs - 1, number: slot, expire: false }, []);
    return Promise.resolve({ ...files[slot], entries: [{ slot, ballot: BALLOT, value }] });
  };
  return new ArchiverClock(
    { readLogFile },
    files.map(({ timeMs }, slot) => ({ first: slot, last: slot, timeMs })),
  );
}

/** The log time jumps ahead in the file that ends at 105 s, and then runs 1% slower. */
function accident(count = 2_000): File[] {
  return Array.from({ length: count }, (_, index) => {
    const leadMs = index <= 20 ? 0 : Math.max(0, AHEAD_MS - (index - 21) * 50);
    return { timeMs: index * INTERVAL_MS + leadMs, leadMs };
  });
}

test('a time of the clock is found before, during and after a lead, by reading a few files', async () => {
  for (const [clockMs, leadMs] of [
    [52_000, 0],
    [100_000, 0],
    [105_000, AHEAD_MS],
    [302_000, AHEAD_MS - 2_000],
    [70_000_000, 0],
  ] as const) {
    let reads = 0;
    const clock = clockOf(accident(20_000), () => void (reads += 1));
    assert.equal(await clock.logTimeAt(clockMs), clockMs + leadMs);
    assert.ok(reads <= 10, `${reads} files were read`);
  }
});

test('a time within the file of a jump is refused only if that leaves a write in doubt', async () => {
  assert.equal(await clockOf(accident()).logTimeAt(102_000), 102_000 + AHEAD_MS);
  await assert.rejects(clockOf(accident()).logTimeAt(104_999), /between \S+01:40\.000Z and \S+01:45\.000Z/);
});

test('a time that the archiver has shown twice means the moment after its correction', async () => {
  const shared = accident().map((file, index) => (index > 20 && index < 30 ? { ...file, leadMs: 0 } : file));
  for (let clockMs = 150_000; clockMs < 800_000; clockMs += INTERVAL_MS)
    assert.equal(await clockOf(shared).logTimeAt(clockMs), shared[clockMs / INTERVAL_MS]?.timeMs);
  assert.equal(await clockOf(shared).logTimeAt(50_000), 50_000);
});

test('a backlog does not lend the lead of its archiving to the time of its entries', async () => {
  const late = { leadMs: AHEAD_MS, isBacklog: true };
  const files = accident().map((file, index) => (index > 10 && index <= 20 ? { ...file, ...late } : file));
  await assert.rejects(clockOf(files).logTimeAt(72_000), /cannot tell which writes/);
});

test('the files of older releases have no lead', async () => {
  const clock = clockOf(accident().map(({ timeMs }) => ({ timeMs })));
  assert.deepEqual(
    [await clock.logTimeAt(300_000), await clock.leadsAround(300_000), await clock.leadAtLogTime(0)],
    [undefined, [], undefined],
  );
});
