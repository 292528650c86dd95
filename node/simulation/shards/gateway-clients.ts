/** Runs the applications and gateways of `../gateway` in front of shards that split. */
import assert from 'node:assert/strict';
import type { Observer } from '../../src/events/replica-events.ts';
import type { ShardDirectory } from '../../src/sharding/shard-directory.ts';
import { type Machine, newestLeader } from '../machine/machine.ts';
import type { ApplicationConnection } from '../gateway/application-connection.ts';
import { Applications } from '../gateway/applications.ts';
import { GatewayFleet } from '../gateway/gateway-fleet.ts';
import { type PortOwner, RedisPorts } from '../gateway/redis-ports.ts';
import {
  AMPLE_BUFFER_BYTES,
  drawGatewayRunOptions,
  type GatewayRunOptions,
  type ServingMachines,
} from '../gateway/world.ts';
import type { Zones } from '../gateway/zones.ts';
import { eventually } from '../groups/world.ts';
import type { Random } from '../random.ts';
import { ChannelApplications } from './channel-applications.ts';
import { HASH_TAGS } from './hash-tags.ts';
import type { Shards } from './shards.ts';
import { SpanningApplications } from './spanning-applications.ts';
import type { ShardWorld } from './world.ts';

const LOAD_MS = 600;
const ZONES: Zones = { distanceMs: 2, isHasty: true };
/** A hasty gateway finds the replica in its zone within this time. */
const CHOICE_MS = 500;
const SMALL_BUFFERS_SHARE = 0.1;
/** Long replies then wait for their turn, but those of a divided command still fit. */
const SMALL_BUFFER_BYTES = 192 * 1024;

/** A simulated gateway dials every machine, so it needs no addresses from the replicas. */
const EMPTY_DIRECTORY: ShardDirectory = {
  shards: [],
  ownerOf: () => undefined,
  onChange: () => undefined,
  findScript: (_sha1, done) => done(undefined),
};

export class GatewayClients implements ServingMachines, PortOwner {
  readonly copies = { wereAllCopies: false };
  readonly #random: Random;
  readonly #world: ShardWorld;
  readonly #shards: Shards;
  readonly #fleet: GatewayFleet;
  readonly #applications: Applications;
  readonly #channels: ChannelApplications;
  #endMs = 0;

  constructor(random: Random, world: ShardWorld, shards: Shards) {
    const { time, trace, count } = world;
    const zones = world.options.hasZones === true ? ZONES : undefined;
    const options = { ...drawOptions(random.fork('options')), ...(zones && { zones, linkDelayMeanMs: 0.2 }) };
    const ports = new RedisPorts(this, options.clientsBytes);
    const gatewayWorld = { time, trace, count, options, ports, cluster: this };
    trace.event(JSON.stringify(options));
    shards.onAdded = (group) => {
      group.hostPrefix = group.name;
      if (zones !== undefined) group.network.separate(zones.distanceMs);
    };
    this.#random = random;
    this.#world = world;
    this.#shards = shards;
    this.#fleet = new GatewayFleet(random.fork('fleet'), gatewayWorld);
    this.#applications = new Applications(random.fork('applications'), gatewayWorld, this.#fleet);
    this.#channels = new ChannelApplications(random.fork('channels'), world, this.#applications);
  }

  get machines(): Machine[] {
    return this.#shards.all.flatMap(({ machines }) => machines);
  }

  get leader(): Machine | undefined {
    return newestLeader((this.#shards.source ?? this.#random.pick(this.#shards.running)).machines);
  }

  observe(machine: Machine): Observer {
    const group = this.#shards.all.find(({ machines }) => machines.includes(machine));
    return group?.observe(machine) ?? assert.fail('every machine belongs to a group');
  }

  directoryOf(): ShardDirectory {
    return EMPTY_DIRECTORY;
  }

  /** The connections are opened before sharding is enabled. */
  start(): void {
    const world = this.#world;
    const applications = this.#applications;
    const spanning = new SpanningApplications(this.#random.fork('spanning'), world, applications);
    eventually(world, () => this.#fleet.fault);
    if (world.options.hasZones === true) world.time.runUntil(world.time.now + CHOICE_MS);
    this.#complete(applications.createUsers());
    this.#complete(spanning.prepare());
    const subscriber = this.#channels.subscribe();
    this.#complete(subscriber);
    this.#endMs = world.time.now + LOAD_MS;
    this.#fleet.injectFaultsUntil(this.#endMs);
    applications.runUntil(this.#endMs);
    spanning.runUntil(this.#endMs);
    this.#channels.runUntil(this.#endMs, subscriber);
  }

  checkOutcome(): void {
    const { time } = this.#world;
    time.runUntil(Math.max(time.now, this.#endMs));
    eventually(this.#world, () => this.#applications.fault);
    for (const { machines } of this.#shards.running)
      this.#applications.ledger.noteDeliveries(
        newestLeader(machines)?.replica?.applier.store.state.deliveries.all() ?? [],
      );
    this.#complete(this.#applications.audit());
    eventually(this.#world, () => this.#applications.ledger.fault);
    this.#applications.ledger.check();
    this.#complete(this.#channels.publishLast());
    eventually(this.#world, () => this.#channels.fault);
    this.#channels.check();
  }

  #complete(connection: ApplicationConnection): void {
    eventually(this.#world, () => connection.fault);
    connection.checkAnswered();
  }
}

function drawOptions(random: Random): GatewayRunOptions {
  return {
    ...drawGatewayRunOptions(random),
    applications: random.integer(2, 3),
    quorumTimeoutMs: 30_000,
    bufferBytes: random.chance(SMALL_BUFFERS_SHARE) ? SMALL_BUFFER_BYTES : AMPLE_BUFFER_BYTES,
    longShare: random.pick([0, 0, 0.05]),
    linkDelayMeanMs: random.pick([0.2, 2]),
    thinkMeanMs: random.pick([5, 20]),
    faultGapMeanMs: random.pick([80, 300, 2_000]),
    keyPrefixes: HASH_TAGS,
    popTimeoutsSeconds: [0.02, 0.1],
  };
}
