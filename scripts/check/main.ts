/** `npm run gate` and `npm run check`. The first argument says which of them runs. */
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
import { currentRevision, watchSources } from '../../node/simulation/explore/revision.ts';
import { shareCompileCache } from '../compile-cache.ts';
import { GATE } from './gate.ts';
import { LONG_STAGES } from './long-stages.ts';
import { lastSelection, Progress, saveSelection, type Selection } from './progress.ts';
import { RELEASE_CHECK } from './release-check.ts';
import { runStages } from './run-stages.ts';
import { interruptionSignal } from '../stages/shell.ts';

/** Tests derive further seeds from this one by multiplication, and the products must stay exact. */
const SEED_MAX = 1_000_000_000;
const DEFAULT_SEED = 1;

const [script = '', ...argv] = process.argv.slice(2);
const isGate = script === 'gate';
const title = isGate ? 'gate' : 'release check';
/** The stages that decide the result. The long ones run only on request. */
const required = (isGate ? GATE : RELEASE_CHECK).map(({ name }) => name);
const stages = isGate ? GATE : [...RELEASE_CHECK, ...LONG_STAGES];
const names = stages.map(({ name }) => name);
const root = path.join(import.meta.dirname, '../..');
// This is outside of `node_modules`, which a change of the dependencies would delete.
const recordFolder = path.join(root, '.check', script);

const RELEASE_CHECK_SPECS: readonly OptionSpec[] = [
  { name: 'all', help: 'also run the long stages, which take many hours' },
  { name: 'continue', help: 'run the stages of the last run that have not passed at the present commit' },
  { name: 'seed', value: 'N', help: 'the seed of random tests', fallback: String(DEFAULT_SEED) },
];
const SPECS: readonly OptionSpec[] = [
  { name: 'without', value: 'STAGE', help: 'leave out this stage; can be repeated', repeatable: true },
  ...(isGate ? [] : RELEASE_CHECK_SPECS),
  { name: 'list', help: 'list the stages with their commands and requirements' },
  ...HELP_OPTIONS,
];

/** Throws `InvalidInput`. Returns a string if the caller only asked for information. */
function parse(): Selection | string {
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
  if (line.has('all') && line.operands.length > 0)
    throw new InvalidInput('--all', line.operands.join(' '), 'cannot be combined with the names of stages');
  const wanted = line.has('all') ? names : line.operands.length === 0 ? required : line.operands;
  const selected = names.filter((name) => wanted.includes(name) && !without.includes(name));
  if (selected.length === 0) throw new InvalidInput('--without', without, 'must leave at least one stage');
  return { seed: line.has('seed') ? line.integer('seed', 0, SEED_MAX) : DEFAULT_SEED, stages: selected };
}

function lastRun(): Selection {
  if (argv.length > 1) throw new InvalidInput('--continue', argv.join(' '), 'must be the only argument');
  const selection = lastSelection(recordFolder);
  if (selection === undefined)
    throw new InvalidInput('the record of the last run', recordFolder, 'must exist for --continue');
  return selection;
}

function stageList(): string {
  return stages
    .flatMap(({ name, commands, needs = [] }) => [
      name +
        (required.includes(name) ? '' : ' (long)') +
        (needs.length === 0 ? '' : ` (needs ${needs.join(', ')})`),
      ...commands.map((command) => `    ${command}`),
    ])
    .join('\n');
}

const selection = optionsOrExit(parse);
process.chdir(root);
shareCompileCache();
const revision = currentRevision(root);
const settings = { PAXOSKV_TEST_SEED: String(selection.seed), PAXOSKV_TEST_THOROUGH: isGate ? '0' : '1' };
const settingsText = Object.entries(settings)
  .map((pair) => pair.join('='))
  .join(' ');
console.log(`Running the ${title} at ${revision} with ${settingsText}.`);

saveSelection(recordFolder, selection);
const progress = new Progress(recordFolder, revision, selection.seed);
const isContinued = argv.includes('--continue');
// A run of a single stage in between must not make `--continue` forget the other failures.
const selected = names.filter(
  (name) => selection.stages.includes(name) || (isContinued && progress.failedStages.includes(name)),
);
const hasPassed = await runStages({
  stages: stages.filter(({ name }) => selected.includes(name) && !(isContinued && progress.hasPassed(name))),
  stopsAtFailure: isGate,
  environment: settings,
  progress,
  haveSourcesChanged: watchSources(root),
  interruption: interruptionSignal(),
});

console.log(`\n${progress.summaryOf(selected)}\n`);
const missing = [...new Set([...required, ...progress.failedStages])].filter(
  (name) => !progress.hasPassed(name),
);
if (!hasPassed) {
  const next = isGate
    ? 'repeat one stage, run "npm run gate -- STAGE"'
    : 'continue it, run "npm run check -- --continue"';
  console.log(`The ${title} failed at ${revision} with ${settingsText}. To ${next}.`);
  process.exitCode = 1;
} else if (missing.length > 0)
  console.log(`The selected stages passed. These have not passed at ${revision}: ${missing.join(', ')}.`);
else console.log(`The ${title} passed at ${revision}.`);
