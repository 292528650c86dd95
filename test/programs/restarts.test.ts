/**
 * Job queues with their default settings work behind a load balancer, while all replicas are restarted in
 * turn. The same programs on Valkey, which closes their connections, are the control. See README.md.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { startRedisProgram } from '../../node/src/servers/resp/testing/redis-server.ts';
import { RealCluster, LIMITED_REPLICAS } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { installAll } from './testing/languages.ts';
import { DEFAULT_QUEUES } from './testing/program-list.ts';
import { ProgramRun } from './testing/program-run.ts';
import { startService } from './testing/service.ts';

/** Each rolling restart stops all three replicas. */
const ROLLS = Number(process.env['PAXOSKV_TEST_RESTARTS'] ?? 20);
const VALKEY = process.env['PAXOSKV_TEST_VALKEY'];
/** The control closes the connections this often, and more often if it has to reproduce an exit. */
const CONTROL_CLOSES_MIN = 3;
const CONTROL_CLOSES_MAX = 60;
/** Only a failing test reaches this timeout. */
const RESTART_MS_MAX = 180_000;
/** This is several times the timeout of the `BRPOP` of Celery and Sidekiq, and includes their heartbeats. */
const OUTAGE_MS = 12_000;
/** Unless jobs are withheld, Celery loses one in about 15 of these disconnections. */
const DISCONNECTIONS = 60;

const missing = await installAll(DEFAULT_QUEUES.map(({ language }) => language));
const skip =
  [...missing.values()].find((reason) => reason !== undefined) ??
  (VALKEY === undefined && 'PAXOSKV_TEST_VALKEY does not name a valkey-server');

/** The programs, behind one load balancer that records the error replies. */
class Queues {
  readonly runs: ProgramRun[] = [];
  readonly errors = new Set<string>();
  isRush = false;

  static async start(t: TestContext, readyPorts: () => readonly number[]): Promise<Queues> {
    const queues = new Queues();
    const port = await startService(t, readyPorts, { onError: (error) => queues.errors.add(error) });
    t.after(() => queues.stop());
    queues.runs.push(...DEFAULT_QUEUES.map((program) => new ProgramRun(program, port, () => queues.isRush)));
    await queues.work();
    return queues;
  }

  /** The names of the programs of which a process has exited. */
  get exited(): Set<string> {
    return new Set(this.runs.filter(({ exits }) => exits > 0).map(({ program }) => program.name));
  }

  async work(): Promise<void> {
    await Promise.all(this.runs.map((run) => run.works()));
  }

  stop(): void {
    for (const run of this.runs) run.stop();
  }
}

async function runControl(t: TestContext, exited: ReadonlySet<string>): Promise<Queues> {
  const port = await startRedisProgram(t, VALKEY as string);
  const control = await Queues.start(t, () => [port]);
  const admin = await RespConnection.open(port);
  control.isRush = true;
  for (let closes = 0; closes < CONTROL_CLOSES_MAX; closes += 1) {
    if (closes >= CONTROL_CLOSES_MIN && [...exited].every((name) => control.exited.has(name))) break;
    assert.match((await admin.ask('CLIENT', 'KILL', 'USER', 'default')) ?? '', /^:[1-9]/);
    await control.work();
  }
  admin.close();
  control.stop();
  return control;
}

/** The servers word the same error differently after its first words. */
function kindOf(error: string): string {
  return error.split(' ', 3).join(' ');
}

