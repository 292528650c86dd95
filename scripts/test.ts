/**
 * The tests short of Kubernetes, through Node's own runner.
 *
 *     npm test                                     the quick ones: units, properties, some seeds of the simulator, documents
 *     npm run test:cluster                         those that start clusters, browsers and other programs
 *     npm run test:cluster -- --part=1             one part of them: see `test-parts.ts`
 *     npm test -- paxos local/options              the files whose path holds one of these, quick or not
 *     npm test -- paxos --test-reporter=spec       lists every test with its output, not only the failures
 *     npm test -- paxos --test-name-pattern=quorum any other option goes to the process of each test file
 */
import { globSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { run } from 'node:test';
import { dot, junit, spec, tap } from 'node:test/reporters';
import { slowestFirst } from './test-order.ts';
import { filesOfPart, PARTS } from './test-parts.ts';
import summaryReporter from './test-reporter.ts';

/**
 * The number of files that run at a time. One that starts clusters typically uses two thirds of a processor,
 * and the clusters would starve if there were many more. Quick ones often wait for timers and sockets, so it
 * takes more of them to keep the processors busy.
 */
const CONCURRENCY = { clusters: 3, quick: availableParallelism() + 2 } as const;
/** A hung test must fail by name rather than hang the machine that runs it. */
const TEST_TIMEOUT_MS = 600_000;

/** Tests that have their own npm script, such as `npm run test:crd`. */
const APART = /^test.(?:containers|crd|ecosystem|lua-suite|e2e|memory|package|alerts|programs|simulation)\b/;

const REPORTERS = { summary: summaryReporter, spec: new spec(), tap, dot, junit };
/** The options that concern the whole run rather than the process of a file. */
const RUNNER_OPTION = /^--(?:test-reporter|test-concurrency|part)=/;

const root = path.join(import.meta.dirname, '..');
/**
 * Each test file runs in its own process and loads mostly the same sources. The cache saves half a second per
 * file.
 */
const COMPILE_CACHE = path.join(root, 'node_modules/.cache/compiled');
const wantsClusters = process.argv[2] === '--clusters';
const given = process.argv.slice(wantsClusters ? 3 : 2);
const filters = given.filter((argument) => !argument.startsWith('-'));
const options = given.filter((argument) => argument.startsWith('-'));

const matching = globSync('{node,operator,test,bench,monitoring}/**/*.test.ts', { cwd: root })
  .filter((file) => !file.includes('node_modules') && !APART.test(file))
  .filter((file) =>
    filters.length === 0
      ? startsClusters(file) === wantsClusters
      : filters.some((filter) => file.includes(filter)),
  );

/**
 * Tests next to the sources are quick, except the alert tests, which run Prometheus. Tests that only read the
 * repository are also quick.
 */
function startsClusters(file: string): boolean {
  if (file.startsWith('monitoring/alerts/')) return true;
  return file.startsWith('test/') && !file.startsWith('test/repository/');
}

if (matching.length === 0) {
  console.error(`No test file's path contains ${filters.map((filter) => `"${filter}"`).join(' or ')}.`);
  process.exit(1);
}

function optionValue(name: string): string | undefined {
  return options.findLast((option) => option.startsWith(`${name}=`))?.slice(name.length + 1);
}

const part = optionValue('--part');
if (part !== undefined && !(wantsClusters && filters.length === 0 && isPart(Number(part)))) {
  console.error(
    `--part must be a number from 1 to ${PARTS}, in "npm run test:cluster" without paths, but is ${part}`,
  );
  process.exit(1);
}
const files = part === undefined ? matching : filesOfPart(matching, Number(part));

function isPart(number: number): boolean {
  return Number.isInteger(number) && number >= 1 && number <= PARTS;
}

const reporterName = optionValue('--test-reporter') ?? 'summary';
const reporter = Object.entries(REPORTERS).find(([name]) => name === reporterName)?.[1];
if (reporter === undefined) {
  console.error(
    `--test-reporter must be one of ${Object.keys(REPORTERS).join(', ')}, but is ${reporterName}`,
  );
  process.exit(1);
}

process.chdir(root);
process.env['NODE_COMPILE_CACHE'] ??= COMPILE_CACHE;
// `node --test` would sort the files by name.
const events = run({
  files: slowestFirst(files),
  concurrency: Number(
    optionValue('--test-concurrency') ?? CONCURRENCY[files.some(startsClusters) ? 'clusters' : 'quick'],
  ),
  timeout: TEST_TIMEOUT_MS,
  execArgv: options.filter((option) => !RUNNER_OPTION.test(option)),
});
// A run that ends without its summary has failed, too.
process.exitCode = 1;
events.on('test:summary', ({ file, success }) => {
  if (file === undefined && success) process.exitCode = 0;
});
events.compose(reporter).pipe(process.stdout);
