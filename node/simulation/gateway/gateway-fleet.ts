/** Keeps the gateways of a run running, and injects the faults of gateways and their links. */
import type { Random } from '../random.ts';
import { NOTICE_DELAYS_MS, SimulatedGateway } from './gateway-process.ts';
import type { GatewayWorld } from './world.ts';

/** From a delay that goes unnoticed to one after which both ends have given up. */
const DURATIONS_MS = [100, 500, 1_200, 2_500, 6_000];
const LINK_FAULTS = [
  'link cut',
  'link stalled',
  'replies lost',
  'requests late',
  'links closed by the replica',
] as const;
const PROCESS_FAULTS = ['gateway killed', 'gateway stopped', 'gateway paused'] as const;
const PROCESS_FAULT_SHARE = 0.12;

export class GatewayFleet {
  /** The gateways that accept connections. */
  readonly running: SimulatedGateway[];
  readonly all: SimulatedGateway[] = [];
  /** The `--cluster-id` of the gateways that start from now on. */
  clusterId: string | undefined;
  readonly #world: GatewayWorld;
  readonly #random: Random;

  constructor(random: Random, world: GatewayWorld) {
    this.#world = world;
    this.#random = random;
    this.running = Array.from({ length: world.options.gateways }, () => this.#start());
  }

  /** Defined unless every running gateway has a replica to use. */
  get fault(): string | undefined {
    return this.running.every(({ core }) => core.hasServed && core.shards.first.isAvailable)
      ? undefined
      : 'Liveness: a gateway finds no replica';
  }

  injectFaultsUntil(calmMs: number): void {
    const { time, options } = this.#world;
    const random = this.#random;
    time.schedule(random.exponential(options.faultGapMeanMs), () => {
      if (time.now >= calmMs) return;
      const gateway = random.pick(this.running);
      const durationMs = Math.min(random.pick(DURATIONS_MS), calmMs - time.now);
      if (random.chance(PROCESS_FAULT_SHARE)) this.#harmProcess(gateway, durationMs);
      else this.#harmLink(gateway, durationMs);
      this.injectFaultsUntil(calmMs);
    });
  }

  #start(): SimulatedGateway {
    const name = `gateway-${this.all.length}`;
    const gateway = new SimulatedGateway(name, this.#random.fork(name), this.#world, {
      clusterId: this.clusterId,
    });
    this.all.push(gateway);
    return gateway;
  }

  #harmProcess(gateway: SimulatedGateway, durationMs: number): void {
    const fault = this.#draw(PROCESS_FAULTS, gateway.request.name);
    if (fault === 'gateway paused') {
      gateway.process.pause();
      this.#world.time.schedule(durationMs, () => gateway.process.resume());
      return;
    }
    if (fault === 'gateway killed') gateway.kill();
    else gateway.drain();
    this.running[this.running.indexOf(gateway)] = this.#start();
  }

  #harmLink(gateway: SimulatedGateway, durationMs: number): void {
    const { time, cluster, ports } = this.#world;
    const random = this.#random;
    const machine = (random.chance(0.6) ? cluster.leader : undefined) ?? random.pick(cluster.machines);
    const wire = gateway.links.get(machine)?.wire;
    if (wire === undefined || wire.isClosed) return;
    switch (this.#draw(LINK_FAULTS, `${gateway.request.name} and ${machine.place}`)) {
      case 'link cut':
        return wire.cut(random.pick(NOTICE_DELAYS_MS), random.pick(NOTICE_DELAYS_MS));
      case 'link stalled':
        wire.stall(durationMs);
        return wire.peer.stall(durationMs);
      case 'replies lost':
        wire.peer.stall(durationMs);
        return void time.schedule(random.between(0, durationMs), () => wire.cut(0, durationMs));
      case 'requests late':
        // The old replica gets the requests after the gateway has repeated them elsewhere.
        wire.stall(durationMs);
        return void wire.process.after(random.between(0, durationMs / 2), () => wire.destroy());
      case 'links closed by the replica':
        return machine.process?.run(() =>
          ports.of(machine)?.links?.disconnect('an operator has asked for it'),
        );
    }
  }

  #draw<Fault extends string>(faults: readonly Fault[], target: string): Fault {
    const fault = this.#random.pick(faults);
    this.#world.trace.event(`${fault}: ${target}`);
    this.#world.count(fault);
    return fault;
  }
}
