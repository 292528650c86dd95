/**
 * `npm run mutants`: applies each known-bad change to a copy of the sources, and runs seeds until a checker
 * or an assertion detects it. A surviving mutant means that the simulator misses a kind of bug.
 */
import { HELP_OPTIONS, CommandLine, type OptionSpec, optionsOrExit } from '../../lib/cli/command-line.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { refuseOptionsOfNpm } from '../../lib/cli/npm-options.ts';
import { runSeeds } from '../seed-pool.ts';
import { Checkout } from './checkout.ts';
import type { Mutant } from './mutant.ts';
import { MUTANTS } from './mutants.ts';
import { passes } from './unit-test.ts';

const SPECS: readonly OptionSpec[] = [
  { name: 'seeds', value: 'N', help: 'maximum number of seeds per mutant', fallback: '1000' },
  { name: 'first-seed', value: 'N', help: 'first seed', fallback: '1' },
  { name: 'only', value: 'TEXT', help: 'only mutants whose name contains this text' },
  { name: 'threads', value: 'N', help: 'number of mutants that run in parallel', fallback: '2' },
  ...HELP_OPTIONS,
];

const SEEDS_MAX = 1_000_000;
const THREADS_MAX = 256;
/** The unchanged copy must pass, or else every mutant would be "caught" by an unrelated failure. */
const CANARY_SEEDS = 40;

interface Options {
  readonly seeds: number;
  readonly firstSeed: number;
  readonly threads: number;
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
    mutants,
  };
}

async function main(options: Options): Promise<number> {
  const original = new Checkout();
  try {
    return await tryAll(original, options);
  } finally {
    original.remove();
  }
}

async function tryAll(original: Checkout, options: Options): Promise<number> {
  // Apply all mutants up front, so that an outdated one fails now rather than after an hour.
  for (const mutant of options.mutants) mutated(original, mutant).remove();
  const canary = { first: options.firstSeed, count: CANARY_SEEDS, threads: options.threads };
  for (const subject of new Set(options.mutants.map((mutant) => mutant.subject ?? 'replicas'))) {
    const failure = await runSeeds({ ...canary, subject, worker: original.worker }, () => undefined);
    if (failure === undefined) continue;
    console.log(`the unchanged sources fail with seed ${failure.seed} (${subject}): ${failure.text}`);
    return 1;
  }
  for (const { seenBy } of options.mutants) {
    if (seenBy === undefined || passes(original, seenBy)) continue;
    console.log(`the unchanged sources fail the test "${seenBy.name}"`);
    return 1;
  }
  console.log(`${'mutant'.padEnd(58)}  seeds  seconds  caught by`);
  const waiting = [...options.mutants];
  const survivors: string[] = [];
  const work = async (): Promise<void> => {
    for (let mutant = waiting.shift(); mutant !== undefined; mutant = waiting.shift()) {
      if (!(await isCaught(original, mutant, options))) survivors.push(mutant.name);
    }
  };
  await Promise.all(Array.from({ length: options.threads }, work));
  console.log(
    survivors.length === 0
      ? `all ${options.mutants.length} mutants are caught`
      : `${survivors.length} of ${options.mutants.length} mutants survive: ${survivors.join(', ')}`,
  );
  return survivors.length === 0 ? 0 : 1;
}

async function isCaught(original: Checkout, mutant: Mutant, options: Options): Promise<boolean> {
  const copy = mutated(original, mutant);
  const startedAtMs = performance.now();
  try {
    const { seeds, witness } = await hunt(copy, mutant, options);
    const seconds = ((performance.now() - startedAtMs) / 1000).toFixed(1);
    console.log(
      `${mutant.name.padEnd(58)}  ${String(seeds).padStart(5)}  ${seconds.padStart(7)}  ${witness ?? 'not caught'}`,
    );
    return witness !== undefined;
  } finally {
    copy.remove();
  }
}

interface Hunt {
  /** The number of seeds that were run. */
  readonly seeds: number;
  /** What detected the mutant, or undefined if it survived. */
  readonly witness: string | undefined;
}

async function hunt(copy: Checkout, mutant: Mutant, options: Options): Promise<Hunt> {
  const { seenBy, subject = 'replicas' } = mutant;
  if (seenBy !== undefined) {
    return { seeds: 0, witness: passes(copy, seenBy) ? undefined : `the test in ${seenBy.file}` };
  }
  const range = { subject, first: options.firstSeed, count: options.seeds, threads: 1, worker: copy.worker };
  const failure = await runSeeds(range, () => undefined);
  return failure === undefined
    ? { seeds: options.seeds, witness: undefined }
    : { seeds: failure.seed - options.firstSeed + 1, witness: firstLine(failure.text) };
}

function mutated(original: Checkout, mutant: Mutant): Checkout {
  const copy = new Checkout(original.folder);
  copy.apply(mutant);
  return copy;
}

/** The first line of a violation, which fits in a table row. */
function firstLine(text: string): string {
  return (text.split('\n')[0] ?? '').slice(0, 110);
}

process.exitCode = await main(optionsOrExit(() => parse(process.argv.slice(2))));
