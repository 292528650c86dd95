/**
 * The processes of the standby benchmark: two clusters of three replicas, their replicators and a gateway.
 */
import path from 'node:path';
import { writePeerEndpoints } from '../../node/local/cluster-directory.ts';
import { clusterStatus } from '../../node/local/cluster-watch.ts';
import { freePortBase } from '../../node/local/free-ports.ts';
import { gatewayCommand } from '../../node/local/local-gateway.ts';
import { describeEvent } from '../../node/local/messages.ts';
import { adminEndpoints, directoryArguments } from '../../node/local/paxosctl-arguments.ts';
import { ReplicaProcess } from '../../node/local/replica-process.ts';
import { freePort } from '../../node/lib/net/free-port.ts';
import { NO_CREDENTIALS } from '../../node/src/process/options/credential-options.ts';
import { DistantLink } from '../../test/testing/standby-link.ts';
import { fill } from '../fill.ts';
import { untilWritten } from '../outage.ts';
import { PAXOSCTL, paxosctl } from '../paxosctl.ts';
import { until } from '../processes.ts';
import { Cluster, INFO_LINE, REPLICAS } from '../systems/paxoskv.ts';

/** The lag that a standby reports includes the interval of its heartbeats. */
const CAUGHT_UP_MS = 1_000;

export class Pair {
  primary = new Cluster();
  standby = new Cluster();
  readonly #directory: string;
  #replicators: ReplicaProcess[] = [];
  #gateway: ReplicaProcess | undefined;
  #link: DistantLink | undefined;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Returns a link to the primary's admin ports. */
  async startPrimary(keys: number, roundTripMs: number): Promise<DistantLink> {
    await this.primary.start(path.join(this.#directory, 'primary'));
    await fill(this.primary.redisPort(await this.primary.leader()), keys);
    const ports = this.primary.addresses.map(({ adminPort }) => adminPort);
    this.#link = await DistantLink.open(ports, roundTripMs);
    return this.#link;
  }

  async startStandby({ endpoints }: DistantLink, onCopied: () => void): Promise<void> {
    const directory = path.join(this.#directory, 'standby');
    const portBase = await freePortBase(REPLICAS);
    await paxosctl('seed', `--primary=${endpoints}`, ...directoryArguments(directory, portBase, REPLICAS));
    onCopied();
    await this.standby.start(directory, portBase);
    await this.standby.leader();
  }

  /** Starts new replicators, and waits until the standby has caught up. Without a link, it is nearby. */
  async follow(link?: DistantLink): Promise<void> {
    await this.stopFollowing();
    const [primary, standby] = [this.primary, this.standby].map(({ addresses }) => adminEndpoints(addresses));
    this.#replicators = [
      [`--endpoints=${standby}`, `--primary=${link?.endpoints ?? primary}`],
      [`--endpoints=${primary}`, `--primary=${standby}`],
    ].map((args) => started('replicator', [PAXOSCTL, 'follow', ...args, '--exit-with-parent']));
    await this.caughtUp();
  }

  async stopFollowing(): Promise<void> {
    await Promise.all(this.#replicators.map((replicator) => replicator.stop()));
  }

  async caughtUp(): Promise<void> {
    const sinceMs = Date.now();
    await until('the standby has caught up', async () => {
      const [status] = await clusterStatus(this.standby.addresses.slice(0, 1));
      const { completeThroughMs = 0, lagMs = Infinity } = status?.replication?.following ?? {};
      return (completeThroughMs > sinceMs && lagMs < CAUGHT_UP_MS) || undefined;
    });
  }

  /** Returns the port of a gateway that knows both clusters. */
  async startGateway(): Promise<number> {
    const [directory, port] = [this.#directory, await freePort()];
    writePeerEndpoints(
      directory,
      this.standby.addresses.map(({ host, redisPort }) => `${host}:${redisPort}`),
    );
    const command = gatewayCommand(port, this.primary.addresses, { access: NO_CREDENTIALS, directory });
    this.#gateway = started('gateway', command);
    await untilWritten(() => fill(port, 1));
    return port;
  }

  async switchOver(): Promise<void> {
    const [from, to] = [this.primary, this.standby].map(({ addresses }) => adminEndpoints(addresses));
    await paxosctl('switchover', `--endpoints=${from}`, `--to=${to}`);
    [this.primary, this.standby] = [this.standby, this.primary];
  }

  async stop(): Promise<void> {
    await Promise.all([this.stopFollowing(), this.#gateway?.stop()]);
    this.#link?.close();
    await Promise.all([this.primary.stop(), this.standby.stop()]);
  }
}

function started(name: string, command: readonly string[]): ReplicaProcess {
  const child = new ReplicaProcess({ index: 0, command, restart: false }, (event) => {
    if (event.kind === 'died' || (event.kind === 'line' && !INFO_LINE.test(event.text)))
      console.error(describeEvent(event, name));
  });
  child.start();
  return child;
}
