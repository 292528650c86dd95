/**
 * With no option set in the replicas, the gateway or the clients, job queues lose no job and counters count no
 * request twice, while replicas, the quorum and the gateway fail. See README.md.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { THOROUGH } from '../../node/lib/testing/thorough.ts';
import { RealCluster, LIMITED_REPLICAS } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { AT_MOST_ONCE_COUNTER, missing } from './testing/guarantees.ts';
import { installAll } from './testing/languages.ts';
import { DEFAULT_QUEUES, GATEWAY_PROGRAMS } from './testing/program-list.ts';
import { ProgramRun } from './testing/program-run.ts';

const ROUNDS = THOROUGH ? 10 : 2;
/** The outages span the timeouts of all clients, and those of their first retries. */
const OUTAGE_MS = { min: 2_000, max: 12_000 };
/** The programs send without a pause before a fault, so that it meets requests in flight. */
const RUSH_MS = 250;
/** Only a failing test reaches this timeout. */
const RESTART_MS_MAX = 180_000;

const chosen = new RegExp(process.env['PAXOSKV_TEST_PROGRAMS'] ?? '', 'i');
const programs = GATEWAY_PROGRAMS.filter(({ name }) => chosen.test(name));
const uninstalled = await installAll(programs.map(({ language }) => language));
const skip = [...uninstalled.values()].find((reason) => reason !== undefined) ?? false;

type Fault = readonly [replica: number, signal: 'SIGKILL' | 'SIGTERM' | 'SIGSTOP'];

/** A cluster, its gateway, and the programs that work behind it. */
class Site {
  runs: readonly ProgramRun[];
  gateway: RealGateway;
  readonly cluster: RealCluster;
  #isRush = false;

