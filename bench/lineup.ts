/** Chooses the systems for each measurement, and starts and stops them. */
import { mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { cpuSeconds, untilQuiet } from './cpu.ts';
import type { BenchOptions, Peer } from './options.ts';
import { ONE_HOST } from './placement.ts';
import { isInstalled } from './processes.ts';
import type { System } from './system.ts';
import { etcd } from './systems/etcd.ts';
import { paxoskvWithGateway } from './systems/gateway.ts';
import {
  type ClusterSetup,
  otherCheckout,
  paxoskv,
  paxoskvWithFewKeys,
  THIS_CHECKOUT,
} from './systems/paxoskv.ts';
import { redis } from './systems/redis.ts';
import { valkey, valkeyAlone } from './systems/valkey.ts';

export type Purpose = 'loads' | 'restart' | 'queue' | 'backlog' | 'slices' | 'start' | 'idle';

const PEER_SYSTEMS: Readonly<Record<Purpose, Partial<Record<Peer, readonly (() => System)[]>>>> = {
  loads: { etcd: [etcd], valkey: [valkey], redis: [redis] },
  // The servers compete for the cores while they load their data, so both systems must have three.
  restart: { valkey: [valkey] },
  queue: { valkey: [valkey, valkeyAlone] },
  backlog: { valkey: [valkey] },
  slices: {},
  start: {},
  idle: { etcd: [etcd] },
};

/** The stated size of the volumes is so large that only the real disk limits the data. */
const LIMITED_MEMORY: ClusterSetup = {
  placement: ONE_HOST,
  options: ['--volume-size=1024GiB'],
  memoryLimit: '512MiB',
};

export class Lineup {
  /** The configuration of each system that was started, by its name. */
  readonly settings: Record<string, string> = {};
  readonly versions: Record<string, string | undefined> = {};
  /** The CPU time that each system had used when its latest start was complete. */
  readonly startCpuSeconds: Record<string, number | undefined> = {};
  readonly #options: BenchOptions;
  readonly #directory: string;
  readonly #progress: (text: string) => void;
  #running: readonly System[] = [];

  /** All systems write below one directory, so that all of them have the same disk. */
  constructor(options: BenchOptions, directory: string, progress: (text: string) => void) {
    this.#options = options;
    this.#directory = directory;
    this.#progress = progress;
  }

  /**
   * Starts new systems with the given number of keys, passes them to `work`, and then stops and deletes them.
   */
  async with<T>(
    purpose: Purpose,
    keys: number,
    work: (systems: readonly System[]) => Promise<T>,
  ): Promise<T> {
    return await this.withSystems(this.#systemsFor(purpose), keys, work);
  }

  /** Does the same with those of the given systems that are installed. */
  async withSystems<T>(
    candidates: readonly System[],
    keys: number,
    work: (systems: readonly System[]) => Promise<T>,
  ): Promise<T> {
    const directory = mkdtempSync(path.join(this.#directory, 'systems-'));
    const systems = candidates.filter((system) => this.#canStart(system));
    this.#running = systems;
    try {
      // All starts must have finished before a failure stops the systems.
      const starts = systems.map((system) => this.#start(system, directory, keys));
      await Promise.allSettled(starts);
      await Promise.all(starts);
      await untilQuiet(systems.flatMap((system) => system.pids()));
      return await work(systems);
    } finally {
      await this.stop();
      rmSync(directory, { recursive: true, force: true });
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.#running.map((system) => system.stop()));
  }

  #systemsFor(purpose: Purpose): System[] {
    const { against, besideFewKeys, gateway, peers } = this.#options;
    const setup = purpose === 'backlog' ? LIMITED_MEMORY : undefined;
    return [
      paxoskv(THIS_CHECKOUT, setup),
      ...(against === undefined ? [] : [otherCheckout(against, setup)]),
      ...(gateway && ['loads', 'queue'].includes(purpose) ? [paxoskvWithGateway()] : []),
      ...(besideFewKeys && ['loads', 'restart'].includes(purpose) ? [paxoskvWithFewKeys()] : []),
      ...peers.flatMap((peer) => PEER_SYSTEMS[purpose][peer] ?? []).map((create) => create()),
    ];
  }

  #canStart({ name, needs }: System): boolean {
    const missing = needs.filter((program) => !isInstalled(program));
    if (missing.length > 0) {
      const hint = name.startsWith('valkey') ? ', or name valkey-server in PAXOSKV_TEST_VALKEY' : '';
      const problem = `${missing.join(', ')} not found; add its folder to PATH${hint}`;
      // The manual must not lose a column by accident.
      if (this.#options.record) throw new Error(`cannot record ${name}: ${problem}`);
      this.#progress(`skipping ${name}: ${problem}`);
    }
    return missing.length === 0;
  }

  async #start(system: System, directory: string, keys: number): Promise<void> {
    this.#progress(`starting ${system.name}: ${system.setting}`);
    this.settings[system.name] = system.setting;
    this.versions[system.name] = await system.version?.();
    await system.start(path.join(directory, system.name), keys);
    this.startCpuSeconds[system.name] = cpuSeconds(system.pids());
  }
}
