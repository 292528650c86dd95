/**
 * A cluster for one test, with real processes, a temporary directory and random ports. It is cleaned up
 * however the test ends: the replicas exit with the test's process, and the hooks below remove what a signal
 * would leave behind.
 */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { type AdminAnswer, AdminClient } from '../../node/local/admin-client.ts';
import { EMPTY_FIGURES } from '../../node/lib/admin-api/testing/empty-figures.ts';
import { allReady, leaderOf } from '../../node/local/cluster-watch.ts';
import { freePortBase } from '../../node/local/free-ports.ts';
import type { ReplicaProcessEvent } from '../../node/local/replica-process.ts';
import { REPLICA_PROGRAM, Supervisor } from '../../node/local/supervisor.ts';
import type { Capacity } from '../../node/lib/admin-api/capacity.ts';
import type { Divergence } from '../../node/lib/admin-api/divergence.ts';
import {
  compareBallotTexts,
  parseReplicaStatus,
  type ReplicaStatus,
} from '../../node/lib/admin-api/replica-status.ts';
import { type CredentialFiles, NO_CREDENTIALS } from '../../node/src/process/options/credential-options.ts';
import type { Addresses } from '../../node/src/paxos/configuration.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { hasFailed } from './has-failed.ts';
import { poll } from './poll.ts';

/** Concurrent tests can start dozens of replicas at once. This limit only ends a test that has failed. */
const START_MS_MAX = 120_000;

/** The fields of `/v1/status` that tests use. */
export interface Status extends Capacity {
  readonly id: string;
  readonly cluster: string | null;
  readonly role: string;
  readonly leader: string | null;
  readonly chosen: number;
  readonly applied: number;
  readonly durable: number;
  readonly keys: number;
  readonly digest: { readonly slot: number; readonly value: string };
  /** The agreed cluster version. Older releases do not report it. */
  readonly version?: number;
  readonly uptimeMs: number;
  readonly divergence?: Divergence | null;
  readonly differences?: readonly string[];
  readonly ready: boolean;
  readonly unreadyReasons: readonly string[];
}

/** A port base reserves ten Redis ports. A cluster of up to five replicas leaves the upper half unused. */
const SENTINEL_OFFSET = 5;

const running = new Set<RealCluster>();
process.once('exit', () => {
  for (const cluster of running) cluster.vanish();
});
// The runner terminates a slow file with this signal, which would otherwise skip the handler above.
process.once('SIGTERM', () => process.exit(1));

/** What a test may choose. */
export interface ClusterChoices {
  /** By default, the cluster has no passwords and no TLS. */
  readonly access?: CredentialFiles;
  /** The entry file of the replica program. */
  readonly program?: string;
  /** Where the data directories are created. */
  readonly parent?: string;
  /** An existing directory with data directories, used instead of a new one. It is removed at the end. */
  readonly directory?: string;
  /** The first port, for tests that need particular ports. */
  readonly portBase?: number;
  readonly dataQuota?: string;
  /** It also sets the quota, unless the environment has `PAXOSKV_VOLUME_SIZE`. */
  readonly memoryLimit?: string;
  readonly drainTime?: string;
  readonly loadBalancer?: string;
  /** Opens the Sentinel ports; see `sentinelPort`. */
  readonly sentinel?: { readonly masterName: string; readonly passwordFile?: string };
  /** Whether the consoles may change keys. */
  readonly consoleWrites?: boolean;
  /** Additional environment variables of the replicas. */
  readonly environment?: Readonly<Record<string, string>>;
}

/** Replicas with the smallest memory budget: 16 MiB, which allows 262,144 commands in a transaction. */
export const SMALL_REPLICAS: ClusterChoices = { environment: { NODE_OPTIONS: '--max-old-space-size=128' } };

/** Replicas as in a small cluster on Kubernetes. */
export const LIMITED_REPLICAS = {
  memoryLimit: '512MiB',
  environment: { PAXOSKV_VOLUME_SIZE: '10GiB' },
} as const satisfies ClusterChoices;

/** The replica as separate modules, for tests that patch its classes. Other tests run the bundle. */
export const REPLICA_SOURCE = path.join(import.meta.dirname, '../../node/src/main.ts');

export class RealCluster {
  readonly directory: string;
  readonly addresses: readonly Addresses[];
  readonly #supervisor: Supervisor;
  #client: AdminClient;
  readonly #lines: string[][];
  /** How the latest process of each replica exited, or undefined while it runs. */
  readonly #ends: (string | undefined)[];
  readonly #stopped = new Set<number>();

  /** Starts the replicas and waits until all of them are ready. */
  static async start(t: TestContext, replicas = 3, choices: ClusterChoices = {}): Promise<RealCluster> {
    const cluster = await RealCluster.#begin(t, replicas, choices, false);
    await cluster.allReady(START_MS_MAX);
    return cluster;
  }

