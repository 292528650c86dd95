/** The simulator's quick test, with all the seeds that precede those of `fault-coverage.test.ts`. */
process.env['PAXOSKV_TEST_SEEDS'] ??= '50';
await import('../../node/simulation/simulate.test.ts');
