/** A primary and its standby for one test, with real replicas and a replicator for each cluster. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { Connections, CONNECTION_OPTIONS } from '../../node/ctl/client/connections.ts';
import { type ContentChecksStatus, parseContentChecks } from '../../node/lib/admin-api/content-checks.ts';
import type { HttpRequest, HttpResponse } from '../../node/lib/admin-api/http-client.ts';
import type {
  ReplicationStatus,
  ReplicationStep,
  StepOutcome,
} from '../../node/lib/admin-api/replication.ts';
import { parseReplicationStatus, parseStepOutcome } from '../../node/lib/admin-api/replication-responses.ts';
import { parseJsonBody } from '../../node/lib/admin-api/response-body.ts';
import { CommandLine } from '../../node/lib/cli/command-line.ts';
import { CommandFailure } from '../../node/lib/cli/failure.ts';
import { freePortBase } from '../../node/local/free-ports.ts';
import { describeEvent } from '../../node/local/messages.ts';
import {
  adminEndpoints,
  connectionArguments,
  directoryArguments,
  givenArguments,
} from '../../node/local/paxosctl-arguments.ts';
import { ReplicaProcess } from '../../node/local/replica-process.ts';
import { type CredentialFiles, NO_CREDENTIALS } from '../../node/src/process/options/credential-options.ts';
import { hasFailed } from './has-failed.ts';
import { paxosctl, PROGRAM, type RunOptions, type Said, succeeded } from './paxosctl.ts';
import { poll } from './poll.ts';
import { type ClusterChoices, RealCluster } from './real-cluster.ts';
import { DistantLink } from './standby-link.ts';

type PaxosctlChoices = Pick<RunOptions, 'program' | 'environment'>;

/** One cluster of a pair, in either role. */
export class Site {
  readonly cluster: RealCluster;
  /** The output of its replicators, across all restarts. */
  readonly replicatorLines: string[] = [];
  /** The options with which its replicator reaches the other cluster. */
  peerArguments: readonly string[] = [];
  /** These apply to its commands and to its next replicator. */
  paxosctlChoices: PaxosctlChoices = {};
  readonly #access: CredentialFiles;
  readonly #arguments: readonly string[];
  readonly connections: Connections;
  readonly #replicators: ReplicaProcess[] = [];

