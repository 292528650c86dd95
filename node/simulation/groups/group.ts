/**
 * One Paxos group with fixed members. Unlike `Cluster`, it can start from a seed, and does not check
 * consensus itself, which would take most of the time of a run.
 */
import assert from 'node:assert/strict';
import type { ReplicationStatus } from '../../lib/admin-api/replication.ts';
import type { Observer } from '../../src/events/replica-events.ts';
import type { ReplicaId, Slot } from '../../src/paxos/ballot.ts';
import type { Configuration } from '../../src/paxos/configuration.ts';
import type { AssembledReplica } from '../../src/replica/assemble.ts';
import type { SnapshotSizes } from '../../src/storage/snapshot/keeper.ts';
import { Violation } from '../violation.ts';
import type { ClusterOptions } from '../machine/cluster-options.ts';
import { Machine, type MachineOwner } from '../machine/machine.ts';
import { Disk, drawDiskOptions } from '../disk/disk.ts';
import { drawNetworkOptions } from '../network/network-options.ts';
import { Network } from '../network/network.ts';
import type { Random } from '../random.ts';
import { drawGroupOptions, type World } from './world.ts';

const QUICK_DISK = { accessMeanMs: 0.05, syncMeanMs: 0.7, stallProbability: 0, snapshotSlowness: 2 };
const QUICK_NETWORK = { delayMinMs: 0.1, delayMeanMs: 0.5, lossProbability: 0, reconnectMeanMs: 3 };

export interface GroupListener {
  /** A replica is between two slots. */
  reached(group: Group, replica: AssembledReplica, status: ReplicationStatus): void;
  /** `group.status` has been replaced. */
  advanced(group: Group, status: ReplicationStatus, before: ReplicationStatus | undefined): void;
}

export class Group implements MachineOwner {
  readonly name: string;
  /** The cluster ID. */
  readonly id: string;
  readonly options: ClusterOptions;
  readonly network: Network;
  readonly machines: readonly Machine[];
  /** A standby must be able to afford the scripts of its primary. */
  readonly scriptMemoryBytes = 32 * 2 ** 20;
  /** The rolling digests of the slots at which a replica has ended a turn. */
  readonly digests = new Map<Slot, string>();
  /** The status of the replica that has come furthest. A replicator plans from `AdminLink.statuses` instead. */
  status: ReplicationStatus | undefined;
  isDestroyed = false;
  hostPrefix: string | undefined;
  /** The snapshot from which the group began, unless it began empty. */
  seed: Uint8Array | undefined;
  /** Called after a replica has applied entries, while it still has them in memory. */
  onApplied: ((replica: AssembledReplica) => void) | undefined;
  /** The slot of `status`, plus a half if the next slot was partly applied. */
  #progress = 0;
  readonly #world: World;
  readonly #listener: GroupListener;

  constructor(number: number, random: Random, world: World, listener: GroupListener) {
    const { time, trace, options, clocks } = world;
    this.#world = world;
    this.#listener = listener;
    this.name = `G${number}`;
    this.id = String(number).padStart(32, '0');
    const size = random.chance(options.largeGroupShare) ? 3 : 1;
    this.options = drawGroupOptions(random, options, size);
    world.count(`group of ${size}`);
    const links = { ...drawNetworkOptions(random), ...QUICK_NETWORK };
    this.network = new Network(time, random.fork('network'), size, links, trace);
    const offsetMs = random.integer(0, options.skewMs);
    this.machines = Array.from({ length: size }, (_, place) => {
      const own = random.fork(place);
      const disk = new Disk(time, own.fork('disk'), { ...drawDiskOptions(own), ...QUICK_DISK }, trace);
      return new Machine(place, disk, clocks.create(own, offsetMs), time, own, this.network, this);
    });
  }

  get applied(): Slot {
    return Math.floor(this.#progress);
  }

  /** `ids` is indexed by place. */
  configurationOf(ids: readonly ReplicaId[], version: number): Configuration {
    const members = this.machines.map(({ place, addresses }) => ({
      id: ids[place] ?? 0,
      voter: true,
      addresses,
    }));
    return { version, alpha: this.options.alpha, members, removed: [] };
  }

  /** Starts the machines that are down. */
  start(): void {
    for (const machine of this.machines) if (!machine.isUp && !this.isDestroyed) machine.start();
  }

  destroy(): void {
    this.#world.trace.event(`${this.name} is destroyed`);
    this.isDestroyed = true;
    for (const machine of this.machines) if (machine.isUp) machine.crash('kill');
  }

  #note({ replica }: Machine): void {
    assert(replica !== undefined, 'only a running replica has a state');
    const { applied, digest } = replica.applier;
    const status = replica.replication.status();
    if (applied === 0 || status === undefined) return;
    const isWithinSlot = replica.backups.mustWait;
    if (!isWithinSlot) {
      if ((this.digests.get(applied) ?? digest) !== digest)
        throw new Violation(`SameState: the replicas of ${this.name} differ at slot ${applied}`);
      this.digests.set(applied, digest);
      this.#world.trace.text(digest);
      this.#listener.reached(this, replica, status);
    }
    const progress = applied + (isWithinSlot ? 0.5 : 0);
    if (progress <= this.#progress) return;
    const before = this.status;
    this.#progress = progress;
    this.status = status;
    this.#listener.advanced(this, status, before);
  }

  // --- What machines ask of their owner ---------------------------------------------------------

  observe(machine: Machine): Observer {
    const { trace, count } = this.#world;
    const report = (kind: string): void => {
      count(`${kind} (${this.status?.role ?? 'new'})`);
      trace.event(`${this.name}.${machine.place}: ${kind}`);
    };
    return (event) => {
      switch (event.kind) {
        case 'applied':
          this.onApplied?.(machine.replica as AssembledReplica);
          return this.#note(machine);
        case 'leaderChanged':
          return event.leader === machine.id ? report('election') : undefined;
        case 'snapshotTaken':
          return report('snapshot taken');
        case 'snapshotInstalled':
          report('snapshot installed');
          return this.#note(machine);
        case 'retired':
          throw new Violation(`EndsOnlyWithReason: ${this.name}.${machine.place} exits: ${event.reason}`);
        case 'notice':
          return trace.line(() => `${this.name}.${machine.place}: ${event.text}`);
        default:
          return undefined;
      }
    };
  }

  started(machine: Machine): void {
    this.#world.trace.event(`${this.name}.${machine.place} runs`);
    this.#note(machine);
  }

  mayLink(machine: Machine, other: Machine): boolean {
    return machine.knows(other.id ?? 0) || other.knows(machine.id ?? 0);
  }

  snapshotSizesOf(): SnapshotSizes {
    return this.options.snapshotSizes;
  }

  died(_machine: Machine, error: Error): void {
    throw error;
  }

  copied(): undefined {}

  part(): void {}

  sends(): void {}
}
