/**
 * Programs that were written for one server run with their default settings through a gateway, while a shard
 * is split and leaders are killed. See README.md.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LIMITED_REPLICAS, type RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { askOnce } from '../testing/topology.ts';
import {
  type Application,
  inJava,
  inNode,
  JudgingApplication,
  SteadyRequests,
} from './testing/judging-application.ts';
import { GO_APPLICATIONS, installAll, JAVA_LIBRARIES, PYTHON } from './testing/languages.ts';

interface Program extends Application {
  readonly name: string;
  readonly promise: string;
  /** It uses `KEYS` or `SCAN`, which wait from the handover to the end of a split. */
  readonly listsKeys?: boolean;
}

const BROADCASTS = 'delivers each broadcast once, and fetchSockets() finds all clients';

const PROGRAMS: readonly Program[] = [
  {
    name: "Spring's cache",
    promise: 'is empty after clear()',
    listsKeys: true,
    ...inJava(JAVA_LIBRARIES, 'SpringCache.java'),
  },
  { name: 'Keyv', promise: 'reads, deletes and clears many keys', listsKeys: true, ...inNode('keyv.mjs') },
  {
    name: "Django's cache",
    promise: 'reads, deletes and writes many keys',
    language: 'python',
    command: [PYTHON, 'django_batches.py'],
  },
  {
    name: 'go-redis',
    promise: 'runs each pipeline once',
    language: 'go',
    command: [GO_APPLICATIONS, 'pipelines'],
  },
  { name: "Socket.IO's classic adapter", promise: BROADCASTS, ...inNode('socket-io-rooms.mjs', 'classic') },
  { name: "Socket.IO's sharded adapter", promise: BROADCASTS, ...inNode('socket-io-rooms.mjs', 'sharded') },
];

/** As a control, the programs can run through kills of a cluster that has no shards. */
const IS_SHARDED = process.env['PAXOSKV_TEST_UNSHARDED'] !== '1';
/** How often the leader of each shard is killed after the split. */
const ROUNDS = Number(process.env['PAXOSKV_TEST_KILLS'] ?? 2);

const chosen = new RegExp(process.env['PAXOSKV_TEST_PROGRAMS'] ?? '', 'i');
const programs = PROGRAMS.filter(({ name }) => chosen.test(name));
const missing = await installAll(programs.map(({ language }) => language));

/** The replica restarts at once, but the others have to serve without it for a while. */
async function crashLeader(cluster: RealCluster): Promise<void> {
  await cluster.allReady();
  const leader = await cluster.leader();
  await cluster.kill(leader);
  cluster.restart(leader);
}

test('programs behind a gateway, through a split and kills of leaders', async (t) => {
  const cluster = await ShardedCluster.start(t, {
    ...LIMITED_REPLICAS,
    shards: IS_SHARDED ? 1 : 0,
    replicas: 3,
    spawnsSeed: true,
  });
  // The test keeps the handover open for two restarts, which can outlast the default timeout of a `SCAN`.
  const gateway = await RealGateway.start(cluster.shard(0).cluster, { t, args: ['--quorum-timeout=120s'] });
  assert.equal(await askOnce(gateway.port, 'CONFIG SET pipeline-order slot'), '+OK\r\n');
  let phase = 'start';
  const runs = new Map<Program, SteadyRequests>();
  for (const program of programs.filter(({ language }) => missing.get(language) === undefined)) {
    const run = new SteadyRequests(new JudgingApplication(t, program, gateway.port), () => phase);
    runs.set(program, run);
    // They start one after the other, because together they would starve the replicas.
    await run.progress();
  }
  const during = async (name: string, act: () => Promise<void>, isHandedOver = false): Promise<void> => {
    phase = name;
    await act();
    const unhindered = [...runs].filter(([{ listsKeys }]) => !(isHandedOver && listsKeys === true));
    await Promise.all(unhindered.map(([, run]) => run.progress()));
    t.diagnostic(`${name}: over after ${Math.round(process.uptime())} s`);
  };

  if (IS_SHARDED) {
    phase = 'the new shard copies the data';
    const split = await cluster.beginSplit();
    const [source, target] = [split.source.cluster, split.target.cluster];
    await during("the source's leader is killed before the handover", () => crashLeader(source));
    await source.allReady();
    const handOver = async (): Promise<void> => {
      await split.runThrough('give');
      await crashLeader(source);
      await split.runThrough('take');
    };
    await during("the source's leader is killed in the handover", handOver, true);
    await during("the new shard's leader is killed after the handover", () => crashLeader(target), true);
    await during('the split ends', () => split.finish());
  }
  for (let round = 1; round <= ROUNDS; round += 1) {
    for (const [shard, site] of cluster.shards.entries())
      await during(`kill ${round} of the leader of shard ${shard}`, () => crashLeader(site.cluster));
  }

  for (const program of programs) {
    const skip = missing.get(program.language) ?? false;
    await t.test(`${program.name} ${program.promise}`, { skip }, async (each) => {
      each.diagnostic(await (runs.get(program) as SteadyRequests).finish());
    });
  }
  await t.test('only the programs have closed connections', async () => {
    const { text } = await gateway.get('/metrics');
    assert.equal(
      await gateway.metric('closed_connections_total'),
      await gateway.metric('closed_connections_total', 'application'),
      text.match(/^paxoskv_gateway_closed_connections_total.*/gm)?.join('\n'),
    );
  });
});
