/**
 * Redis's own test suite, against the leader of three real replicas and against redis-server:
 * `test/redis-suite/README.md`.
 */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { parseArgs } from 'node:util';
import { REDIS, startRedis } from '../../node/src/servers/resp/testing/redis-server.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { runUnit, type UnitResult } from './run-unit.ts';
import { redisSources } from './source.ts';
import { ISOLATED_UNITS, skipsOf, UNITS } from './units.ts';

const USAGE = `npm run test:redis -- [options] [unit ...]

  --only NAME      only this test; /NAME is a regular expression
  --no-baseline    without redis-server
  --single         against one replica, which is faster
  --gateway        through a gateway
  --sources DIR    unpacked sources of Redis, instead of Debian's source package
  --timeout S      seconds after which a test counts as hung (900)

Units: ${UNITS.map((unit) => path.basename(unit)).join(' ')}`;

function refuse(problem: string): never {
  console.error(`${problem}\n\n${USAGE}`);
  process.exit(2);
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  allowNegative: true,
  options: {
    only: { type: 'string', multiple: true, default: [] },
    baseline: { type: 'boolean', default: true },
    sources: { type: 'string' },
    timeout: { type: 'string', default: '900' },
    single: { type: 'boolean' },
    gateway: { type: 'boolean', default: false },
    help: { type: 'boolean' },
  },
});
if (values.help === true) {
  console.log(USAGE);
  process.exit(0);
}
const named = positionals.map(
  (name) =>
    UNITS.find((unit) => path.basename(unit) === path.basename(name)) ??
    refuse(`There is no unit "${name}".`),
);
const units = named.length > 0 ? named : UNITS;
const timeoutSeconds = Number(values.timeout);
if (!(timeoutSeconds > 0)) refuse(`--timeout is "${values.timeout}": it must be a number above 0.`);
if (values.baseline && !existsSync(REDIS)) refuse(`${REDIS} is missing: install it, or give --no-baseline.`);
const sources = values.sources ?? redisSources();
if (!existsSync(path.join(sources, 'tests/test_helper.tcl'))) refuse(`${sources} holds no tests of Redis.`);

const results: { unit: string; ours: UnitResult; theirs: UnitResult | undefined }[] = [];

async function runOnOneCluster(t: TestContext, group: readonly string[]): Promise<void> {
  const cluster = await RealCluster.start(t, values.single === true ? 1 : 3);
  const { redisPort: leaderPort } = cluster.address(await cluster.leader());
  const port = values.gateway ? (await RealGateway.start(cluster, { t })).port : leaderPort;
  for (const unit of group) {
    // Some units leave limits changed, on which others rely.
    const redisPort = values.baseline ? await startRedis(t) : undefined;
    const run = { sources, unit, only: values.only, timeoutSeconds };
    const skips = [...skipsOf(unit), ...(values.gateway ? skipsOf('gateway') : [])];
    const startMs = performance.now();
    const [ours, theirs] = await Promise.all([
      runUnit({ ...run, port, skips }),
      redisPort === undefined ? undefined : runUnit({ ...run, port: redisPort, skips: [] }),
    ]);
    results.push({ unit, ours, theirs });
    const seconds = Math.round((performance.now() - startMs) / 1000);
    console.log(`${unit}: ${ours.passed} passed, ${ours.failures.length} failed, in ${seconds} s`);
    for (const failure of ours.failures) console.log(failure);
    for (const failure of theirs?.failures ?? []) console.log(`redis-server: ${failure}`);
    if (ours.failures.length > 0) process.exitCode = 1;
  }
  await cluster.assertSameState();
}

function row(name: string, of: typeof results): string {
  const sum = (count: (result: (typeof results)[number]) => number): number =>
    of.reduce((total, result) => total + count(result), 0);
  const cells = [
    values.baseline ? sum(({ theirs }) => theirs?.passed ?? 0) : 'not run',
    sum(({ ours }) => ours.passed),
    sum(({ ours }) => ours.skipped),
    sum(({ ours }) => ours.failures.length),
  ];
  return `| ${name} | ${cells.join(' | ')} |`;
}

const shared = units.filter((unit) => !ISOLATED_UNITS.includes(unit));
const isolated = units.filter((unit) => ISOLATED_UNITS.includes(unit)).map((unit) => [unit]);
for (const group of [shared, ...isolated].filter(({ length }) => length > 0)) {
  await test(`all replicas have the same state after ${group.at(-1)}`, (t) => runOnOneCluster(t, group));
}
process.once('exit', () => {
  console.log(
    '\n| unit | redis-server passes | PaxosKV passes | skips | fails |\n| --- | --- | --- | --- | --- |',
  );
  for (const result of results) console.log(row(result.unit, [result]));
  console.log(row('all', results));
});