  constructor(t: TestContext, cluster: RealCluster, gateway: RealGateway) {
    this.cluster = cluster;
    this.gateway = gateway;
    this.runs = programs.map((program) => new ProgramRun(program, gateway.port, () => this.#isRush));
    t.after(() => this.keepOnly([]));
  }

  /** Waits until every program has completed new work. */
  async works(): Promise<void> {
    await Promise.all(this.runs.map((run) => run.works()));
  }

  keepOnly(kept: readonly { readonly name: string }[]): void {
    const isKept = (run: ProgramRun): boolean => kept.some(({ name }) => name === run.program.name);
    for (const run of this.runs) if (!isKept(run)) run.stop();
    this.runs = this.runs.filter(isKept);
  }

  replicaInUse(): number {
    const port = Number(this.gateway.output.match(/(?<=using the replica at \S+:)\d+/g)?.at(-1));
    return this.cluster.addresses.findIndex(({ redisPort }) => redisPort === port);
  }

  async #rush(): Promise<void> {
    this.#isRush = true;
    await pause(RUSH_MS);
    this.#isRush = false;
  }

  /** Sends each signal to its replica, and brings them back when `meanwhile` has ended. */
  async interrupt(faults: readonly Fault[], meanwhile?: () => Promise<void>): Promise<void> {
    const { cluster } = this;
    await this.#rush();
    for (const [index, signal] of faults) cluster.signal(index, signal);
    await meanwhile?.();
    for (const [index, signal] of faults) {
      if (signal === 'SIGSTOP') cluster.signal(index, 'SIGCONT');
      else await cluster.ended(index).then(() => cluster.restart(index));
    }
    await Promise.all([cluster.allReady(RESTART_MS_MAX), this.works()]);
    console.log(`${Math.round(process.uptime())} s: recovered from ${faults.join(' and ')}`);
  }

  async killGateway(t: TestContext): Promise<void> {
    await this.#rush();
    await this.gateway.close();
    this.gateway = await RealGateway.start(this.cluster, { t, port: this.gateway.port });
    await this.works();
  }
}

/** Checks each program in a subtest. Its jobs so far must be done first, although the load continues. */
async function judge(t: TestContext, site: Site, title: string, check: (run: ProgramRun) => string) {
  const accepted = site.runs.map(({ answers }) => [...answers]);
  for (const [index, run] of site.runs.entries()) {
    await t.test(`${run.program.name} ${title}`, async (each) => {
      const answers = accepted[index] ?? [];
      const lost = (): number[] => (isQueue(run) ? missing({ answers, done: run.done }) : []);
      await eventually(
        () => `these jobs are done: ${lost().join(' ')}\n${run.output}`,
        () => lost().length === 0,
      );
      each.diagnostic(`${run.figures}; ${check(run)}`);
    });
  }
}

function isQueue({ program }: ProgramRun): boolean {
  return program.guarantee.lostPerKill !== undefined;
}

/** The jobs that have run so far must all differ. */
function checkRepetitions({ done, output }: ProgramRun): string {
  const repeated = done.filter((number, index) => done.indexOf(number) < index);
  assert.deepEqual(repeated, [], `these jobs were done again: ${repeated.join(' ')}\n${output}`);
  return 'none done again';
}

test('programs with default settings behind a gateway', { skip }, async (t) => {
  const cluster = await RealCluster.start(t, 3, LIMITED_REPLICAS);
  const site = new Site(t, cluster, await RealGateway.start(cluster, { t }));
  await site.works();

  await t.test(
    `${3 * ROUNDS} kills of replicas, ${ROUNDS} stops and ${ROUNDS} frozen leaders`,
    async (phase) => {
      for (let round = 0; round < ROUNDS; round += 1) {
        await site.interrupt([[site.replicaInUse(), 'SIGKILL']]);
        await site.interrupt([[await cluster.leader(), 'SIGKILL']]);
        await site.interrupt([[((await cluster.leader()) + 1) % 3, 'SIGKILL']]);
        await site.interrupt([[site.replicaInUse(), 'SIGTERM']]);
        await site.interrupt([[await cluster.leader(), 'SIGSTOP']], () => site.works());
      }
      await judge(phase, site, 'does everything once, without a failed request or an exit', (run) => {
        assert(run.failures === 0 && run.exits === 0, `${run.figures}\n${run.output}`);
        return isQueue(run) ? checkRepetitions(run) : run.program.guarantee.check(run, 0);
      });
      const { gateway } = site;
      const moves = await gateway.metric('moves_total');
      phase.diagnostic(`${moves} connections moved`);
      assert(moves >= 2 * ROUNDS, 'the faults have met no connections');
      assert.equal(
        await gateway.metric('closed_connections_total'),
        await gateway.metric('closed_connections_total', 'application'),
        'only the programs close connections',
      );
    },
  );

  await t.test(`${ROUNDS} losses of the quorum`, async (phase) => {
    // Huey drops a task that it has received if its next request, a read, times out.
    site.keepOnly(programs.filter(({ name }) => name !== 'Huey'));
    for (let round = 0; round < ROUNDS; round += 1) {
      const outageMs = OUTAGE_MS.min + ((OUTAGE_MS.max - OUTAGE_MS.min) * round) / (ROUNDS - 1);
      // The survivor is the leader in two rounds of three, so it accepts writes that it cannot commit.
      const survivor = ((await cluster.leader()) + (round % 3 === 2 ? 1 : 0)) % 3;
      // A frozen replica restores the quorum, because a restart on a busy machine can outlast the gateway's patience.
      const faults: Fault[] = [
        [(survivor + 1) % 3, 'SIGSTOP'],
        [(survivor + 2) % 3, round % 2 === 0 ? 'SIGKILL' : 'SIGSTOP'],
      ];
      await site.interrupt(faults, () => pause(outageMs));
    }
    await judge(phase, site, 'loses nothing that was acknowledged, and does nothing twice', (run) =>
      isQueue(run) ? checkRepetitions(run) : AT_MOST_ONCE_COUNTER.check(run, 0),
    );
  });

  await t.test(`${ROUNDS} kills of the gateway`, async (phase) => {
    site.keepOnly(DEFAULT_QUEUES);
    for (let round = 0; round < ROUNDS; round += 1) await site.killGateway(t);
    for (const run of site.runs)
      phase.diagnostic(`the recovery of ${run.program.name} has found ${await run.recover(ROUNDS)} jobs`);
    await judge(phase, site, 'loses no job', ({ done }) => `${done.length - new Set(done).size} done again`);
  });

  site.keepOnly([]);
  await cluster.assertSameState();
});
