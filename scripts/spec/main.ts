/** `npm run spec`: checks the models of the specification in `spec/`, and their broken variants. */
import { availableParallelism } from 'node:os';
import {
  CommandLine,
  HELP_OPTIONS,
  type OptionSpec,
  optionsOrExit,
} from '../../node/lib/cli/command-line.ts';
import { refuseOptionsOfNpm } from '../../node/lib/cli/npm-options.ts';
import { InvalidInput } from '../../node/lib/errors.ts';
import { checkModels, type ModelOptions, variantName } from './check-models.ts';
import { HANDOVER_MODELS } from './models/handover.ts';
import { LEASE_MODELS } from './models/lease.ts';
import { MULTI_PAXOS_MODELS } from './models/multi-paxos.ts';
import { findJar } from './tlc.ts';

const MODELS = [...MULTI_PAXOS_MODELS, ...LEASE_MODELS, ...HANDOVER_MODELS];

const SPECS: readonly OptionSpec[] = [
  { name: 'only', value: 'TEXT', help: 'only the models and variants whose name contains this text' },
  { name: 'variants', help: 'only the broken variants' },
  { name: 'counterexamples', help: 'print the counterexample of each broken variant' },
  { name: 'seed', value: 'N', help: 'seed of the random behaviours', fallback: '1' },
  { name: 'threads', value: 'N', help: 'number of threads', fallback: String(availableParallelism()) },
  ...HELP_OPTIONS,
];

const SEED_MAX = 2 ** 32;
const THREADS_MAX = 1_024;

/** Returns a text to print if the options ask for one. Throws `InvalidInput`. */
function parse(argv: readonly string[]): ModelOptions | string {
  refuseOptionsOfNpm('spec', SPECS, process.env);
  const line = new CommandLine(SPECS, argv);
  const about = 'Checks the TLA+ specification with TLC: npm run spec -- [options]';
  const answer = line.helpOrVersion('paxoskv', about);
  if (answer !== undefined) return answer;
  const only = line.text('only') ?? '';
  const skipsModels = line.has('variants');
  const candidates = MODELS.filter(({ variants = [] }) => !skipsModels || variants.length > 0);
  const names = candidates.flatMap((model) => [
    model.name,
    ...(model.variants ?? []).map((variant) => variantName(model, variant)),
  ]);
  if (!names.some((name) => name.includes(only))) {
    const models = candidates.map(({ name }) => name).join(', ');
    throw new InvalidInput('--only', only, `must be part of the name of a variant, or of a model: ${models}`);
  }
  return {
    only,
    skipsModels,
    showsCounterexamples: line.has('counterexamples'),
    seed: line.integer('seed', 0, SEED_MAX),
    threads: line.integer('threads', 1, THREADS_MAX),
    jar: findJar(process.env),
  };
}

const failed = await checkModels(
  MODELS,
  optionsOrExit(() => parse(process.argv.slice(2))),
);
console.log(
  failed.length === 0 ? 'All checks have passed.' : `These checks have failed: ${failed.join('; ')}`,
);
process.exitCode = failed.length === 0 ? 0 : 1;