  constructor(t: TestContext, cluster: RealCluster, access: CredentialFiles = NO_CREDENTIALS) {
    this.cluster = cluster;
    this.#access = access;
    this.#arguments = connectionArguments(cluster.addresses, access);
    this.connections = new Connections(new CommandLine(CONNECTION_OPTIONS, this.#arguments), {});
    t.after(async () => {
      this.connections.close();
      await this.killReplicator();
      if (hasFailed(t)) console.error(this.replicatorLines.join('\n'));
    });
  }

  get endpoints(): string {
    return adminEndpoints(this.cluster.addresses);
  }

  /** The options with which a command of the other cluster reaches this one. */
  argumentsAs(option: 'primary' | 'to', endpoints = this.endpoints): string[] {
    return givenArguments({
      [option]: endpoints,
      [`${option}-secret-file`]: this.#access.clusterSecret,
      [`${option}-ca-file`]: this.#access.tls?.authority,
    });
  }

  async paxosctl(args: readonly string[], options?: RunOptions): Promise<Said> {
    const password = givenArguments({ 'password-file': this.#access.password });
    return await paxosctl([...args, ...this.#arguments, ...password], {
      ...this.paxosctlChoices,
      ...options,
    });
  }

  /** Starts another replicator. It is not restarted if it exits. */
  startReplicator(args: readonly string[] = this.peerArguments): void {
    const { program = PROGRAM } = this.paxosctlChoices;
    const command = [program, 'follow', ...this.#arguments, ...args, '--exit-with-parent'];
    // Without keys, the AWS SDK would ask the metadata service of this machine.
    const environment = { ...this.paxosctlChoices.environment, AWS_EC2_METADATA_DISABLED: 'true' };
    const replicator = new ReplicaProcess({ index: 0, command, restart: false, environment }, (event) => {
      this.replicatorLines.push(describeEvent(event, 'replicator') ?? '');
    });
    this.#replicators.push(replicator);
    replicator.start();
  }

  /** Sends SIGKILL to all of its replicators, and waits until they have exited. */
  async killReplicator(): Promise<void> {
    const killed = this.#replicators.splice(0);
    for (const replicator of killed) replicator.crash();
    await Promise.all(killed.map((replicator) => replicator.stop()));
  }

  /** Waits for a quorum. */
  async replication(): Promise<ReplicationStatus> {
    return parseReplicationStatus(parseJsonBody((await this.#send({ path: '/v1/replication' })).body));
  }

  async until(what: string, holds: (status: ReplicationStatus) => boolean): Promise<ReplicationStatus> {
    let status: ReplicationStatus | undefined;
    return await poll(
      () => `${what}: ${JSON.stringify(status)}`,
      async () => {
        status = await this.replication();
        return holds(status) && status;
      },
    );
  }

  async step(step: ReplicationStep): Promise<StepOutcome> {
    const { body } = await this.#send({
      method: 'POST',
      path: '/v1/replication/steps',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify({ cluster: (await this.replication()).cluster, ...step }),
    });
    return parseStepOutcome(parseJsonBody(body));
  }

  /** Waits until this standby has every write that `primary` has acknowledged so far. */
  async caughtUpWith(primary: Site): Promise<void> {
    const slot = await poll('the primary confirms the end of its log', async () => {
      const { headers } = await primary.#send({ path: '/v1/log/entries' });
      return headers['paxoskv-slot'] !== undefined && Number(headers['paxoskv-slot']);
    });
    await this.until(`the standby replays slot ${slot}`, ({ following }) => (following?.slot ?? 0) >= slot);
    // Each of them catches up with its leader before it answers, so stale reads then see the writes.
    for (const index of this.#running) await this.#send({ path: '/v1/replication' }, [index]);
  }

  /** Asserts that all running replicas of this standby compute the content digest of `primary`. */
  async assertSameContentAs(primary: Site): Promise<void> {
    await this.caughtUpWith(primary);
    const { body } = await primary.#send({ method: 'POST', path: '/v1/content-checks' });
    const { slot } = parseJsonBody(body) as { readonly slot: number };
    const expected = await primary.#contentDigest('checks', slot, primary.#running);
    for (const index of this.#running)
      assert.equal(await this.#contentDigest('replayed', slot, [index]), expected, 'StandbyEqualsPrimary');
    const { problem } = await this.replication();
    assert.notEqual(problem?.cause, 'digest', problem?.detail);
  }

  get #running(): number[] {
    return this.cluster.indexes.filter((index) => this.cluster.isRunning(index));
  }

  async #contentDigest(
    list: 'checks' | 'replayed',
    slot: number,
    indexes: readonly number[],
  ): Promise<string> {
    let status: ContentChecksStatus | undefined;
    return await poll(
      () => `the content check of slot ${slot} is among the ${list}: ${JSON.stringify(status)}`,
      async () => {
        const { body } = await this.#send({ path: '/v1/content-checks' }, indexes);
        status = parseContentChecks(parseJsonBody(body));
        return status[list]?.findLast((check) => check.slot === slot)?.digest ?? undefined;
      },
    );
  }

  /** Repeats the request while the replicas are unavailable. */
  async #send(
    request: HttpRequest,
    indexes: readonly number[] = this.cluster.indexes,
  ): Promise<HttpResponse> {
    const endpoints = this.connections.endpoints.filter((_, index) => indexes.includes(index));
    let failure = '';
    const attempt = async (): Promise<HttpResponse | undefined> => {
      for (const endpoint of endpoints) {
        try {
          const response = await this.connections.send('admin', endpoint, request);
          if (response.status < 300) return response;
          failure = `${request.path}: ${response.body.toString()}`;
          assert.ok(response.status >= 500, failure);
        } catch (error) {
          if (!(error instanceof CommandFailure)) throw error;
          failure = error.message;
        }
      }
      return undefined;
    };
    return await poll(() => `a replica answers (${failure})`, attempt);
  }
}

/** Seeds a standby and starts its replicas, but no replicator. `source` has options of `paxosctl seed`. */
export async function startStandby(
  t: TestContext,
  source: readonly string[],
  replicas = 1,
  choices: ClusterChoices = {},
  paxosctlChoices: PaxosctlChoices = {},
): Promise<Site> {
  const directory =
    choices.directory ?? mkdtempSync(path.join(choices.parent ?? tmpdir(), 'paxoskv-standby-'));
  const portBase = choices.portBase ?? (await freePortBase(replicas));
  const said = await paxosctl(
    ['seed', ...source, ...directoryArguments(directory, portBase, replicas)],
    paxosctlChoices,
  );
  if (said.code !== 0) rmSync(directory, { recursive: true, force: true });
  succeeded(said);
  const cluster = await RealCluster.start(t, replicas, { ...choices, directory, portBase });
  const site = new Site(t, cluster, choices.access);
  site.peerArguments = source;
  site.paxosctlChoices = paxosctlChoices;
  return site;
}

export interface PairChoices {
  /** The number of replicas in each cluster. The default is 1. */
  readonly replicas?: number;
  readonly standbyReplicas?: number;
  readonly primary?: ClusterChoices;
  readonly standby?: ClusterChoices;
  /** Makes the second cluster reach the first through a `DistantLink`. */
  readonly link?: { readonly roundTripMs: number };
  readonly beforeSeed?: (primary: RealCluster) => Promise<unknown>;
  /** Returns the options with which the standby is seeded and follows, instead of `--primary`. */
  readonly source?: (primary: RealCluster) => readonly string[];
  /** If this is false, the test starts the replicators. */
  readonly replicators?: boolean;
}

export class StandbyPair {
  /** The cluster that began as the primary. */
  readonly first: Site;
  readonly second: Site;
  readonly #link: DistantLink | undefined;

  static async start(t: TestContext, choices: PairChoices = {}): Promise<StandbyPair> {
    const { replicas = 1, standbyReplicas = replicas, replicators = true } = choices;
    const cluster = await RealCluster.start(t, replicas, choices.primary);
    const first = new Site(t, cluster, choices.primary?.access);
    await choices.beforeSeed?.(cluster);
    const adminPorts = cluster.addresses.map(({ adminPort }) => adminPort);
    const link = choices.link && (await DistantLink.open(adminPorts, choices.link.roundTripMs));
    t.after(() => link?.close());
    const source = choices.source?.(cluster) ?? first.argumentsAs('primary', link?.endpoints);
    const second = await startStandby(t, source, standbyReplicas, choices.standby);
    first.peerArguments = second.argumentsAs('primary');
    if (replicators) for (const site of [first, second]) site.startReplicator();
    return new StandbyPair(first, second, link);
  }

  private constructor(first: Site, second: Site, link: DistantLink | undefined) {
    this.first = first;
    this.second = second;
    this.#link = link;
  }

  get link(): DistantLink {
    assert(this.#link !== undefined, 'the pair was started without a link');
    return this.#link;
  }

  /** Asks only the second cluster, because the first may run a release without standbys. */
  async roles(): Promise<{ readonly primary: Site; readonly standby: Site }> {
    const { first, second } = this;
    const { role } = await second.replication();
    return role === 'standby' ? { primary: first, standby: second } : { primary: second, standby: first };
  }

  async caughtUp(): Promise<void> {
    const { primary, standby } = await this.roles();
    await standby.caughtUpWith(primary);
  }

  async assertSameContent(): Promise<void> {
    const { primary, standby } = await this.roles();
    await standby.assertSameContentAs(primary);
  }

  /** Runs `paxosctl switchover` from the current primary to the other cluster. */
  async switchover(args: readonly string[] = [], options?: RunOptions): Promise<Said> {
    const { primary, standby } = await this.roles();
    return await primary.paxosctl(['switchover', ...standby.argumentsAs('to'), ...args], options);
  }
}
