/**
 * A client's own test suite, against redis-server and against three replicas:
 * `test/client-suites/README.md`.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { REDIS } from '../../node/src/servers/resp/testing/redis-server.ts';
import { CACHE } from '../testing/installation.ts';
import { compare } from './testing/comparison.ts';
import { refusedTests } from './testing/module-failures.ts';
import { SUITES } from './testing/suite-list.ts';
import type { Outcome } from './testing/suite.ts';

const USAGE = `npm run test:clients -- ${[...SUITES.keys()].join('|')} [--gateway] [--only TESTS]

  --gateway      through a gateway
  --only TESTS   only these tests, as for pytest's -k or Ginkgo's --focus`;
/** The arguments of `unshare` that run the following command in a network with only a loopback interface. */
const ISOLATED = ['--map-root-user', '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];

function refuse(problem: string): never {
  console.error(`${problem}\n\n${USAGE}`);
  process.exit(2);
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    gateway: { type: 'boolean', default: false },
    only: { type: 'string' },
    help: { type: 'boolean' },
  },
});
if (values.help === true) {
  console.log(USAGE);
  process.exit(0);
}
if (positionals.length !== 1) refuse('Name one client.');
const [client = ''] = positionals;
const suite = SUITES.get(client) ?? refuse(`There is no suite of "${client}".`);
const hasBaseline = suite.testsModules === undefined;
if (hasBaseline && !existsSync(REDIS))
  refuse(`${REDIS} is missing: install it, or name another in PAXOSKV_TEST_REDIS.`);
if (spawnSync('unshare', [...ISOLATED, 'true'], { stdio: 'inherit' }).status !== 0)
  refuse('Cannot create a network namespace. This needs Linux with user namespaces, `unshare` and `ip`.');

/** Returns undefined if the suite did not run to its end, or if the replicas differ afterwards. */
async function runOn(server: 'redis-server' | 'PaxosKV' | 'gateway'): Promise<Outcome[] | undefined> {
  const directory = path.join(CACHE, 'client-suites/runs', client, server);
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const logFile = path.join(directory, 'log');
  const log = openSync(logFile, 'w');
  console.log(`Running the tests of ${client} on ${server}. The output is in ${logFile}`);
  const program = path.join(import.meta.dirname, 'testing/isolated-run.ts');
  const args = [program, client, server, directory, ...(values.only === undefined ? [] : [values.only])];
  const run = spawn('unshare', [...ISOLATED, process.execPath, ...args], { stdio: ['ignore', log, log] });
  closeSync(log);
  const [code] = (await once(run, 'exit')) as [number | null];
  if (code === 0) return JSON.parse(readFileSync(path.join(directory, 'outcomes.json'), 'utf8')) as Outcome[];
  console.error(`The run on ${server} has failed: see the end of its output.`);
  return undefined;
}

function count(outcomes: readonly Outcome[], wanted: Outcome['result']): number {
  return outcomes.filter(({ result }) => result === wanted).length;
}

await suite.install();
const [onRedis, onPaxosKV] = await Promise.all([
  hasBaseline ? runOn('redis-server') : Promise.resolve([]),
  runOn(values.gateway ? 'gateway' : 'PaxosKV'),
]);
if (onRedis === undefined || onPaxosKV === undefined) process.exit(1);
if (count(hasBaseline ? onRedis : onPaxosKV, 'passed') === 0)
  refuse('No test has passed, so there is nothing to compare.');

const knownFailures = {
  ...(!hasBaseline && refusedTests(onPaxosKV)),
  ...suite.knownFailures,
  ...(values.gateway && suite.gatewayFailures),
};
const { failures, unexplained, skipped, repaired } = compare(onRedis, onPaxosKV, knownFailures);
for (const { name, detail } of unexplained) console.log(`\n✖ ${name}\n${detail}`);
console.log();
for (const { name } of failures) console.log(`Fails: ${name}\n  ${knownFailures[name] ?? 'UNEXPECTED'}`);
for (const { name } of skipped) console.log(`Skips itself only on PaxosKV: ${name}`);
for (const { name } of repaired) console.log(`Passes, so remove it from the known failures: ${name}`);
console.log();
if (hasBaseline)
  console.log(`redis-server passes ${count(onRedis, 'passed')} tests and fails ${count(onRedis, 'failed')}.`);
console.log(
  `PaxosKV passes ${count(onPaxosKV, 'passed')}. ` +
    `${failures.length} fail${hasBaseline ? ' only on PaxosKV' : ''}, ${unexplained.length} of them unexpectedly.`,
);
if (unexplained.length + repaired.length > 0) process.exitCode = 1;
