/**
 * The simulator runs that are part of `npm test`. Each must be long enough and have enough faults to be
 * meaningful.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { THOROUGH_ONLY } from '../lib/testing/thorough.ts';
import { ANSWERS_MIN, runSeed } from './run.ts';
import { cleanRuns } from './testing/clean-runs.ts';

/** A seed takes about a second. `npm test -- test/simulation` runs this file with 50 seeds. */
const SEEDS = Number(process.env['PAXOSKV_TEST_SEEDS'] ?? 3);
const REPEATED = Math.min(3, Math.ceil(SEEDS / 3));

test(`${SEEDS} seeds pass, each is hard, and a seed repeats exactly`, async (t) => {
  const results = await cleanRuns(1, SEEDS);
  assert.deepEqual(
    results.map(({ seed }) => seed),
    Array.from({ length: SEEDS }, (_, index) => index + 1),
  );

  await t.test('a run has 30 virtual seconds, 300 answers, 3 crashes and 2 partitions at least', () => {
    for (const { seed, replicas, virtualMs, answered, faults } of results) {
      assert.ok(virtualMs >= 30_000, `seed ${seed} lasts ${virtualMs} ms`);
      assert.ok(answered >= ANSWERS_MIN, `seed ${seed} has ${answered} answers`);
      assert.ok(faults.crash >= 3, `seed ${seed} has ${faults.crash} crashes`);
      assert.ok(faults.partition >= 2 || replicas === 1, `seed ${seed} has ${faults.partition} partitions`);
    }
  });

  await t.test('the same seed gives the same trace, on whatever thread it runs', async () => {
    // These ran after other seeds the first time, so state that a run leaves behind would show.
    const again = await cleanRuns(SEEDS - REPEATED + 1, REPEATED);
    assert.deepEqual(
      again.map(({ hash }) => hash),
      results.slice(-REPEATED).map(({ hash }) => hash),
    );
    assert.equal(new Set(results.map(({ hash }) => hash)).size, SEEDS);
  });
});

test('a run with documents, scripts and rollbacks agrees with the naive store', THOROUGH_ONLY, () => {
  const { searches } = runSeed(905_935);
  for (const event of ['search in a script', 'indexed write rolled back'] as const)
    assert.ok(searches[event] > 0, `the seed no longer has the event "${event}"; choose another`);
});
