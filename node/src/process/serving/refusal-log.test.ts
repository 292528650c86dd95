import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RefusalCause } from '../../../lib/admin-api/capacity.ts';
import { RefusalLog } from './refusal-log.ts';

/** Reviews once a second, and returns the lines with the second of each. */
function linesOf(seconds: number, causeAt: (second: number) => RefusalCause | undefined): string[] {
  const lines: string[] = [];
  let second = 0;
  const log = new RefusalLog((name, text) => lines.push(`${second} ${name}: ${text}`));
  for (; second < seconds; second += 1) {
    const cause = causeAt(second);
    log.review(cause && { cause, message: `No ${cause}.` }, second * 1000);
  }
  return lines;
}

const heads = (lines: readonly string[]) => lines.map((line) => line.split(':')[0]);

test('a refusal is logged when it starts, with its remedy, and when it ends', () => {
  const lines = linesOf(300, (second) => (second >= 5 && second < 200 ? 'disk' : undefined));
  assert.deepEqual(heads(lines), ['5 writes-refused', '200 writes-resumed']);
  assert.match(
    lines.join('\n'),
    /No disk\. Reads and deletes still work\. Enlarge the volume.*\n.* for 195 s$/,
  );
});

test('refusals that come and go are one episode, which ends after a minute without one', () => {
  const lines = linesOf(4000, (second) => (second < 3600 && second % 2 === 0 ? 'quota' : undefined));
  assert.deepEqual(heads(lines), [
    '0 writes-refused',
    '1 writes-resumed',
    '2 writes-refused',
    '3659 writes-resumed',
  ]);
});

test('each cause of an episode is logged once', () => {
  const lines = linesOf(100, (second) => (second % 2 === 0 ? 'quota' : 'memory'));
  assert.deepEqual(heads(lines), ['0 writes-refused', '1 writes-refused']);
});
