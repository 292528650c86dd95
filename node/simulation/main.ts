/**
 * `npm run simulate` runs many seeds on all processors, or a single seed with its trace. After a failure, the
 * last line of output names the seed.
 *
 * Each simulated process allocates megabytes of buffers. The V8 options in `package.json` keep them from
 * causing a full garbage collection every few runs, which took 40% of the time of the short runs with
 * standbys.
 */
import { availableParallelism } from 'node:os';
import { HELP_OPTIONS, CommandLine, type OptionSpec, optionsOrExit } from '../lib/cli/command-line.ts';
import { refuseOptionsOfNpm } from '../lib/cli/npm-options.ts';
import { InvalidInput } from '../lib/errors.ts';
import { bundleWorker } from './bundled-worker.ts';
import { runSeeds, type SeedRange } from './seed-pool.ts';
import { replayCommand, type ResultOf, type Subject, SUBJECTS } from './subjects.ts';
import { Totals } from './totals.ts';

const SPECS: readonly OptionSpec[] = [
  { name: 'seeds', value: 'N', help: 'number of seeds', fallback: '500' },
  { name: 'first-seed', value: 'N', help: 'first seed', fallback: '1' },
  { name: 'seed', value: 'N', help: 'run only this seed, and print its trace' },
  {
    name: 'gateways',
    help: 'run only the simulation of gateways (default: replicas and gateways, with a quarter of the seeds for gateways)',
  },
  { name: 'standby', help: 'run the simulation of standby clusters instead' },
  { name: 'shards', help: 'run the simulation of shards instead' },
  { name: 'sharded-gateways', help: 'run the simulation of shards, with gateways in every seed' },
  { name: 'links', help: 'run the simulation of the links between replicas instead' },
  { name: 'threads', value: 'N', help: 'parallel runs (default: one per processor)' },
  { name: 'quiet', help: 'print only the totals' },
  ...HELP_OPTIONS,
];

/** A seed takes about a second of processor time, so a million seeds take days. */
const SEEDS_MAX = 1_000_000;
const THREADS_MAX = 256;
const SEED_MAX = 2 ** 48;
const GATEWAY_SEEDS_SHARE = 0.25;

const LABELS: Readonly<Record<Subject, string>> = {
  replicas: '',
  gateways: ' with gateways',
  standby: ' with standbys',
  shards: ' with shards',
  'sharded-gateways': ' with shards and gateways',
  links: ' of links',
};

interface Options extends SeedRange {
  readonly subject: Subject;
  /** True to run a single seed and print its trace. */
  readonly one: boolean;
  readonly quiet: boolean;
}

/** Throws `InvalidInput`. Returns a string if the help or the version was requested. */
function parse(argv: readonly string[]): Options | string {
  refuseOptionsOfNpm('simulate', SPECS, process.env);
  const line = new CommandLine(SPECS, argv);
  const answer = line.helpOrVersion(
    'paxoskv',
    'Simulates one cluster per seed: npm run simulate -- [options]',
  );
  if (answer !== undefined) return answer;
  const [subject = 'replicas', other] = (
    ['gateways', 'standby', 'shards', 'sharded-gateways', 'links'] as const
  ).filter((name) => line.has(name));
  if (other !== undefined) throw new InvalidInput(`--${other}`, true, `cannot be combined with --${subject}`);
  const one = line.has('seed');
  return {
    first: line.integer(one ? 'seed' : 'first-seed', 0, SEED_MAX),
    count: one ? 1 : line.integer('seeds', 0, SEEDS_MAX),
    threads: line.has('threads')
      ? Math.max(1, line.integer('threads', 0, THREADS_MAX))
      : availableParallelism(),
    subject,
    one,
    quiet: line.has('quiet'),
  };
}

function countsText(counts: Readonly<Record<string, number>>): string {
  return Object.entries(counts)
    .filter(([, count]) => count > 0)
    .map(([kind, count]) => `${kind} ${count}`)
    .join(', ');
}

function summary(subject: Subject, result: ResultOf<Subject>): string {
  if ('counts' in result)
    return `seed ${result.seed} ${result.hash}${LABELS[subject]}: ${countsText(result.counts)}`;
  const faults = countsText({ ...result.faults, ...result.operator });
  return (
    `seed ${result.seed} ${result.hash}: replicas ${result.replicas}, machines ${result.machines}${result.lease ? ', leases' : ''}, ${result.slots} slots, ` +
    `${result.operations} operations (${result.answered} answered, ${result.notDone} not done, ` +
    `${result.unknown} unknown, ${result.checked} checked), ${result.leaderChanges} leaders, ` +
    `${result.network.lost} frames lost, ${faults}`
  );
}

function runOne({ subject, first: seed }: Options): number {
  try {
    console.log(
      summary(
        subject,
        SUBJECTS[subject](seed, (line) => console.log(line)),
      ),
    );
    return 0;
  } catch (error) {
    return fail(subject, seed, error instanceof Error ? (error.stack ?? error.message) : String(error));
  }
}

async function runMany(options: Options): Promise<number> {
  const totals = new Totals();
  const failure = await runSeeds(options, (result) => {
    totals.add(result);
    if (!options.quiet) console.log(summary(options.subject, result));
  });
  console.log(`${totals.runs} runs${LABELS[options.subject]}: ${totals.text}`);
  if (failure !== undefined) return fail(options.subject, failure.seed, failure.text);
  return 0;
}

async function runAll(options: Options): Promise<number> {
  const gateways: Options = {
    ...options,
    subject: 'gateways',
    count: Math.ceil(options.count * GATEWAY_SEEDS_SHARE),
  };
  for (const part of options.subject === 'replicas' ? [options, gateways] : [options]) {
    const code = await runMany(part);
    if (code !== 0) return code;
  }
  console.log(`passed: seeds ${options.first} to ${options.first + options.count - 1}`);
  return 0;
}

function fail(subject: Subject, seed: number, text: string): number {
  console.log(text);
  console.log(`failed: seed ${seed}. To replay it: ${replayCommand(subject, seed)}`);
  return 1;
}

const options = optionsOrExit(() => parse(process.argv.slice(2)));
process.exitCode = options.one ? runOne(options) : await runAll({ ...options, worker: bundleWorker() });
