import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseSchedule } from './schedule.ts';

test('a schedule goes by UTC, also in the night in which local clocks change', () => {
  process.env['TZ'] = 'Europe/Berlin';
  const expected = {
    '30 2 * * *': '03-31T02:30',
    '@daily': '04-01T00:00',
    '5/20 * * * *': '03-31T00:05',
    '0 0 15 * TUE': '04-02T00:00',
  };
  for (const [text, next] of Object.entries(expected)) {
    assert.equal(parseSchedule(text)(Date.parse('2030-03-31T00:00Z')), Date.parse(`2030-${next}Z`), text);
  }
});

test('a schedule that is malformed, or never due, is refused', () => {
  for (const text of ['daily', '61 * * * *', '* * *', '0 0 30 2 *', '2130-01-01T00:00:00', '@reboot']) {
    assert.throws(() => parseSchedule(text), /--schedule must be a cron expression/, text);
  }
});
