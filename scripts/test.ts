/**
 * Runs the tests that need no Kubernetes, with the runner of Node.js.
 *
 *     npm test                                  units, properties, documents and some simulator seeds
 *     npm test -- --heavy                       the unit tests that are too slow for that run
 *     npm run test:cluster                      tests that start clusters, browsers and other programs
 *     npm test -- test/durability               the tests of one area
 *     npm test -- test/programs/scale           a long suite, which only its path selects
 *     npm test -- paxos local/options           the files whose path contains one of these words
 *     npm test -- paxos --test-reporter=spec    lists every test with its output, not only the failures
 *     npm test -- paxos --fail-on-skip          fails if a test is skipped, as for a missing program
 *
 * Any other option, such as `--test-name-pattern`, goes to the process of each test file.
 */
import path from 'node:path';
import { run } from 'node:test';
import { dot, junit, spec, tap } from 'node:test/reporters';
import { bundledFile } from '../node/bin/program-file.mjs';
import { shareCompileCache } from './compile-cache.ts';
import { isHeavy, startsClusters, testFiles } from './test-files.ts';
import { grouped } from './test-groups.ts';
import { slowestFirst } from './test-order.ts';
import summaryReporter from './test-reporter.ts';
import { defaultRunOf, selects, settingsFor, whyUnmatched } from './test-suites.ts';

const REPORTERS = { summary: summaryReporter, spec: new spec(), tap, dot, junit };
/** The options that concern the whole run rather than the process of a file. */
const RUNNER_OPTION = /^--(?:test-reporter|test-concurrency)=|^--(?:fail-on-skip|heavy)$/;

const root = path.join(import.meta.dirname, '..');
const wantsClusters = process.argv[2] === '--clusters';
const given = process.argv.slice(wantsClusters ? 3 : 2);
const filters = given.filter((argument) => !argument.startsWith('-'));
const options = given.filter((argument) => argument.startsWith('-'));

const allFiles = testFiles();
const unmatched = filters.find((filter) => !allFiles.some((file) => selects(filter, file)));
if (unmatched !== undefined) {
  console.error(whyUnmatched(unmatched, allFiles));
  process.exit(1);
}
const files = allFiles.filter((file) => {
  if (filters.length > 0) return filters.some((filter) => selects(filter, file));
  if (options.includes('--heavy')) return isHeavy(file);
  return defaultRunOf(file) === (wantsClusters ? 'clusters' : 'quick');
});
const settings = settingsFor(files);

function optionValue(name: string): string | undefined {
  return options.findLast((option) => option.startsWith(`${name}=`))?.slice(name.length + 1);
}

const reporterName = optionValue('--test-reporter') ?? (settings.isVerbose ? 'spec' : 'summary');
const reporter = Object.entries(REPORTERS).find(([name]) => name === reporterName)?.[1];
if (reporter === undefined) {
  console.error(
    `--test-reporter must be one of ${Object.keys(REPORTERS).join(', ')}, but is ${reporterName}`,
  );
  process.exit(1);
}

process.chdir(root);
shareCompileCache();
// Otherwise each of the first test files would build the replica.
if (files.some(startsClusters)) bundledFile('src/main');
// `node --test` would sort the files by name.
const events = run({
  files: filters.length === 0 ? grouped(slowestFirst(files)) : slowestFirst(files),
  concurrency: Number(optionValue('--test-concurrency') ?? settings.concurrency),
  ...(settings.timeoutMs === Infinity ? {} : { timeout: settings.timeoutMs }),
  execArgv: options.filter((option) => !RUNNER_OPTION.test(option)),
});
// A run that ends without its summary has failed, too.
process.exitCode = 1;
const skipped: string[] = [];
if (options.includes('--fail-on-skip')) {
  events.on('test:pass', ({ name, skip }) => {
    if (skip !== undefined) skipped.push(typeof skip === 'string' ? `${name}: ${skip}` : name);
  });
  process.on('exit', () => {
    for (const test of skipped) console.error(`✖ A test was skipped, which --fail-on-skip forbids: ${test}`);
  });
}
events.on('test:summary', ({ file, success }) => {
  if (file === undefined && success && skipped.length === 0) process.exitCode = 0;
});
events.compose(reporter).pipe(process.stdout);
