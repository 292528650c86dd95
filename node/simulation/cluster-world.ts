/** A cluster of random size and its faults, for the simulations of replicas and of gateways. */
import { Violation } from './violation.ts';
import type { ClusterOptions } from './machine/cluster-options.ts';
import { Cluster } from './cluster/cluster.ts';
import { drawDiskOptions } from './disk/disk.ts';
import { drawFaultOptions } from './faults/fault-options.ts';
import { MembershipChanger } from './faults/membership-changer.ts';
import { Nemesis } from './faults/nemesis.ts';
import { drawNetworkOptions } from './network/network-options.ts';
import { Network } from './network/network.ts';
import type { Random } from './random.ts';
import type { RunContext } from './run-context.ts';

/** The number of initial members, and the total number of machines. */
const SIZES = [
  [1, 3],
  [1, 5],
  [3, 3],
  [3, 4],
  [3, 5],
  [3, 5],
  [5, 6],
] as const;
/** A cluster that is not formed by then never will be. */
const FORMED_MS_MAX = 20_000;

export interface ClusterWorld extends RunContext {
  readonly network: Network;
  readonly cluster: Cluster;
  /** The number of initial members. */
  readonly founders: number;
}

export function drawClusterWorld(
  random: Random,
  { time, trace, count }: RunContext,
  fixed?: Partial<ClusterOptions>,
): ClusterWorld {
  const shape = random.fork('shape');
  const [founders, machines] = shape.pick(SIZES);
  const network = new Network(time, random.fork('network'), machines, drawNetworkOptions(shape), trace);
  const own = random.fork('cluster');
  const cluster = new Cluster(machines, founders, time, own, network, drawDiskOptions(shape), trace, fixed);
  return { time, trace, count, network, cluster, founders };
}

export function form({ cluster, time }: ClusterWorld): void {
  cluster.begin();
  while (!cluster.isFormed) {
    if (time.now > FORMED_MS_MAX) throw new Violation('Liveness: the cluster did not form');
    time.runUntil(time.now + 10);
  }
}

export function startNemesis(random: Random, world: ClusterWorld, calmMs: number): Nemesis {
  const { cluster, network, time, trace } = world;
  const options = drawFaultOptions(
    random.fork('fault options'),
    calmMs,
    cluster.replicaCount,
    cluster.options.lease,
  );
  const disks = cluster.machines.map((machine) => machine.disk);
  const clocks = cluster.machines.map((machine) => machine.clock);
  const surroundings = { time, network, disks, clocks, trace };
  const nemesis = new Nemesis(random.fork('nemesis'), options, cluster, surroundings);
  nemesis.start();
  return nemesis;
}

export function startOperator(random: Random, world: ClusterWorld, endMs: number): MembershipChanger {
  const { cluster, time, trace } = world;
  const operator = new MembershipChanger(random.fork('operator'), cluster, time, trace, endMs);
  operator.start();
  return operator;
}
