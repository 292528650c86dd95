import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ArchivedBackup } from '../../lib/admin-api/archive-status.ts';
import * as fc from '../../lib/testing/fast-check.ts';
import { backupsFor, type Catalog, expired, windowsOf } from './catalog.ts';
import { timeText } from '../../lib/cli/output.ts';

/** In these tests, slot n is chosen on day n. */
const DAY_MS = 86_400_000;
const DAYS = Array.from({ length: 40 }, (_, day) => day);

function backupAt(slot: number): ArchivedBackup {
  return {
    name: `${slot}`,
    time: timeText(slot * DAY_MS),
    slot,
    revision: 0,
    keys: 0,
    bytes: 0,
    durationMs: 0,
    requests: [],
  };
}

function interimAt(slot: number): ArchivedBackup {
  return { ...backupAt(slot), requests: ['interim'] };
}

const slots = fc.integer({ min: 1, max: 30 });
/** With gaps, overlaps and empty files. */
const catalogs = fc
  .tuple(fc.uniqueArray(slots, { maxLength: 6 }), fc.array(fc.tuple(slots, fc.nat(6))))
  .map(([backups, files]): Catalog => ({
    backups: backups.toSorted((a, b) => a - b).map(backupAt),
    log: files
      .toSorted(([a], [b]) => a - b)
      .map(([first, count]) => ({ first, last: first + count - 1, timeMs: (first + count - 1) * DAY_MS })),
  }));

function isRestorable(catalog: Catalog, day: number): boolean {
  if (catalog.backups.some(({ slot }) => slot === day)) return true;
  return catalog.log.some(({ first, last }) => first <= day && day <= last) && isRestorable(catalog, day - 1);
}

test('the windows have just the moments to which a backup and every slot behind it lead', async () => {
  await fc.assert(
    fc.property(catalogs, (catalog) => {
      const windows = windowsOf(catalog);
      for (const day of DAYS) {
        const time = timeText(day * DAY_MS);
        assert.equal(
          windows.some(({ from, to }) => from <= time && time <= to),
          isRestorable(catalog, day),
        );
        assert.equal(backupsFor(catalog, day * DAY_MS).length > 0, isRestorable(catalog, day));
      }
    }),
    { numRuns: 300 },
  );
});

test('retention keeps the newest backups, every moment since, and those of the last days', async () => {
  await fc.assert(
    fc.property(catalogs, fc.integer({ min: 1, max: 4 }), fc.nat(10), (catalog, backups, days) => {
      const old = expired(catalog, { backups, days }, Infinity);
      const kept = {
        backups: catalog.backups.filter((each) => !old.backups.includes(each)),
        log: catalog.log.filter((each) => !old.log.includes(each)),
      };
      const newest = catalog.backups.slice(-backups);
      assert.deepEqual(days === 0 ? kept.backups : kept.backups.slice(-backups), newest);
      const since = Math.min(newest[0]?.slot ?? 0, (newest.at(-1)?.slot ?? 0) - days);
      for (const day of DAYS.filter((each) => each >= since))
        assert.equal(isRestorable(kept, day), isRestorable(catalog, day));
      assert.ok(kept.log.every(({ last }) => last >= (kept.backups[0]?.slot ?? 0)));
    }),
    { numRuns: 300 },
  );
});

test('interim backups change nothing about the moments and the other backups that retention keeps', async () => {
  const interimSlots = fc.uniqueArray(slots, { maxLength: 8 });
  await fc.assert(
    fc.property(catalogs, interimSlots, fc.integer({ min: 1, max: 4 }), (regular, interim, backups) => {
      const added = interim
        .filter((slot) => !regular.backups.some((each) => each.slot === slot))
        .map(interimAt);
      const catalog = {
        ...regular,
        backups: [...regular.backups, ...added].toSorted((a, b) => a.slot - b.slot),
      };
      const old = expired(catalog, { backups, days: 0 }, Infinity);
      const kept = {
        backups: catalog.backups.filter((each) => !old.backups.includes(each)),
        log: catalog.log.filter((each) => !old.log.includes(each)),
      };
      const newest = regular.backups.slice(-backups);
      assert.deepEqual(
        kept.backups.filter((each) => !added.includes(each)),
        newest,
      );
      assert.equal(kept.backups.at(-1), catalog.backups.at(-1));
      for (const day of DAYS.filter((each) => each >= (newest[0]?.slot ?? 0)))
        assert.equal(isRestorable(kept, day), isRestorable(catalog, day));
    }),
    { numRuns: 300 },
  );
});

test('only the two newest interim backups stay, and one that ends a gap', () => {
  const backups = [backupAt(1), ...[3, 6, 7, 8, 9].map(interimAt)];
  const log = [
    { first: 2, last: 4, timeMs: 4 * DAY_MS },
    { first: 7, last: 9, timeMs: 9 * DAY_MS },
  ];
  const old = expired({ backups, log }, { backups: 1, days: 0 }, Infinity);
  assert.deepEqual(
    old.backups.map(({ name }) => name),
    ['3', '7'],
  );
});

test('a cluster whose clock has jumped ahead does not expire the backups of the last days', () => {
  const backups = [1, 5, 9, 400].map(backupAt);
  const removed = (days: number): string[] =>
    expired({ backups, log: [] }, { backups: 1, days }, 10 * DAY_MS).backups.map(({ name }) => name);
  assert.deepEqual(removed(3), ['1']);
  assert.deepEqual(removed(0), ['1', '5', '9']);
});
