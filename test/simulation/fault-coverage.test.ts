/** Hundreds of seeds of the simulator, in which every kind of fault happens. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cleanRuns } from '../../node/simulation/testing/clean-runs.ts';
import { Totals } from '../../node/simulation/totals.ts';

/** After the 50 seeds of `simulate.test.ts`. `npm run simulate` runs as many as you like. */
const FIRST_SEED = 51;
const SEEDS = 300;

test(`${SEEDS} seeds pass, and every kind of fault happens`, async (t) => {
  const totals = new Totals();
  for (const result of await cleanRuns(FIRST_SEED, SEEDS)) totals.add(result);
  t.diagnostic(`in ${totals.runs} runs: ${totals.text}`);
  assert.deepEqual(totals.missing, []);
});
