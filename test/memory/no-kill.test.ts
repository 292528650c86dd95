/**
 * Proves that clients cannot get a replica OOM-killed, under real cgroup limits.
 *
 *     npm test -- test/memory
 *     PAXOSKV_TEST_LIMITS_MIB=256 PAXOSKV_TEST_LOAD_SECONDS=5 npm test -- test/memory
 *
 * The first command tests 256, 512 and 2048 MiB. The second tests one limit, with shorter phases of load.
 */
import { rmSync } from 'node:fs';
import { after, test, type TestContext } from 'node:test';
import { reasonToSkip } from './testing/cgroup.ts';
import { GROWTH_CASES } from './testing/growth-cases.ts';
import { FILLINGS, fillsAllShares } from './testing/all-shares.ts';
import { buildProgram, type Choices, LimitedCluster } from './testing/limited-cluster.ts';
import { RaisedLimit } from './testing/raised-limit.ts';
import { Trial } from './testing/trial.ts';
import { agreesOn, followsResizes, raise } from './testing/resizes.ts';

const MIB = 1024 * 1024;

const limits = (process.env['PAXOSKV_TEST_LIMITS_MIB'] ?? '256,512,2048').split(',').map(Number);
const loadMs = Number(process.env['PAXOSKV_TEST_LOAD_SECONDS'] ?? 30) * 1000;
if (![...limits, loadMs].every((number) => number > 0))
  throw new Error('PAXOSKV_TEST_LIMITS_MIB and PAXOSKV_TEST_LOAD_SECONDS must be positive numbers.');

const skip = reasonToSkip();
let program: string | undefined;
let running: LimitedCluster | undefined;

/** A cgroup would outlive this process. */
async function cleanUp(): Promise<void> {
  await running?.end();
  if (program !== undefined) rmSync(program, { recursive: true, force: true });
}
after(cleanUp);
for (const signal of ['SIGINT', 'SIGTERM'] as const)
  process.on(signal, () => void cleanUp().finally(() => process.exit(1)));

async function startCluster(t: TestContext, limitMib: number, choices?: Choices): Promise<LimitedCluster> {
  program ??= buildProgram();
  const cluster = new LimitedCluster();
  running = cluster;
  t.after(() => cluster.end());
  await cluster.start(program, limitMib * MIB, choices);
  return cluster;
}

function peaksOf({ replicas }: LimitedCluster): string {
  return `peaks of ${replicas.map(({ peakBytes }) => Math.round(peakBytes / MIB)).join(', ')} MiB`;
}

for (const [name, run] of Object.entries(limits.includes(256) ? GROWTH_CASES : {})) {
  test(`at 256 MiB, ${name}`, { skip }, async (t) => {
    const cluster = await startCluster(t, 256);
    // A kill explains any other failure.
    await run(cluster).finally(() => cluster.assertAlive());
    t.diagnostic(peaksOf(cluster));
  });
}

for (const limit of limits.filter((each) => each <= 512))
  for (const [name, filling] of Object.entries(FILLINGS))
    test(`at ${limit} MiB, all shares fit at once beside ${name}`, { skip }, async (t) => {
      const cluster = await startCluster(t, limit, { volumeBytes: 10_240 * MIB });
      await fillsAllShares(cluster, filling).finally(() => cluster.assertAlive());
      t.diagnostic(peaksOf(cluster));
    });

test('the budget ignores a reservation and follows a resized limit', { skip }, async (t) => {
  const cluster = await startCluster(t, 512, { reservedBytes: 128 * MIB });
  await followsResizes(cluster).finally(() => cluster.assertAlive());
});

test(
  'a cluster that is raised from 256 to 512 MiB fills its quota, also under a leader that has restarted',
  { skip },
  async (t) => {
    const cluster = await startCluster(t, 256);
    const raised = new RaisedLimit(cluster);
    await raised.raiseWhenFull(512);
    await raised.exhaustRequests();
    await raised.restartAsLeader(1);
    await agreesOn(cluster, 512, 256);
    await raised.exhaustRequests();
    await raised.fill();
    await raised.exhaustRequests();
    t.diagnostic(peaksOf(cluster));
  },
);

test('a replica that is raised from 256 to 2048 MiB fills its quota', { skip }, async (t) => {
  const cluster = await startCluster(t, 256, { replicas: 1 });
  const raised = new RaisedLimit(cluster);
  await raised.raiseWhenFull(2048);
  await raised.exhaustRequests();
  await raised.fill();
  await raised.exhaustRequests();
  t.diagnostic(peaksOf(cluster));
});

test('all shares fit in the heap of a replica that is raised from 256 to 2048 MiB', { skip }, async (t) => {
  const cluster = await startCluster(t, 256, { replicas: 1, volumeBytes: 10_240 * MIB });
  await raise(cluster, 2048);
  await fillsAllShares(cluster, FILLINGS['small keys'], false).finally(() => cluster.assertAlive());
  t.diagnostic(peaksOf(cluster));
});

test('no replica is killed after its limit has shrunk from 2048 to 512 MiB', { skip }, async (t) => {
  const cluster = await startCluster(t, 2048);
  await agreesOn(cluster, 2048);
  for (const { group } of cluster.replicas) group.resize(512 * MIB);
  await agreesOn(cluster, 512, 2048);
  await new Trial(cluster, (text) => console.log(`shrunk: ${text}`))
    .run(loadMs)
    .finally(() => cluster.assertAlive());
});

for (const limit of limits) {
  test(`no replica is killed under a memory limit of ${limit} MiB`, { skip }, async (t) => {
    const cluster = await startCluster(t, limit);
    const startMs = performance.now();
    const report = (text: string): void => {
      const seconds = Math.round((performance.now() - startMs) / 1000);
      console.log(`${limit} MiB, after ${seconds} s, with ${peaksOf(cluster)}: ${text}`);
    };
    const trial = new Trial(cluster, report);
    try {
      await trial.run(loadMs);
    } finally {
      report('the clients got these replies');
      for (const [outcome, count] of [...trial.outcomes].toSorted(([a], [b]) => a.localeCompare(b)))
        console.log(`${String(count).padStart(10)}  ${outcome}`);
      // A kill explains any other failure.
      cluster.assertAlive();
    }
  });
}
