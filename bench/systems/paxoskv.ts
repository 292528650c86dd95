/** Three replicas as `npm start` runs them. */
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { allReady, clusterStatus, leaderOf } from '../../node/local/cluster-watch.ts';
import { freePortBase } from '../../node/local/free-ports.ts';
import { describeEvent } from '../../node/local/messages.ts';
import { addressesOf } from '../../node/local/options.ts';
import type { ReplicaProcessEvent } from '../../node/local/replica-process.ts';
import type { Supervisor, SupervisorOptions } from '../../node/local/supervisor.ts';
import type { Addresses } from '../../node/src/paxos/configuration.ts';
import { TIMING } from '../../node/src/paxos/timing.ts';
import { NO_CREDENTIALS } from '../../node/src/process/options/credential-options.ts';
import { fill } from '../fill.ts';
import { untilWritten } from '../outage.ts';
import type { Placement } from '../placement.ts';
import { until } from '../processes.ts';
import { REDIS_BENCHMARK, runRedisBenchmark } from '../redis-benchmark.ts';
import type { Disturbances, System } from '../system.ts';
import { packageVersion } from '../versions.ts';
import type { ReplicaLaunch } from './launch-replica.ts';
import { ReplicaMetrics } from './replica-metrics.ts';

export const REPLICAS = 3;
const FEW_KEYS = 1_000;
/** Replicas that were suspended report their old leader until their election timers have fired. */
const RESUME_MS = 2 * TIMING.electionMaxMs;
/** A suspension for one turn causes no election, so the replicas only need to exchange heartbeats again. */
const RESUME_AFTER_TURN_MS = 2 * TIMING.heartbeatMs;
export const THIS_CHECKOUT: string = path.join(import.meta.dirname, '../..');
/** Each checkout starts its replicas itself, because the settings of the runtime are part of a release. */
export const SUPERVISOR_FILE = 'node/local/supervisor.ts';
/** As under `npm start`, replicas do not compile their sources again when they restart. */
const COMPILE_CACHE = path.join(THIS_CHECKOUT, 'node_modules/.cache/bench');
const LAUNCH_PROGRAM = path.join(import.meta.dirname, 'launch-replica.ts');
export const INFO_LINE = /^\S+ info /;

interface SupervisorModule {
  readonly Supervisor: typeof Supervisor;
  readonly REPLICA_PROGRAM: string;
}

/** How a cluster differs from that of `npm start`. */
export interface ClusterSetup {
  readonly placement: Placement;
  /** Further options of every replica. */
  readonly options: readonly string[];
  /** The supervisor must know it, because it decides the settings of the allocator. */
  readonly memoryLimit?: string;
}

export function paxoskv(checkout = THIS_CHECKOUT, setup?: ClusterSetup): System {
  const cluster = new Cluster(checkout, setup);
  const limit = setup?.memoryLimit === undefined ? '' : `, a memory limit of ${setup.memoryLimit}`;
  return {
    name: 'paxoskv',
    needs: [REDIS_BENCHMARK],
    setting: `three replicas, ${setup?.options.join(' ') || 'default settings'}${limit}`,
    hasFollowers: true,
    version: () => packageVersion(checkout),
    async start(directory, keys) {
      await cluster.start(directory);
      await fill(cluster.redisPort(await cluster.leader()), keys);
    },
    pids: () => cluster.pids(),
    // The gateways of a cluster in zones would leave its replicas.
    suspension:
      setup === undefined
        ? { suspend: () => cluster.suspend(), resume: () => cluster.resume(RESUME_AFTER_TURN_MS) }
        : undefined,
    async run(load, operations, keys) {
      const leader = await cluster.leader();
      const index = load.at === 'follower' ? followerOf(leader) : leader;
      return await runRedisBenchmark(cluster.redisPort(index), load, operations, keys);
    },
    async redisPorts() {
      await cluster.leader();
      return Array.from({ length: REPLICAS }, (_, index) => cluster.redisPort(index));
    },
    leader: () => cluster.leader(),
    disturbances: () => cluster.disturbances(),
    restart: () => cluster.restart(),
    killLeader: () => cluster.killLeader(),
    stop: () => cluster.stop(),
  };
}

export function otherCheckout(checkout: string, setup?: ClusterSetup): System {
  const system = paxoskv(checkout, setup);
  return { ...system, name: 'against', setting: `${system.setting}, from ${path.basename(checkout)}` };
}

/** A baseline that shows the cost of storing many keys. */
export function paxoskvWithFewKeys(): System {
  const system = paxoskv();
  return {
    ...system,
    name: 'paxoskv_1000_keys',
    setting: `${system.setting}, ${FEW_KEYS} keys`,
    start: (directory) => system.start(directory, FEW_KEYS),
    run: (load, operations, keys) => system.run(load, operations, Math.min(keys, FEW_KEYS)),
  };
}

export function followerOf(leader: number): number {
  return (leader + 1) % REPLICAS;
}

