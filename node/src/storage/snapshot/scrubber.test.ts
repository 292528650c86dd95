import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { MemoryFiles } from '../files/memory-files.ts';
import { Scrubber } from './scrubber.ts';

const MIB = 2 ** 20;

/** Scrubs a file of 16 MiB in virtual time. Returns when each piece was read, and what was reported. */
async function scrubbed(
  name: string,
  bytesMin: number,
  durationMs: number,
  { idleRestMs, obsoleteAtMs = Infinity }: { idleRestMs?: number; obsoleteAtMs?: number } = {},
) {
  const files = new MemoryFiles(new Map([['file', new Uint8Array(16 * MIB)]]));
  const reads: { atMs: number; bytes: number }[] = [];
  const findings: string[] = [];
  const timers: { atMs: number; run: () => void }[] = [];
  let nowMs = 0;
  const verify = ({ length }: Uint8Array): void => void reads.push({ atMs: nowMs, bytes: length });
  const damaged = (finding: string): void => void findings.push(finding);
  const isObsolete = (): boolean => nowMs >= obsoleteAtMs;
  const scrubber = new Scrubber({
    files,
    idleRestMs,
    list: () => [{ name, bytesMin, verifier: { verify, finish: () => undefined }, isObsolete, damaged }],
    after: (delayMs, run) => timers.push({ atMs: nowMs + delayMs, run }),
  });
  for (let timer = timers.shift(); timer !== undefined && timer.atMs < durationMs; timer = timers.shift()) {
    nowMs = timer.atMs;
    timer.run();
    await nextTurn();
  }
  scrubber.close();
  return { reads, findings };
}

test('the scrubber reads again and again, at most 8 MiB in a second and a tenth of that on average', async () => {
  const { reads, findings } = await scrubbed('file', 16 * MIB, 90_000);
  const bytesIn = (fromMs: number, toMs: number): number =>
    reads.reduce((sum, { atMs, bytes }) => sum + (atMs >= fromMs && atMs < toMs ? bytes : 0), 0);
  for (const { atMs } of reads) assert.ok(bytesIn(atMs, atMs + 1_000) <= 8 * MIB);
  assert.ok(bytesIn(0, 90_000) >= 3 * 16 * MIB);
  assert.ok(bytesIn(0, 90_000) <= 90 * 0.8 * MIB);
  assert.deepEqual(findings, []);
});

test('the scrubber reports a file that is missing or too short', async () => {
  assert.match((await scrubbed('other', 0, 15_000)).findings.join(), /^it cannot be opened: ENOENT/);
  assert.match((await scrubbed('file', 17 * MIB, 15_000)).findings.join(), /^it was truncated/);
});

test('the rest between two passes grows to its limit', async () => {
  const hourMs = 3_600_000;
  const { reads } = await scrubbed('file', 0, 5 * hourMs, { idleRestMs: hourMs });
  const rests = reads.map(({ atMs }, at) => atMs - (reads[at - 1]?.atMs ?? 0)).filter((ms) => ms > 1_000);
  const seconds = rests.map((ms) => Math.floor(ms / 1_000));
  assert.deepEqual(seconds, [10, 20, 40, 80, 160, 320, 640, 1_280, 2_560, 3_600, 3_600, 3_600]);
});

test('the scrubber stops reading a file that has become obsolete', async () => {
  const { reads, findings } = await scrubbed('file', 0, 15_000, { obsoleteAtMs: 10_100 });
  assert.deepEqual([reads.length, findings], [4, []]);
});
