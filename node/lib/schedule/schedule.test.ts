import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseSchedule } from './schedule.ts';

test('a schedule goes by UTC, also in the night in which local clocks change', () => {
  process.env['TZ'] = 'Europe/Berlin';
  const expected = {
    '30 2 * * *': '03-31T02:30',
    '@daily': '04-01T00:00',
    '5/20 * * * *': '03-31T00:05',
    '0 2 * * MON-FRI': '04-01T02:00',
    '0 0 15 * TUE': '04-02T00:00',
  };
  for (const [text, next] of Object.entries(expected)) {
    assert.equal(
      parseSchedule(text).schedule?.(Date.parse('2030-03-31T00:00Z')),
      Date.parse(`2030-${next}Z`),
      text,
    );
  }
});

test('a schedule that is malformed, or never due, is refused', () => {
  for (const text of ['daily', '61 * * * *', '* * *', '0 0 30 2 *', '2130-01-01T00:00:00', '@reboot']) {
    assert.match(parseSchedule(text).rule ?? '', /^must be a cron expression/, text);
  }
});

test('a refusal names the rule that is broken', () => {
  const rules = {
    '0 */48 * * *': 'at most 24',
    '*/90 * * * *': 'at most 60',
    '0 22-2 * * *': 'a range must ascend',
    '0 0 31 2 *': 'no future day',
    '0 24 * * *': 'hour: 24',
  };
  for (const [text, rule] of Object.entries(rules)) assert.ok(parseSchedule(text).rule?.includes(rule), text);
});
