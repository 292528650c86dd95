/**
 * `npm run mutants`: applies each known-bad change to a copy of the sources, and runs seeds until a checker
 * or an assertion detects it. A surviving mutant means that the simulator misses a kind of bug.
 */
import { HELP_OPTIONS, CommandLine, type OptionSpec, optionsOrExit } from '../../lib/cli/command-line.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { refuseOptionsOfNpm } from '../../lib/cli/npm-options.ts';
import { Checkout } from './checkout.ts';
import { Hunter } from './hunter.ts';
import { readKnownSeeds, writeKnownSeeds } from './known-seeds.ts';
import type { Mutant } from './mutant.ts';
import { MUTANTS } from './mutants.ts';

const SPECS: readonly OptionSpec[] = [
  { name: 'seeds', value: 'N', help: 'maximum number of seeds per mutant', fallback: '1000' },
  { name: 'first-seed', value: 'N', help: 'first seed', fallback: '1' },
  { name: 'only', value: 'TEXT', help: 'only mutants whose name contains this text' },
  { name: 'threads', value: 'N', help: 'number of mutants that run in parallel', fallback: '2' },
  { name: 'record', help: 'save the seeds that caught the mutants, which later runs try first' },
  ...HELP_OPTIONS,
];

const SEEDS_MAX = 1_000_000;
const THREADS_MAX = 256;

interface Options {
  readonly seeds: number;
  readonly firstSeed: number;
  readonly threads: number;
  readonly records: boolean;
  readonly mutants: readonly Mutant[];
}

/** Returns a text to print if the options ask for one. Throws `InvalidInput`. */
function parse(argv: readonly string[]): Options | string {
  refuseOptionsOfNpm('mutants', SPECS, process.env);
  const line = new CommandLine(SPECS, argv);
  const about =
    'Adds known bugs to the sources, one at a time, and shows which check detects each: npm run mutants -- [options]';
  const answer = line.helpOrVersion('paxoskv', about);
  if (answer !== undefined) return answer;
  const only = line.text('only') ?? '';
  const mutants = MUTANTS.filter((mutant) => mutant.name.includes(only));
  if (mutants.length === 0) throw new InvalidInput('--only', only, "must be part of a mutant's name");
  return {
    seeds: line.integer('seeds', 1, SEEDS_MAX),
    firstSeed: line.integer('first-seed', 1, SEEDS_MAX),
    threads: line.integer('threads', 1, THREADS_MAX),
    records: line.has('record'),
    mutants,
  };
}

async function main(options: Options): Promise<number> {
  const known = readKnownSeeds();
  const hunter = new Hunter({ first: options.firstSeed, count: options.seeds }, known);
  const waiting = [...options.mutants];
  const survivors: string[] = [];
  let searches = 0;
  const work = async (): Promise<void> => {
    using copy = new Checkout();
    for (let mutant = waiting.shift(); mutant !== undefined; mutant = waiting.shift()) {
      const startedAtMs = performance.now();
      const { runs, witness, seed } = await hunter.hunt(copy, mutant);
      const seconds = ((performance.now() - startedAtMs) / 1000).toFixed(1);
      console.log(row(mutant.name, String(runs), seconds, witness ?? 'not caught'));
      if (witness === undefined) survivors.push(mutant.name);
      if (seed === undefined || seed === known.get(mutant.name)) continue;
      searches += 1;
      known.set(mutant.name, seed);
      if (options.records) writeKnownSeeds(known);
    }
  };
  console.log(row('mutant', 'seeds', 'seconds', 'caught by'));
  await Promise.all(Array.from({ length: Math.min(options.threads, waiting.length) }, work));
  if (searches > 0 && !options.records)
    console.log(`The seeds of ${searches} mutants had to be searched for. To save them, add --record.`);
  console.log(
    survivors.length === 0
      ? `all ${options.mutants.length} mutants are caught`
      : `${survivors.length} of ${options.mutants.length} mutants survive: ${survivors.join(', ')}`,
  );
  return survivors.length === 0 ? 0 : 1;
}

function row(name: string, runs: string, seconds: string, witness: string): string {
  return `${name.padEnd(58)}  ${runs.padStart(5)}  ${seconds.padStart(7)}  ${witness}`;
}

process.exitCode = await main(optionsOrExit(() => parse(process.argv.slice(2))));
