/**
 * The tests short of Kubernetes, through Node's own runner.
 *
 *     npm test                                     the quick ones: units, properties, some seeds of the simulator, documents
 *     npm run test:cluster                         those that start clusters, browsers and other programs
 *     npm test -- paxos local/options              the files whose path holds one of these, quick or not
 *     npm test -- paxos --test-name-pattern=quorum an argument with a dash goes to `node --test`
 */
import { spawnSync } from 'node:child_process';
import { globSync } from 'node:fs';
import path from 'node:path';

/** Of files at a time. Those that start clusters and browsers starve each other if there are more; quick ones wait for sockets now and then. */
const CONCURRENCY = { clusters: 2, quick: 3 } as const;
/** A hung test must fail by name rather than hang the machine that runs it. */
const TEST_TIMEOUT_MS = 600_000;

/** Tests with a script of their own, such as `npm run test:crd`. */
const APART = /^test.(?:containers|crd|ecosystem|lua-suite|e2e|package|alerts|programs|simulation)\b/;

const root = path.join(import.meta.dirname, '..');
/** Each test file is a process that loads much of the same source: compiled once, it takes half a second less. */
const COMPILE_CACHE = path.join(root, 'node_modules/.cache/compiled');
const wantsClusters = process.argv[2] === '--clusters';
const given = process.argv.slice(wantsClusters ? 3 : 2);
const filters = given.filter((argument) => !argument.startsWith('-'));
const runnerOptions = given.filter((argument) => argument.startsWith('-'));

const files = globSync('{node,operator,test,bench,monitoring}/**/*.test.ts', { cwd: root })
  .filter((file) => !file.includes('node_modules') && !APART.test(file))
  .filter((file) =>
    filters.length === 0
      ? startsClusters(file) === wantsClusters
      : filters.some((filter) => file.includes(filter)),
  )
  .toSorted();

/** What stands beside the sources is quick, but for alerts, which Prometheus judges; so is what only reads the repository. */
function startsClusters(file: string): boolean {
  if (file.startsWith('monitoring/alerts/')) return true;
  return file.startsWith('test/') && !file.startsWith('test/repository/');
}

if (files.length === 0) {
  console.error(`No test file's path holds ${filters.map((filter) => `"${filter}"`).join(' or ')}.`);
  process.exit(1);
}

const runner = spawnSync(
  process.execPath,
  [
    '--test',
    '--test-reporter=spec',
    `--test-concurrency=${files.some(startsClusters) ? CONCURRENCY.clusters : CONCURRENCY.quick}`,
    `--test-timeout=${TEST_TIMEOUT_MS}`,
    ...runnerOptions,
    ...files,
  ],
  { cwd: root, stdio: 'inherit', env: { NODE_COMPILE_CACHE: COMPILE_CACHE, ...process.env } },
);
if (runner.error !== undefined) throw runner.error;
process.exitCode = runner.status ?? 1;
