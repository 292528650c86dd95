import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FindingTable, senderOf } from './finding-table.ts';

const DAY_MS = 24 * 3_600_000;

function count(table: FindingTable, host: string, script: string, clientName = '', nowMs = 0): void {
  const sender = senderOf({ via: 'redis', user: 'default', clientName, library: '', host });
  table.rowOf({ cause: 'slots', command: 'evalsha', script, call: '' }, sender, nowMs).count += 1;
}

test('a flood from one client neither displaces nor locks out the findings of others', () => {
  const table = new FindingTable(0);
  count(table, 'earlier', 'rare');
  for (let index = 0; index < 5000; index += 1) count(table, 'flood', `s${index}`, `\n${'x'.repeat(500)}`);
  count(table, 'later', 'rare');
  const { findings } = table.report();
  assert.ok(findings.length < 200);
  assert.deepEqual(
    findings.filter(({ script }) => script === 'rare').map(({ host }) => host),
    ['earlier', 'later'],
  );
  assert.equal(
    findings.reduce((sum, each) => sum + each.count, 0),
    5002,
  );
  assert.equal(findings.filter(({ isOverflow }) => isOverflow).length, 1);
  assert.ok(findings.every(({ clientName }) => /^[?x]{0,100}$/.test(clientName)));
});

test('a full table keeps its rows for over a week, and then makes room', () => {
  const table = new FindingTable(0);
  for (let index = 0; index < 5000; index += 1) count(table, `h${index}`, `s${index}`);
  const isListed = (): boolean => table.report().findings.some(({ host }) => host === 'new');
  count(table, 'new', 'new', '', 7 * DAY_MS);
  assert.deepEqual([table.report().findings.length, isListed()], [1025, false]);
  count(table, 'new', 'new', '', 9 * DAY_MS);
  assert.deepEqual([table.report().findings.length, isListed()], [2, true]);
});
