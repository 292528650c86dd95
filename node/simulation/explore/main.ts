/** `npm run explore` tries new seeds in all simulations for a given time, and resumes where it stopped. */
import { randomInt } from 'node:crypto';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { CommandLine, HELP_OPTIONS, type OptionSpec, optionsOrExit } from '../../lib/cli/command-line.ts';
import { refuseOptionsOfNpm } from '../../lib/cli/npm-options.ts';
import { bundleWorker } from '../bundled-worker.ts';
import { replayCommand } from '../subjects.ts';
import { EMPTY_RECORD, Exploration, type ExplorationRecord, type Trial } from './exploration.ts';
import { explore } from './explore.ts';
import { readRecord, writeRecord } from './record-file.ts';
import { currentRevision } from './revision.ts';

const ROOT = path.join(import.meta.dirname, '../../..');
const RECORD_FILE = path.join(ROOT, '.check/explore.json');
const SPECS: readonly OptionSpec[] = [
  { name: 'minutes', value: 'N', help: 'how long to try seeds', fallback: '10' },
  { name: 'first-seed', value: 'N', help: 'continue at this seed (default: where the last run stopped)' },
  { name: 'threads', value: 'N', help: 'parallel runs (default: one per processor)' },
  ...HELP_OPTIONS,
];
const MINUTES_MAX = 7 * 24 * 60;
const THREADS_MAX = 256;
/** A first run begins at a random seed in this range, above those of the checks. */
const SEEDS = { min: 1_000_000, max: 2 ** 40 };

interface Options {
  readonly minutes: number;
  readonly threads: number;
  readonly firstSeed: number | undefined;
}

/** Throws `InvalidInput`. Returns a string if the help or the version was requested. */
function parse(argv: readonly string[]): Options | string {
  refuseOptionsOfNpm('explore', SPECS, process.env);
  const line = new CommandLine(SPECS, argv);
  return (
    line.helpOrVersion('paxoskv', 'Tries new seeds in all simulations: npm run explore -- [options]') ?? {
      minutes: line.integer('minutes', 1, MINUTES_MAX),
      threads: line.has('threads') ? line.integer('threads', 1, THREADS_MAX) : availableParallelism(),
      firstSeed: line.has('first-seed') ? line.integer('first-seed', 0, SEEDS.max) : undefined,
    }
  );
}

function failureText({ subject, seed }: Trial, text: string): string {
  return `${text.replace(/\n.*/s, '')}\n  To replay it: ${replayCommand(subject, seed)}`;
}

const { minutes, threads, firstSeed } = optionsOrExit(() => parse(process.argv.slice(2)));
const record = (readRecord(RECORD_FILE) ?? EMPTY_RECORD) as ExplorationRecord;
const exploration = new Exploration(
  firstSeed === undefined ? record : { ...record, next: {} },
  firstSeed ?? randomInt(SEEDS.min, SEEDS.max),
  currentRevision(ROOT),
);
const endMs = performance.now() + minutes * 60_000;
await explore(exploration, {
  threads,
  worker: bundleWorker(),
  isOver: () => performance.now() >= endMs,
  onResult: (trial, failure) => {
    writeRecord(RECORD_FILE, exploration.record);
    if (failure !== undefined) console.log(failureText(trial, failure));
  },
});

const { next, failures, formerFailures } = exploration.record;
for (const former of formerFailures.slice(record.formerFailures.length))
  console.log(`This seed passes now, but failed at ${former.revision}: ${failureText(former, former.text)}`);
for (const [subject, { runs }] of exploration.totals)
  console.log(
    `${subject.padEnd(18)}${String(runs).padStart(8)} runs, next seed ${next[subject] ?? 'not chosen'}`,
  );
console.log(
  failures.length === 0
    ? 'No seed has failed in this run.'
    : 'These seeds have failed, and the next run tries them first:',
);
for (const failure of failures) console.log(failureText(failure, failure.text));
process.exitCode = failures.length === 0 ? 0 : 1;