test(`job queues with default settings, through ${ROLLS} rolling restarts`, { skip }, async (t) => {
  const cluster = await RealCluster.start(t, 3, LIMITED_REPLICAS);
  let ready = cluster.indexes;
  const queues = await Queues.start(t, () => ready.map((index) => cluster.address(index).redisPort));
  for (let roll = 0; roll < ROLLS; roll += 1) {
    for (const index of cluster.indexes) {
      queues.isRush = true;
      ready = cluster.indexes.filter((other) => other !== index);
      cluster.signal(index, 'SIGTERM');
      assert.equal(await cluster.ended(index), 'exit code 0');
      queues.isRush = false;
      cluster.restart(index);
      await cluster.allReady(RESTART_MS_MAX);
      ready = cluster.indexes;
    }
    await queues.work();
  }
  for (const run of queues.runs) run.endLoad();
  for (const run of queues.runs) {
    const { name, guarantee } = run.program;
    await t.test(`${name} ${guarantee.title}`, async (each) => {
      await run.drain(0);
      each.diagnostic(`${run.figures}; ${guarantee.check(run, ROLLS * cluster.indexes.length)}`);
    });
  }
  await cluster.assertSameState();
  const { exited } = queues;
  const errors = [...queues.errors];

  await t.test('workers survive a short loss of the quorum', async () => {
    const exits = queues.runs.map((run) => run.exits);
    // These restarts move all connections to the replica that remains.
    ready = [0];
    for (const index of [1, 2]) {
      cluster.signal(index, 'SIGTERM');
      await cluster.ended(index);
      cluster.restart(index);
      await cluster.allReady(RESTART_MS_MAX);
    }
    const workOnce = (): Promise<unknown> => Promise.all(queues.runs.map((run) => run.workOnce()));
    await workOnce();
    await cluster.kill(1, 2);
    await pause(OUTAGE_MS);
    for (const index of [1, 2]) cluster.restart(index);
    await cluster.allReady(RESTART_MS_MAX);
    await workOnce();
    for (const [index, run] of queues.runs.entries()) assert.equal(run.exits, exits[index], run.output);
  });
  queues.stop();

  const control = await runControl(t, exited);
  await t.test('the only error replies are those that Valkey also sends, such as NOSCRIPT', (each) => {
    each.diagnostic(`error replies: ${errors.join('; ') || 'none'}`);
    const usual = new Set(Array.from(control.errors, kindOf));
    assert.deepEqual(
      errors.filter((error) => !usual.has(kindOf(error))),
      [],
    );
  });
  await t.test('a process exits only if it also does when Valkey closes its connections', (each) => {
    each.diagnostic(
      `exits: ${[...exited].join() || 'none'}; on Valkey: ${[...control.exited].join() || 'none'}`,
    );
    assert.deepEqual(
      [...exited].filter((name) => !control.exited.has(name)),
      [],
    );
  });
});

test('a busy worker of RQ survives a short loss of the quorum', { skip }, async (t) => {
  const cluster = await RealCluster.start(t, 3, LIMITED_REPLICAS);
  const rq = DEFAULT_QUEUES.find(({ name }) => name === 'RQ') ?? assert.fail('RQ is listed');
  const run = new ProgramRun(rq, cluster.address(0).redisPort, () => true);
  t.after(() => run.stop());
  await run.works();
  await eventually('the worker has a backlog', () => run.answers.length - run.done.length >= 5);
  await cluster.kill(1, 2);
  await pause(OUTAGE_MS);
  for (const index of [1, 2]) cluster.restart(index);
  await cluster.allReady(RESTART_MS_MAX);
  await run.works();
  assert.equal(run.exits, 0, run.output);
  await run.drain(0);
  t.diagnostic(`${run.figures}; ${rq.guarantee.check(run, 1)}`);
});

/** Runs Celery behind a load balancer, and lets `disconnect` close the connections of each port in turn. */
async function disconnectCelery(
  t: TestContext,
  ports: readonly number[],
  disconnect: (index: number) => Promise<void>,
): Promise<void> {
  let ready = ports;
  let isRush = false;
  const port = await startService(t, () => ready, { endDelayMs: 150 });
  const celery = DEFAULT_QUEUES.find(({ name }) => /celery/i.test(name)) ?? assert.fail('Celery is listed');
  const run = new ProgramRun(celery, port, () => isRush);
  t.after(() => run.stop());
  for (let round = 0; round < DISCONNECTIONS; round += 1) {
    await run.works();
    const index = round % ports.length;
    isRush = round % 2 === 1;
    ready = ports.toSpliced(index, 1);
    await disconnect(index);
    isRush = false;
    ready = ports;
  }
  await run.drain(0);
  t.diagnostic(`${run.figures}; ${celery.guarantee.check(run, DISCONNECTIONS)}`);
}

test('Celery loses no job if it learns late that a replica has ended a connection', { skip }, async (t) => {
  const cluster = await RealCluster.start(t, 3, LIMITED_REPLICAS);
  const ports = cluster.addresses.map(({ redisPort }) => redisPort);
  await disconnectCelery(t, ports, async (index) => {
    const url = `http://127.0.0.1:${cluster.address(index).adminPort}/v1/clients/disconnect`;
    const response = await fetch(url, { method: 'POST' });
    assert.equal(response.status, 200, await response.text());
  });
});

test('Celery loses no job if it learns late that a gateway has ended a connection', { skip }, async (t) => {
  const cluster = await RealCluster.start(t, 3, LIMITED_REPLICAS);
  const gateways = await Promise.all([0, 1, 2].map(() => RealGateway.start(cluster, { t })));
  const ports = gateways.map(({ port }) => port);
  await disconnectCelery(t, ports, async (index) => {
    assert.equal(await gateways[index]?.stop(), 0);
    gateways[index] = await RealGateway.start(cluster, { t, port: ports[index] as number });
  });
});
