/** Measures what clients get when the servers are spread over three zones. */
import { Lineup } from '../lineup.ts';
import type { Load } from '../load.ts';
import { measure, type Measurements } from '../measure.ts';
import type { BenchOptions } from '../options.ts';
import { originOf } from '../origin.ts';
import { type Queue, QUEUE_PROGRAMS, QUEUES } from '../queues.ts';
import { plain } from '../report.ts';
import type { System } from '../system.ts';
import type { ZoneFigures } from './figures.ts';
import { LEASE_LOADS, zoneLoads } from './loads.ts';
import { ZoneNetwork } from './network.ts';
import { etcdInZones, paxoskvInZones, valkeyInZones } from './systems.ts';

export class ZonesBenchmark {
  readonly #options: BenchOptions;
  readonly #directory: string;
  readonly #progress: (text: string) => void;
  readonly #lineup: Lineup;
  #network: ZoneNetwork | undefined;

  constructor(options: BenchOptions, directory: string, progress: (text: string) => void) {
    this.#options = options;
    this.#directory = directory;
    this.#progress = (text) => progress(`zones: ${text}`);
    this.#lineup = new Lineup(options, directory, this.#progress);
  }

  async measure(): Promise<ZoneFigures> {
    const { against, peers, keys, rounds, zoneSeconds, zoneJobs } = this.#options;
    const queues = await this.#installedQueues();
    const network = (this.#network = await ZoneNetwork.create(this.#directory));
    const pings = await network.ping();
    const checkouts = (...options: readonly string[]): System[] => [
      paxoskvInZones(network, options),
      ...(against === undefined ? [] : [paxoskvInZones(network, options, against)]),
    ];
    const others = [
      ...(peers.includes('etcd') ? [etcdInZones(network)] : []),
      ...(peers.includes('valkey') ? [valkeyInZones(network)] : []),
    ];
    const usual = await this.#measure([...checkouts(), ...others], zoneLoads(queues, zoneJobs));
    // These clusters run afterwards, because even idle ones would take CPU time from the others.
    const leased = await this.#measure(checkouts('--lease'), LEASE_LOADS);
    const versions = { ...this.#lineup.versions };
    for (const queue of queues) versions[queue] = await QUEUE_PROGRAMS[queue].version();
    return {
      ...originOf(versions, rounds, zoneSeconds),
      keys,
      jobs: zoneJobs,
      roundTrips: { ...pings, addedMs: await network.addedMs() },
      measurements: plain(new Map([...usual, ...leased])),
    };
  }

  async stop(): Promise<void> {
    await this.#lineup.stop();
    await this.#network?.stop();
  }

  #measure(candidates: readonly System[], loads: readonly Load[]): Promise<Measurements> {
    const { keys, rounds, zoneSeconds } = this.#options;
    return this.#lineup.withSystems(candidates, keys, (systems) =>
      measure(systems, loads, keys, rounds, zoneSeconds, this.#progress),
    );
  }

  async #installedQueues(): Promise<Queue[]> {
    const queues: Queue[] = [];
    for (const queue of QUEUES) {
      try {
        await QUEUE_PROGRAMS[queue].prepare(this.#progress);
        queues.push(queue);
      } catch (error) {
        // The manual must not lose a row by accident.
        if (this.#options.record) throw error;
        this.#progress(`skipping ${queue}: ${String(error)}`);
      }
    }
    return queues;
  }
}
