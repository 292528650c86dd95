/**
 * Takes one large collection through its life cycle on a real replica, adds a second replica, and reports the
 * longest event loop pauses of both.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { json } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { encodeCommands } from '../../node/lib/redis/encode-commands.ts';
import { allReady, clusterStatus } from '../../node/local/cluster-watch.ts';
import { freePort } from '../../node/lib/net/free-port.ts';
import { freePortBase } from '../../node/local/free-ports.ts';
import { describeEvent } from '../../node/local/messages.ts';
import { REPLICA_PROGRAM, Supervisor } from '../../node/local/supervisor.ts';
import { NO_CREDENTIALS } from '../../node/src/process/options/credential-options.ts';
import type { Addresses } from '../../node/src/paxos/configuration.ts';
import { runTool, until } from '../processes.ts';
import { scattered } from './execute.ts';
import type { Pause } from './loop-probe.ts';
import { type Life, LIVES, STEP_MS_WANTED } from './pauses.ts';

const PAXOSCTL = path.join(import.meta.dirname, '../../node/ctl/main.ts');
const PROBE = new URL('loop-probe.ts', import.meta.url).href;
/** The number of elements per command, except for `XADD`. */
const ELEMENTS = 1_000;
/** Pages are freed after the reply to `DEL` has been sent. */
const FREEING_MS = 5_000;

interface ProbedReplica {
  readonly name: 'leader' | 'new replica';
  readonly supervisor: Supervisor;
  readonly addresses: Addresses;
  readonly probePort: number;
}

export async function measureReplicaPauses(type: string, elements: number): Promise<void> {
  const life = LIVES[type] as Life;
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-bench-'));
  const replicas: ProbedReplica[] = [];
  const rows: Record<string, object> = {};
  const measure = async (what: string, work: () => Promise<unknown>): Promise<void> => {
    await Promise.all(replicas.map(takePauses));
    const startMs = performance.now();
    await work();
    const seconds = Math.round((performance.now() - startMs) / 1_000);
    for (const replica of replicas)
      rows[`${what}: ${replica.name}`] = { seconds, ...summary(await takePauses(replica)) };
  };
  try {
    const leader = await startReplica('leader', directory);
    replicas.push(leader);
    const { redisPort, adminPort } = leader.addresses;
    const ask = (line: string): Promise<string> =>
      runTool('redis-cli', ['-e', '-p', String(redisPort), ...line.split(' ')]);
    const paxosctl = (...args: string[]): Promise<string> =>
      runTool(process.execPath, [PAXOSCTL, ...args, `--endpoints=127.0.0.1:${adminPort}`]);
    await until(
      'PaxosKV is ready',
      async () => allReady(await clusterStatus([leader.addresses])) || undefined,
    );
    await measure(life.add, () => fill(redisPort, life, elements));
    await measure(life.range, () => ask(life.range));
    await measure('snapshot', () => paxosctl('snapshot'));

    const joining = await startReplica('new replica', directory);
    replicas.push(joining);
    const id = await until(
      'the new replica runs',
      async () => (await clusterStatus([joining.addresses]))[0]?.id,
    );
    const address = `127.0.0.1:${joining.addresses.peerPort}`;
    await measure('transfer', () => paxosctl('member', 'add', id, address, '--promote', '--wait=10m'));
    await measure('DEL', () => Promise.all([ask('DEL all'), pause(FREEING_MS)]));
    await paxosctl('verify');
  } finally {
    await Promise.all(replicas.map(({ supervisor }) => supervisor.stop()));
    rmSync(directory, { recursive: true });
  }
  console.table(rows);
}

async function startReplica(name: ProbedReplica['name'], directory: string): Promise<ProbedReplica> {
  const probePort = await freePort();
  const supervisor = new Supervisor(
    {
      replicas: 1,
      directory: path.join(directory, name),
      portBase: await freePortBase(1),
      verbose: false,
      restart: false,
      crashRoute: false,
      access: NO_CREDENTIALS,
      program: REPLICA_PROGRAM,
      join: name !== 'leader',
      environment: { NODE_OPTIONS: `--import=${PROBE}`, LOOP_PROBE_PORT: String(probePort) },
    },
    (event) => {
      if (event.kind === 'died') console.error(describeEvent(event));
    },
  );
  supervisor.start();
  return { name, supervisor, addresses: supervisor.addresses[0] as Addresses, probePort };
}

async function fill(port: number, life: Life, elements: number): Promise<void> {
  const client = spawn('redis-cli', ['-p', String(port), '--pipe'], { stdio: ['pipe', 'ignore', 'inherit'] });
  await Promise.all([once(client, 'exit'), pipeline(additions(life, elements), client.stdin)]);
  assert.equal(client.exitCode, 0, `${life.add} has failed`);
}

function* additions({ add, element }: Life, elements: number): Generator<string> {
  for (let first = 0; first < elements; first += ELEMENTS) {
    const some = Array.from({ length: ELEMENTS }, (_, index) => element(scattered(first + index)));
    yield encodeCommands((add === 'XADD' ? some : [some.flat()]).map((words) => [add, 'all'].concat(words)));
  }
}

async function takePauses({ probePort }: ProbedReplica): Promise<Pause[]> {
  return (await json(connect(probePort, '127.0.0.1'))) as Pause[];
}

function summary(pauses: readonly Pause[]): object {
  const longest = (kind: keyof Pause): number =>
    Math.ceil(pauses.reduce((max, each) => Math.max(max, each[kind]), 0));
  return {
    pauses: pauses.length,
    'longest, ms': longest('processorMs'),
    [`over ${STEP_MS_WANTED} ms`]: pauses.filter(({ processorMs }) => processorMs > STEP_MS_WANTED).length,
    'wall clock, ms': longest('clockMs'),
  };
}
