/** The library for property tests, configured with the seed of this run. Tests import it only from here. */
import { configureGlobal } from 'fast-check';
import { SEED } from './seed.ts';

configureGlobal({ seed: SEED });

export * from 'fast-check';
