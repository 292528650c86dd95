/** `npm run spec:traces`: checks that what the consensus core does in the simulator follows the specification. */
import {
  CommandLine,
  HELP_OPTIONS,
  type OptionSpec,
  optionsOrExit,
} from '../../node/lib/cli/command-line.ts';
import { refuseOptionsOfNpm } from '../../node/lib/cli/npm-options.ts';
import { InvalidInput } from '../../node/lib/errors.ts';
import { MUTANTS_OF_CONSENSUS } from '../../node/simulation/mutants/mutants.ts';
import { catchMutants, MUTANT_FIRST_SEEDS, type TraceOptions, validateRuns } from './check-traces.ts';
import { findJar } from './tlc.ts';
import { UNSEEN_MUTANTS } from './unseen-mutants.ts';

const SPECS: readonly OptionSpec[] = [
  { name: 'seeds', value: 'N', help: 'number of seeds, or the most that a mutant gets', fallback: '200' },
  { name: 'first-seed', value: 'N', help: 'first seed', fallback: '1' },
  { name: 'mutants', help: 'expect that a trace of each mutant of consensus is rejected' },
  { name: 'only', value: 'TEXT', help: 'only mutants whose name contains this text' },
  { name: 'threads', value: 'N', help: 'number of TLC processes that run in parallel', fallback: '2' },
  ...HELP_OPTIONS,
];

const SEEDS_MAX = 1_000_000;
const FIRST_SEED_MAX = 2 ** 32;
const THREADS_MAX = 256;

interface Options extends TraceOptions {
  /** Given if mutants are checked. */
  readonly only: string | undefined;
}

/** Returns a text to print if the options ask for one. Throws `InvalidInput`. */
function parse(argv: readonly string[]): Options | string {
  refuseOptionsOfNpm('spec:traces', SPECS, process.env);
  const line = new CommandLine(SPECS, argv);
  const about =
    'Checks runs of the simulator against the TLA+ specification: npm run spec:traces -- [options]';
  const answer = line.helpOrVersion('paxoskv', about);
  if (answer !== undefined) return answer;
  const only = line.text('only') ?? (line.has('mutants') ? '' : undefined);
  if (only !== undefined && !MUTANTS_OF_CONSENSUS.some(({ name }) => name.includes(only)))
    throw new InvalidInput('--only', only, 'must be part of the name of a mutant of consensus');
  return {
    only,
    seeds: line.integer('seeds', 0, SEEDS_MAX),
    firstSeed: line.integer('first-seed', 0, FIRST_SEED_MAX),
    threads: line.integer('threads', 1, THREADS_MAX),
    jar: findJar(process.env),
  };
}

async function checkMutants(only: string, options: TraceOptions): Promise<boolean> {
  // The unchanged code must pass, or else every mutant would be caught by an unrelated fault.
  if (!(await validateRuns({ ...options, seeds: MUTANT_FIRST_SEEDS }))) return false;
  const unseen = new Set(Object.values(UNSEEN_MUTANTS).flat());
  const mutants = MUTANTS_OF_CONSENSUS.filter(({ name }) => name.includes(only) && !unseen.has(name));
  const areCaught = await catchMutants(mutants, options);
  for (const [reason, names] of Object.entries(UNSEEN_MUTANTS)) {
    for (const name of names) if (name.includes(only)) console.log(`It cannot catch "${name}". ${reason}.`);
  }
  return areCaught;
}

const options = optionsOrExit(() => parse(process.argv.slice(2)));
const hasPassed = await (options.only === undefined
  ? validateRuns(options)
  : checkMutants(options.only, options));
process.exitCode = hasPassed ? 0 : 1;
