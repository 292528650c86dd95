import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClientIds } from './client-ids.ts';

const NOW_MS = Date.UTC(2027, 5, 1);
// The low bits of these replica ids are equal.
const MEMBERS = Array.from({ length: 64 }, (_, index) => ({ id: (index + 1) * 1024 }));

function idsOf(ids: ClientIds, id: number, clockMs: number, count: number): number[] {
  return Array.from({ length: count }, () => ids.next({ id, members: MEMBERS }, clockMs));
}

test('the members of the largest cluster assign different ids in the same millisecond', () => {
  const all = MEMBERS.flatMap(({ id }) => idsOf(new ClientIds(), id, NOW_MS, 100));
  assert.equal(new Set(all).size, 6400);
});

test('ids increase when the clock is set back, or when the replica changes its position', () => {
  const ids = new ClientIds();
  const all = [...idsOf(ids, 64 * 1024, NOW_MS, 3), ...idsOf(ids, 1024, NOW_MS - 60_000, 3)];
  assert.ok(all.every((id, index) => id > (all[index - 1] ?? 0)));
});

test('a replica that restarts a second after 3,000 connections assigns higher ids', () => {
  const before = idsOf(new ClientIds(), 1024, NOW_MS, 3000);
  const after = idsOf(new ClientIds(), 1024, NOW_MS + 1000, 1);
  assert.ok(Math.min(...after) > Math.max(...before));
});

test('ids are integers of at most 48 bits above those of earlier releases, even with a wrong clock', () => {
  for (const clockMs of [0, NOW_MS + 0.3, Date.UTC(2200, 0, 1)]) {
    for (const replica of [1024, 2 ** 48 - 1]) {
      const [id = 0] = idsOf(new ClientIds(), replica, clockMs, 1);
      assert.ok(Number.isInteger(id) && id > 2 ** 31 && id < 2 ** 48, String(id));
    }
  }
});

test('ids keep increasing across a restart after the clocks were ahead', () => {
  const aheadMs = NOW_MS + 600_000;
  const [before = Infinity] = idsOf(new ClientIds(), 1024, aheadMs, 1);
  const status = { id: 1024, members: MEMBERS, replication: { timeMs: aheadMs + 1_000 } };
  assert.ok(new ClientIds().next(status, NOW_MS + 1_000) > before);
});
