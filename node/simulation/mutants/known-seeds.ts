/** The seed that last caught each mutant. It is tried first, which usually saves the search. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { MUTANTS } from './mutants.ts';

const FILE = path.join(import.meta.dirname, 'known-seeds.json');

/** Returns the seeds by the name of the mutant. */
export function readKnownSeeds(): Map<string, number> {
  return new Map(Object.entries(JSON.parse(readFileSync(FILE, 'utf8')) as Record<string, number>));
}

/** Leaves out the seeds of mutants that no longer exist. */
export function writeKnownSeeds(seeds: ReadonlyMap<string, number>): void {
  const entries = MUTANTS.map(({ name }) => [name, seeds.get(name)] as const);
  writeFileSync(FILE, `${JSON.stringify(Object.fromEntries(entries), undefined, 2)}\n`);
}
