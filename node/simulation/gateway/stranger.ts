/** An empty cluster of another lineage, which an operator has left at one endpoint of the gateways. */
import { Violation } from '../violation.ts';
import { form } from '../cluster-world.ts';
import { Cluster } from '../cluster/cluster.ts';
import type { Machine } from '../machine/machine.ts';
import { drawDiskOptions } from '../disk/disk.ts';
import { drawNetworkOptions } from '../network/network-options.ts';
import { Network } from '../network/network.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import type { Random } from '../random.ts';
import type { RunContext } from '../run-context.ts';
import { RedisPorts } from './redis-ports.ts';

export class Stranger {
  readonly machine: Machine;
  readonly ports: RedisPorts;

  /** Returns once the cluster has formed. */
  constructor(random: Random, context: RunContext, clientsBytes: number) {
    const { time, trace } = context;
    const network = new Network(time, random.fork('network'), 1, drawNetworkOptions(random), trace);
    const disk = { ...drawDiskOptions(random), stallProbability: 0 };
    const cluster = new Cluster(1, 1, time, random.fork('cluster'), network, disk, trace, {
      version: VERSION,
    });
    form({ ...context, network, cluster, founders: 1 });
    this.machine = cluster.machines[0] as Machine;
    this.ports = new RedisPorts(cluster, clientsBytes);
  }

  /** The handshake of a link is not a command. */
  checkUnused(): void {
    const commands = this.ports.of(this.machine)?.statistics.commandsProcessed ?? 0;
    const sessions = this.machine.replica?.applier.store.state.gateways.size ?? 0;
    if (commands > 0 || sessions > 0)
      throw new Violation('NoGuessedLineage: a gateway has sent requests to a cluster of another lineage');
  }

  stop(): void {
    this.machine.crash('kill');
  }
}
