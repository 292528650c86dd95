/** `npm run gate` and `npm run check`. The first argument says which of them runs. */
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import path from 'node:path';
import {
  CommandLine,
  HELP_OPTIONS,
  type OptionSpec,
  optionsOrExit,
} from '../../node/lib/cli/command-line.ts';
import { refuseOptionsOfNpm } from '../../node/lib/cli/npm-options.ts';
import { InvalidInput } from '../../node/lib/errors.ts';
import { suggestion } from '../../node/lib/logging/suggestion.ts';
import { shareCompileCache } from '../compile-cache.ts';
import { GATE } from './gate.ts';
import { hasPassed, loadProgress, type Progress, summaryOf } from './progress.ts';
import { RELEASE_CHECK } from './release-check.ts';
import { runStages } from './run-stages.ts';
import { interruptionSignal } from '../stages/shell.ts';

/** Tests derive further seeds from this one by multiplication, and the products must stay exact. */
const SEED_MAX = 1_000_000_000;
const GATE_SEED = 1;

const [script = '', ...argv] = process.argv.slice(2);
const isGate = script === 'gate';
const title = isGate ? 'gate' : 'release check';
const stages = isGate ? GATE : RELEASE_CHECK;
const names = stages.map(({ name }) => name);
const root = path.join(import.meta.dirname, '../..');
// This is outside of `node_modules`, which a change of the dependencies would delete.
const progressFile = path.join(root, `.check/${script}.json`);

/** The gate has neither option, because it must judge one state of the code with fixed seeds. */
const RELEASE_CHECK_SPECS: readonly OptionSpec[] = [
  { name: 'continue', help: 'run the stages of the last run that have not passed, with the same seed' },
  { name: 'seed', value: 'N', help: 'the seed of random tests (default: a new one)' },
];
const SPECS: readonly OptionSpec[] = [
  { name: 'without', value: 'STAGE', help: 'leave out this stage; can be repeated', repeatable: true },
  ...(isGate ? [] : RELEASE_CHECK_SPECS),
  { name: 'list', help: 'list the stages with their commands and requirements' },
  ...HELP_OPTIONS,
];

/** Throws `InvalidInput`. Returns a string if the caller only asked for information. */
function parse(): Progress | string {
  refuseOptionsOfNpm(script, SPECS, process.env);
  const line = new CommandLine(SPECS, argv, Infinity);
  const answer = line.helpOrVersion(
    'paxoskv',
    `Runs the ${title}: npm run ${script} -- [options] [STAGE ...]`,
  );
  if (answer !== undefined) return answer;
  if (line.has('list')) return stageList();
  if (line.has('continue')) return lastRun();
  const without = line.texts('without');
  const unknown = [...line.operands, ...without].find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw new InvalidInput('stage', unknown, `must be one that --list shows${suggestion(unknown, names)}`);
  const wanted = line.operands.length === 0 ? names : line.operands;
  const selected = names.filter((name) => wanted.includes(name) && !without.includes(name));
  if (selected.length === 0) throw new InvalidInput('--without', without, 'must leave at least one stage');
  const defaultSeed = isGate ? GATE_SEED : randomInt(SEED_MAX);
  return {
    seed: line.has('seed') ? line.integer('seed', 0, SEED_MAX) : defaultSeed,
    stages: selected,
    results: {},
  };
}

function lastRun(): Progress {
  if (argv.length > 1) throw new InvalidInput('--continue', argv.join(' '), 'must be the only argument');
  const progress = loadProgress(progressFile);
  if (progress === undefined)
    throw new InvalidInput('the record of the last run', progressFile, 'must exist for --continue');
  return progress;
}

function stageList(): string {
  return stages
    .flatMap(({ name, commands, needs = [] }) => [
      needs.length === 0 ? name : `${name} (needs ${needs.join(', ')})`,
      ...commands.map((command) => `    ${command}`),
    ])
    .join('\n');
}

const start = optionsOrExit(parse);
process.chdir(root);
shareCompileCache();
const described = spawnSync('git', ['describe', '--always', '--dirty'], { encoding: 'utf8' });
const revision = described.status === 0 ? described.stdout.trim() : 'an unknown commit';
const settings = { PAXOSKV_TEST_SEED: String(start.seed), PAXOSKV_TEST_THOROUGH: isGate ? '0' : '1' };
const settingsText = Object.entries(settings)
  .map((pair) => pair.join('='))
  .join(' ');
console.log(`Running the ${title} at ${revision} with ${settingsText}.`);

const end = await runStages(
  {
    stages,
    stopsAtFailure: isGate,
    environment: settings,
    revision,
    progressFile,
    interruption: interruptionSignal(),
  },
  start,
);

console.log(`\n${summaryOf(end, revision)}\n`);
const omitted = names.filter((name) => !end.stages.includes(name));
if (!end.stages.every((name) => hasPassed(end, name))) {
  const next = isGate
    ? 'repeat one stage, run "npm run gate -- STAGE"'
    : 'continue it, run "npm run check -- --continue"';
  console.log(`The ${title} failed with ${settingsText}. To ${next}.`);
  process.exitCode = 1;
} else if (omitted.length > 0)
  console.log(`The selected stages passed. These were left out: ${omitted.join(', ')}.`);
else console.log(`The ${title} passed.`);
