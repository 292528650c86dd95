import { parseInteger } from '../cli/command-line.ts';

/** The generators of the tests keep their state in 32 bits. */
const SEED_MAX = 2 ** 31 - 1;

/**
 * The seed of all tests with random input. It is fixed by default, so that a rare input does not fail an
 * unrelated change. `npm run check -- --seed N` tries another one.
 */
export const SEED: number = parseInteger(
  'PAXOSKV_TEST_SEED',
  process.env['PAXOSKV_TEST_SEED'] ?? '1',
  0,
  SEED_MAX,
);
