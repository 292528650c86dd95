import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CommandLine } from '../../lib/cli/command-line.ts';
import { TARGET_OPTIONS, targetOf } from './restore-target.ts';

const timeOf = (text: string): number | undefined =>
  targetOf(new CommandLine(TARGET_OPTIONS, ['--time', text])).timeMs;

test('a time must exist and have a zone', () => {
  for (const text of ['2030-01-31T14:05:00Z', '2030-01-31 15:05:00+01:00', '2030-01-31t14:05:00.000123z']) {
    assert.equal(timeOf(text), Date.UTC(2030, 0, 31, 14, 5));
  }
  for (const text of [
    '2030-01-31T14:05:00',
    '2030-02-30T00:00:00Z',
    '2030-01-31T25:00:00Z',
    '2030-01-31',
    '1',
  ]) {
    assert.throws(() => timeOf(text), /--time must be a date and time with a time zone/);
  }
});