/** Publishes the ports of the replicas, and returns options that start them in their places. */
async function placed(options: SupervisorOptions, setup: ClusterSetup): Promise<SupervisorOptions> {
  const launchers: Record<string, readonly string[]> = {};
  for (let index = 0; index < options.replicas; index += 1) {
    const { host: _host, ...ports } = addressesOf(options.portBase, index);
    await setup.placement.publish(index, Object.values(ports));
    launchers[`--redis-port=${ports.redisPort}`] = setup.placement.launcher(index);
  }
  const launch: ReplicaLaunch = { program: options.program, options: setup.options, launchers };
  const environment = { ...options.environment, PAXOSKV_BENCH_LAUNCH: JSON.stringify(launch) };
  return { ...options, program: LAUNCH_PROGRAM, environment, memoryLimit: setup.memoryLimit };
}

export class Cluster {
  readonly #checkout: string;
  readonly #setup: ClusterSetup | undefined;
  readonly #metrics = new ReplicaMetrics();
  #createSupervisor: (() => Supervisor) | undefined;
  #supervisor: Supervisor | undefined;
  /** What replicas log while they stop, restart or elect a leader is not shown. */
  #isOutage = false;
  /** Their warnings about a suspension are not shown either. */
  #isSuspended = false;
  /** The replica that was killed on purpose. */
  #killed: number | undefined;
  #lost: string | undefined;

  constructor(checkout = THIS_CHECKOUT, setup?: ClusterSetup) {
    this.#checkout = checkout;
    this.#setup = setup;
  }

  get addresses(): readonly Addresses[] {
    return this.#supervisor?.addresses ?? [];
  }

  async start(directory: string, portBase?: number): Promise<void> {
    const file = pathToFileURL(path.join(this.#checkout, SUPERVISOR_FILE));
    const local = (await import(file.href)) as SupervisorModule;
    const usual: SupervisorOptions = {
      replicas: REPLICAS,
      directory,
      portBase: portBase ?? (await freePortBase(REPLICAS)),
      verbose: false,
      restart: true,
      crashRoute: false,
      access: NO_CREDENTIALS,
      program: local.REPLICA_PROGRAM,
      environment: { NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] ?? COMPILE_CACHE },
    };
    const options = this.#setup === undefined ? usual : await placed(usual, this.#setup);
    this.#createSupervisor = () => new local.Supervisor(options, (event) => this.#observe(event));
    this.#startReplicas();
  }

  async restart(): Promise<number> {
    this.#isOutage = true;
    await this.#supervisor?.stop();
    this.#startReplicas();
    const milliseconds = await untilWritten(() => fill(this.redisPort(0), 1));
    await this.leader();
    this.#isOutage = false;
    return milliseconds;
  }

  async killLeader(): Promise<number> {
    const leader = await this.leader();
    this.#isOutage = true;
    this.#killed = leader;
    this.#supervisor?.processes[leader]?.crash();
    const milliseconds = await untilWritten(() => fill(this.redisPort(followerOf(leader)), 1));
    await this.leader();
    this.#isOutage = false;
    this.#killed = undefined;
    return milliseconds;
  }

  /** The index of the leader, once all replicas are ready. */
  async leader(): Promise<number> {
    return await until('PaxosKV is ready', async () => {
      this.#assertNoneLost();
      const status = await clusterStatus(this.addresses);
      return allReady(status) ? leaderOf(status) : undefined;
    });
  }

  redisPort(index: number): number {
    return this.#supervisor?.addresses[index]?.redisPort ?? 0;
  }

  pids(): number[] {
    this.#assertNoneLost();
    return (this.#supervisor?.processes ?? []).flatMap(({ pid }) => (pid === undefined ? [] : [pid]));
  }

  async disturbances(): Promise<Disturbances> {
    return await this.#metrics.disturbances(this.addresses);
  }

  suspend(): void {
    this.#isSuspended = true;
    this.#signal('SIGSTOP');
  }

  /** Resolves when any election that the suspension has caused is over. */
  async resume(waitMs = RESUME_MS): Promise<void> {
    if (!this.#isSuspended) return;
    this.#signal('SIGCONT');
    await pause(waitMs);
    await this.leader();
    this.#isSuspended = false;
  }

  async stop(): Promise<void> {
    this.#isOutage = true;
    this.#signal('SIGCONT');
    await this.#supervisor?.stop();
  }

  #signal(signal: NodeJS.Signals): void {
    for (const { pid } of this.#supervisor?.processes ?? []) if (pid !== undefined) process.kill(pid, signal);
  }

  #startReplicas(): void {
    this.#supervisor = this.#createSupervisor?.();
    this.#supervisor?.start();
  }

  #observe(event: ReplicaProcessEvent): void {
    const text = describeEvent(event);
    if (event.kind === 'died' && event.index !== this.#killed) this.#lost = text;
    const isRoutine = event.kind === 'started' || (event.kind === 'line' && INFO_LINE.test(event.text));
    if (!isRoutine && text !== undefined && !this.#isOutage && !this.#isSuspended) console.error(text);
  }

  /** Throws if a replica has exited unexpectedly, because the cluster's measurements would be invalid. */
  #assertNoneLost(): void {
    if (this.#lost !== undefined) throw new Error(this.#lost);
  }
}
