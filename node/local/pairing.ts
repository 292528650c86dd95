/**
 * What `npm start` does once its cluster is a standby or has begun a switchover: it runs the replicator,
 * tells the gateway about the other cluster, and prints changes of the role.
 */
// This path is also right from `dist/local`.
import { programFile } from '../../node/bin/program-file.mjs';
import { CONNECTION_VARIABLES } from '../ctl/client/connections.ts';
import { isSameEndpoint } from '../ctl/client/endpoint.ts';
import { roleText } from '../ctl/cluster/replication-notes.ts';
import { hostAndPort } from '../lib/addresses.ts';
import type { ClusterRole, ReplicationStatus } from '../lib/admin-api/replication.ts';
import { isExpected } from '../lib/cli/failure.ts';
import type { Addresses } from '../src/paxos/configuration.ts';
import { writePairRecord, writePeerEndpoints } from './cluster-directory.ts';
import { type ClusterStatus, leaderOf } from './cluster-watch.ts';
import { describeEvent, describeSwitchover } from './messages.ts';
import type { LocalOptions } from './options.ts';
import { connectionsTo, surveyOther } from './other-cluster.ts';
import { connectionArguments, givenArguments } from './paxosctl-arguments.ts';
import { ReplicaProcess } from './replica-process.ts';

/** The members of the other cluster rarely change. */
const REFRESH_MS = 2_000;

export class Pairing {
  readonly #addresses: readonly Addresses[];
  readonly #options: LocalOptions;
  readonly #print: (line: string) => void;
  /** The endpoints in `--standby-of`. */
  readonly #named: readonly string[];
  readonly #stopped = new AbortController();
  #replicator: ReplicaProcess | undefined;
  #role: ClusterRole | undefined;
  #refreshAtMs = 0;
  #failure: string | undefined;

  /** Throws `InvalidInput` if a credential file for the other cluster is invalid. */
  constructor(addresses: readonly Addresses[], options: LocalOptions, print: (line: string) => void) {
    this.#addresses = addresses;
    this.#options = options;
    this.#print = print;
    this.#named = connectionsTo(options.standbyOf, options).endpoints;
  }

  observe(cluster: ClusterStatus): void {
    const status = cluster[leaderOf(cluster) ?? -1]?.replication;
    if (status === undefined) return;
    if (status.ownership !== null) {
      // A shard has no other cluster, so an earlier replicator would only log failures.
      void this.#replicator?.stop();
      this.#replicator = undefined;
      return;
    }
    const recorded = status.peerEndpoints;
    const added = this.#named.filter((named) => !recorded.some((each) => isSameEndpoint(each, named)));
    const endpoints = [...added, ...recorded];
    if (status.role === 'primary' && endpoints.length === 0 && this.#role === undefined) return;
    if (status.role !== this.#role) this.#announce(status, endpoints[0]);
    if (endpoints.length === 0) return;
    // By default, the replicator uses the recorded endpoints, also after they change.
    this.#replicator ??= this.#startReplicator(added.length === 0 ? undefined : endpoints.join(','));
    if (performance.now() >= this.#refreshAtMs) void this.#refreshFiles(status, endpoints.join(','));
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#replicator?.stop();
  }

  #announce(status: ReplicationStatus, other: string | undefined): void {
    this.#role = status.role;
    this.#refreshAtMs = 0;
    this.#print(roleText(status));
    if (status.role === 'standby' && other !== undefined)
      this.#print(describeSwitchover(other, this.#addresses, this.#options));
  }

  #startReplicator(primary: string | undefined): ReplicaProcess {
    const { access, peerAccess, restart } = this.#options;
    const command = [
      programFile('ctl/main'),
      'follow',
      ...connectionArguments(this.#addresses, access),
      ...givenArguments({ ...peerAccess, primary }),
      '--exit-with-parent',
    ];
    // The user's defaults for paxosctl may be meant for another cluster. Empty variables are ignored.
    const environment = Object.fromEntries(Object.values(CONNECTION_VARIABLES).map((name) => [name, '']));
    const replicator = new ReplicaProcess({ index: 0, command, restart, environment }, (event) => {
      const line = describeEvent(event, 'replicator');
      if (line !== undefined) this.#print(line);
    });
    replicator.start();
    return replicator;
  }

  /** A full disk or an unreadable credential file must not stop the cluster. */
  async #refreshFiles({ lineage, term }: ReplicationStatus, endpoints: string): Promise<void> {
    const { directory, gatewayPort } = this.#options;
    this.#refreshAtMs = performance.now() + REFRESH_MS;
    try {
      writePairRecord(directory, { lineage, promotions: term.promotions });
      if (gatewayPort === undefined) return;
      const found = await surveyOther(endpoints, this.#options, this.#stopped.signal);
      const ports = found?.members.map(({ addresses: { host, redisPort } }) => hostAndPort(host, redisPort));
      const status = found?.reached[0]?.status;
      if (ports !== undefined && status?.replication?.lineage === lineage)
        writePeerEndpoints(directory, ports);
    } catch (error) {
      if (!isExpected(error)) throw error;
      if (error.message !== this.#failure)
        this.#print(`cannot record the other cluster in ${directory}: ${error.message}`);
      this.#failure = error.message;
    }
  }
}