  /** Starts unjoined replicas, which wait to be added to a cluster or to be told to bootstrap one. */
  static async startUnjoined(
    t: TestContext,
    replicas: number,
    choices: ClusterChoices = {},
  ): Promise<RealCluster> {
    return await RealCluster.#begin(t, replicas, choices, true);
  }

  static async #begin(
    t: TestContext,
    replicas: number,
    choices: ClusterChoices,
    join: boolean,
  ): Promise<RealCluster> {
    const portBase = choices.portBase ?? (await freePortBase(replicas));
    const cluster = new RealCluster(replicas, portBase, choices, join);
    t.after(() => cluster.end());
    t.after(() => {
      if (hasFailed(t)) console.error(cluster.story());
    });
    cluster.#supervisor.start();
    return cluster;
  }

  private constructor(replicas: number, portBase: number, choices: ClusterChoices, join: boolean) {
    const { access = NO_CREDENTIALS, program = REPLICA_PROGRAM, parent = tmpdir() } = choices;
    const { dataQuota, drainTime, consoleWrites = false } = choices;
    // Tests change their own object between restarts, so it is copied only if necessary.
    const environment =
      choices.memoryLimit === undefined
        ? choices.environment
        : { PAXOSKV_VOLUME_SIZE: '0', ...choices.environment };
    this.#client = new AdminClient(access);
    this.directory = choices.directory ?? mkdtempSync(path.join(parent, 'paxoskv-cluster-'));
    this.#lines = Array.from({ length: replicas }, () => []);
    this.#ends = Array.from({ length: replicas }, () => undefined);
    this.#supervisor = new Supervisor(
      {
        replicas,
        directory: this.directory,
        portBase,
        verbose: false,
        restart: false,
        crashRoute: false,
        consoleWrites,
        access,
        program,
        dataQuota,
        drainTime,
        memoryLimit: choices.memoryLimit,
        loadBalancer: choices.loadBalancer,
        sentinel: choices.sentinel && {
          passwordFile: undefined,
          ...choices.sentinel,
          port: portBase + SENTINEL_OFFSET,
        },
        environment,
        join,
      },
      (event) => this.#observe(event),
    );
    this.addresses = this.#supervisor.addresses;
    running.add(this);
  }

  get indexes(): number[] {
    return [...this.addresses.keys()];
  }

  address(index: number): Addresses {
    const found = this.addresses[index];
    assert(found !== undefined, `there is no replica ${index}`);
    return found;
  }

  sentinelPort(index: number): number {
    return this.address(index).redisPort + SENTINEL_OFFSET;
  }

  directoryOf(index: number): string {
    return path.join(this.directory, `replica-${index}`);
  }

  /** The replica's output, across all restarts. */
  lines(index: number): readonly string[] {
    return this.#lines[index] ?? [];
  }

  // --- Processes --------------------------------------------------------------------------------

  pid(index: number): number {
    const pid = this.#supervisor.processes[index]?.pid;
    assert(pid !== undefined, `replica ${index} does not run: ${this.#ends[index]}`);
    return pid;
  }

  isRunning(index: number): boolean {
    return this.#supervisor.processes[index]?.pid !== undefined;
  }

  /** Restarts a replica that has exited. It is not ready yet when this returns. */
  restart(index: number): void {
    this.#ends[index] = undefined;
    this.#supervisor.processes[index]?.start();
  }

  /**
   * Like `restart`, with other credentials. From now on this object uses them for all replicas, and falls
   * back to plaintext for those without TLS.
   */
  restartWith(index: number, access: CredentialFiles, program = REPLICA_PROGRAM): void {
    this.#supervisor.reconfigure(index, { access, program });
    if (access.tls !== undefined)
      this.administerWith({ ...access, tls: { ...access.tls, allowsPlaintext: true } });
    this.restart(index);
  }

  /** From now on, this object shows these credentials to the admin ports. */
  administerWith(access: CredentialFiles): void {
    this.#client = new AdminClient(access);
  }

  /** Like `restart`, and names all replicas to this one: with `--peers`, or in the file of a supervisor. */
  restartNamingPeers(index: number, how: 'option' | 'file'): void {
    this.#supervisor.reconfigure(index, { join: how === 'file' });
    this.restart(index);
  }

  /** Sends SIGKILL, and waits until the processes have exited. */
  async kill(...indexes: readonly number[]): Promise<void> {
    for (const index of indexes) this.signal(index, 'SIGKILL');
    for (const index of indexes) await this.ended(index);
  }

  signal(index: number, signal: 'SIGKILL' | 'SIGTERM' | 'SIGSTOP' | 'SIGCONT'): void {
    if (signal === 'SIGSTOP') this.#stopped.add(index);
    if (signal === 'SIGCONT') this.#stopped.delete(index);
    process.kill(this.pid(index), signal);
  }

  /** Resolves with how the process exited: a signal's name or `exit code n`. */
  async ended(index: number): Promise<string> {
    return await eventually(`replica ${index} has ended`, () => this.#ends[index]);
  }

  /** Stops all replicas and removes the directory. */
  async end(): Promise<void> {
    for (const index of this.#stopped) this.signal(index, 'SIGCONT');
    await this.#supervisor.stop();
    running.delete(this);
    rmSync(this.directory, { recursive: true, force: true });
  }

  /** Like `end`, but synchronous, for use while the test process is exiting. */
  vanish(): void {
    for (const replica of this.#supervisor.processes) {
      if (replica.pid !== undefined) process.kill(replica.pid, 'SIGKILL');
    }
    rmSync(this.directory, { recursive: true, force: true });
  }

  /** The credentials that the admin ports require. */
  get adminHeaders(): Readonly<Record<string, string>> {
    return this.#client.headers;
  }

  // --- Replica status ---------------------------------------------------------------------------

  /** Undefined if the replica does not respond. */
  async status(index: number): Promise<Status | undefined> {
    return (await this.#ask(index, '/v1/status'))?.body as Status | undefined;
  }

  /** The status code and body of `/readyz`, or undefined if the replica does not respond. */
  async readiness(index: number): Promise<{ code: number; body: unknown } | undefined> {
    return await this.#ask(index, '/readyz');
  }

  /** Waits until all replicas are ready and agree on a leader. */
  async allReady(deadlineMs?: number): Promise<void> {
    let status: (ReplicaStatus | undefined)[] = [];
    const states = (): string[] =>
      status.map((each) => (each === undefined ? 'no answer' : (each.unreadyReasons[0] ?? each.role)));
    await poll(
      () => `all replicas are ready (${states().join('; ')})`,
      async () => {
        status = await this.#statuses();
        return allReady(status) && lastingLeaderOf(status) !== undefined;
      },
      deadlineMs,
    );
  }

  /** Unlike the product's parser, this also accepts the releases before 0.6.0, whose data must still open. */
  async #statuses(): Promise<(ReplicaStatus | undefined)[]> {
    return await Promise.all(
      this.addresses.map(async (addresses) => {
        const answer = await this.#client.get(addresses, '/v1/status');
        if (answer?.code !== 200) return undefined;
        return parseReplicaStatus({ supports: 0, ...(answer.body as object), ...EMPTY_FIGURES });
      }),
    );
  }

  async ready(...indexes: readonly number[]): Promise<void> {
    for (const index of indexes) {
      await poll(`replica ${index} is ready`, async () =>
        (await this.readiness(index))?.code === 200 ? true : undefined,
      );
    }
  }

  /** Index of the replica that a majority calls the leader, once its election is over. */
  async leader(): Promise<number> {
    return await poll('somebody leads', async () => lastingLeaderOf(await this.#statuses()));
  }

  /** Waits until all replicas have applied the same slots, and asserts that their states are the same. */
  async assertSameState(): Promise<void> {
    const statuses = await poll('all replicas have applied the same slots', async () => {
      const all = await Promise.all(this.indexes.map((index) => this.status(index)));
      const known = all.filter((each) => each !== undefined);
      const level = known.length === all.length && new Set(known.map((each) => each.digest.slot)).size === 1;
      return level ? known : undefined;
    });
    const digests = statuses.map((each) => each.digest.value);
    assert.equal(new Set(digests).size, 1, `digests differ: ${JSON.stringify(statuses)}`);
  }

  /** The output of all replicas, for diagnosing a failed test. */
  story(): string {
    return this.#lines.flat().toSorted(byTime).join('\n');
  }

  async #ask(index: number, route: string): Promise<AdminAnswer | undefined> {
    return await this.#client.get(this.address(index), route);
  }

  #observe(event: ReplicaProcessEvent): void {
    const lines = this.#lines[event.index];
    const now = new Date().toISOString();
    if (event.kind === 'line') lines?.push(`[${event.index}] ${event.text}`);
    else if (event.kind === 'started') lines?.push(`[${event.index}] ${now} started, pid ${event.pid}`);
    else if (event.kind === 'died') {
      this.#stopped.delete(event.index);
      this.#ends[event.index] = event.how;
      lines?.push(`[${event.index}] ${now} died: ${event.how}`);
    }
  }
}

/**
 * Of two candidates, the one with the lower ballot can win first, and lead until the other's prepare arrives.
 */
function lastingLeaderOf(status: readonly (ReplicaStatus | undefined)[]): number | undefined {
  const index = leaderOf(status);
  const leader = index === undefined ? undefined : status[index];
  if (leader === undefined) return undefined;
  const isOutbid = status.some(
    (each) =>
      each !== undefined &&
      each.cluster === leader.cluster &&
      compareBallotTexts(each.promised, leader.promised) > 0,
  );
  return isOutbid ? undefined : index;
}

function byTime(left: string, right: string): number {
  const [a, b] = [left.slice(4), right.slice(4)];
  return a < b ? -1 : a > b ? 1 : 0;
}
