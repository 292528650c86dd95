/** The parameters of a run with gateways, and what its parts share. */
import type { Machine } from '../machine/machine.ts';
import type { Random } from '../random.ts';
import type { RunContext } from '../run-context.ts';
import type { RedisPorts } from './redis-ports.ts';
import type { Stranger } from './stranger.ts';
import type { Zones } from './zones.ts';

const KIB = 1024;
const MIB = 1024 * KIB;

/** With this much memory, a gateway must keep every connection resumable. */
export const AMPLE_BUFFER_BYTES = 64 * MIB;

export interface GatewayRunOptions {
  readonly gateways: number;
  readonly applications: number;
  readonly needsPassword: boolean;
  readonly quorumTimeoutMs: number;
  readonly bufferBytes: number;
  /** The memory for the clients of a replica. */
  readonly clientsBytes: number;
  /** The replies that the cluster keeps for one gateway. The smaller size holds a single long reply. */
  readonly keptBytes: number;
  /** The fraction of values that are longer than the initial credit. */
  readonly longShare: number;
  readonly linkDelayMeanMs: number;
  readonly thinkMeanMs: number;
  readonly faultGapMeanMs: number;
  /** Each connection has a set of keys for each of these prefixes. */
  readonly keyPrefixes: readonly string[];
  readonly popTimeoutsSeconds: readonly number[];
  /** The number of connections that use a search index instead of the other commands. The default is 0. */
  readonly searchingConnections?: number;
  /** Whether `unconfirmed-pops` is `drop` in all databases. */
  readonly dropsUnconfirmedPops?: boolean;
  /** Whether half of the messages are keyspace notifications. Those of shards would have no common order. */
  readonly notifies?: boolean;
  /** Whether the subscriber also joins and leaves many other topics. */
  readonly changesSubscriptions: boolean;
  /** By default, all replicas are equally near. */
  readonly zones?: Zones | undefined;
}

export function drawGatewayRunOptions(random: Random): GatewayRunOptions {
  return {
    gateways: random.integer(1, 2),
    applications: random.integer(3, 6),
    needsPassword: random.chance(0.3),
    quorumTimeoutMs: random.pick([3_000, 30_000, 30_000]),
    bufferBytes: random.pick([128 * KIB, AMPLE_BUFFER_BYTES, AMPLE_BUFFER_BYTES]),
    clientsBytes: random.pick([MIB, 512 * MIB]),
    keptBytes: random.pick([40 * KIB, 64 * MIB]),
    longShare: random.pick([0, 0.02, 0.15]),
    linkDelayMeanMs: random.pick([0.2, 3, 15]),
    thinkMeanMs: random.pick([30, 200]),
    faultGapMeanMs: random.pick([200, 600, 2_000]),
    keyPrefixes: [''],
    popTimeoutsSeconds: [0.05, 0.3, 1.5],
    changesSubscriptions: random.fork('subscriptions').chance(0.4),
  };
}

/** The replicas that the gateways use, which may belong to several shards. */
export interface ServingMachines {
  readonly machines: readonly Machine[];
  readonly leader: Machine | undefined;
  readonly copies: { readonly wereAllCopies: boolean };
}

export interface GatewayWorld<Cluster extends ServingMachines = ServingMachines> extends RunContext {
  readonly cluster: Cluster;
  readonly ports: RedisPorts;
  readonly options: GatewayRunOptions;
  /** Set once it has started. */
  stranger?: Stranger;
}
