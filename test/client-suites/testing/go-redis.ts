/** The Ginkgo suite of go-redis, from its Go module. */
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { REDIS_VERSION } from '../../../node/lib/release.ts';
import { CACHE, runIn, whenChanged } from '../../testing/installation.ts';
import { GO_REDIS_FAILURES } from './module-failures.ts';
import { type Outcome, runTests, type Suite } from './suite.ts';

const MODULE = 'github.com/redis/go-redis/v9@v9.24.1';
const SOURCES = path.join(CACHE, 'client-suites/go-redis');
const PROGRAM = path.join(SOURCES, 'suite.test');

/** The condition under which the suite's setup connects to a cluster, a ring and Sentinels. */
const OTHER_SERVERS = 'if !RECluster {';
/** The files that need such servers, TLS or modules. Ginkgo allows no colon in this pattern. */
const OMITTED_FILES = /\/(osscluster|ring|sentinel|tls|json|search|timeseries|probabilistic|vectorset)[^/]*$/;
/** The tests in other files that need them. */
const OMITTED_TESTS = /cluster races|on ClusterClient|on Ring|connect to failover servers/;

/** It needs `FUNCTION KILL` to end an endless function, which would keep the following tests waiting. */
const ENDLESS_TEST = /Shows function stats/;

/** The part of Ginkgo's JSON report that is needed here. */
interface SpecReport {
  readonly ContainerHierarchyTexts: readonly string[] | null;
  readonly LeafNodeType: string;
  readonly LeafNodeText: string;
  readonly State: string;
  readonly Failure?: {
    readonly Message: string;
    readonly Location: { readonly FileName: string; readonly LineNumber: number };
  };
}

function outcomeOf({ ContainerHierarchyTexts, LeafNodeText, State, Failure }: SpecReport): Outcome {
  const name = [...(ContainerHierarchyTexts ?? []), LeafNodeText].join(' ');
  if (State === 'passed') return { name, result: 'passed', detail: '' };
  if (State === 'skipped' || State === 'pending') return { name, result: 'skipped', detail: '' };
  const detail = `${Failure?.Location.FileName}:${Failure?.Location.LineNumber}\n${Failure?.Message}`;
  return { name, result: 'failed', detail };
}

const HAS_REPLICAS =
  'It expects a server without replicas, and PaxosKV reports that two others have the writes.';
const NO_MASTER = 'PaxosKV cannot become a replica of another server.';

export const GO_REDIS: Suite = {
  knownFailures: {
    'Commands server should Wait': HAS_REPLICAS,
    'Commands server should Wait with a sub-millisecond timeout': HAS_REPLICAS,
    'Commands server should WaitAOF': HAS_REPLICAS,
    'Commands server should SlaveOf': NO_MASTER,
    'Commands server should ReplicaOf': NO_MASTER,
    'Commands keys should Migrate': 'PaxosKV does not have MIGRATE, because the move could not be atomic.',
  },

  async install() {
    await whenChanged(MODULE, SOURCES, async () => {
      rmSync(SOURCES, { recursive: true, force: true });
      mkdirSync(SOURCES, { recursive: true });
      const answer = await runIn(SOURCES, 'go', 'mod', 'download', '-json', MODULE);
      cpSync((JSON.parse(answer) as { Dir: string }).Dir, SOURCES, { recursive: true });
      await runIn(SOURCES, 'chmod', '-R', 'u+w', '.');
      const setup = path.join(SOURCES, 'main_test.go');
      const source = readFileSync(setup, 'utf8');
      assert(source.includes(OTHER_SERVERS), `${setup} does not contain "${OTHER_SERVERS}"`);
      writeFileSync(setup, source.replaceAll(OTHER_SERVERS, 'if false {'));
      await runIn(SOURCES, 'go', 'test', '-c', '-vet=off', '-o', PROGRAM);
    });
  },

  run: (scratch, only) => runGinkgo(scratch, only, `-ginkgo.skip-file=${OMITTED_FILES.source}`),
};

/** These tests choose their protocols themselves. */
export const GO_REDIS_MODULES: Suite = {
  testsModules: true,
  knownFailures: GO_REDIS_FAILURES,
  install: () => GO_REDIS.install(),
  run: (scratch, only) => runGinkgo(scratch, only, '-ginkgo.focus-file=/(json|search)[^/]*$'),
};

async function runGinkgo(scratch: string, only: string | undefined, selection: string): Promise<Outcome[]> {
  const file = path.join(scratch, 'ginkgo.json');
  const args = [
    '-test.run=^TestGinkgoSuite$',
    '-ginkgo.no-color',
    // The order of the tests is random otherwise, and some leave settings behind.
    '-ginkgo.seed=1',
    `-ginkgo.json-report=${file}`,
    selection,
    `-ginkgo.skip=${OMITTED_TESTS.source}|${ENDLESS_TEST.source}`,
    ...(only === undefined ? [] : [`-ginkgo.focus=${only}`]),
  ];
  // The suite skips the tests of later releases than this one.
  const env = { REDIS_VERSION: REDIS_VERSION.split('.', 2).join('.') };
  await runTests(PROGRAM, args, { cwd: SOURCES, env });
  const [{ SpecReports }] = JSON.parse(readFileSync(file, 'utf8')) as [{ SpecReports: SpecReport[] }];
  const outcomes = SpecReports.filter(({ LeafNodeType }) => LeafNodeType === 'It').map(outcomeOf);
  // A few tests have the same name, and are told apart by their order.
  return [...Map.groupBy(outcomes, ({ name }) => name).values()].flatMap((namesakes) =>
    namesakes.map((each, index) => (index === 0 ? each : { ...each, name: `${each.name} (${index + 1})` })),
  );
}
